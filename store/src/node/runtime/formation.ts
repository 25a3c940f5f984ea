/**
 * A new cluster votes only after each of its initial nodes has accepted it once. A majority of empty folders is not enough:
 * the other nodes may hold an existing cluster, whose data these nodes have lost or whose `first` they lack, and only
 * those nodes can refuse them.
 */
import type { Log, NodeId, Transport } from '../contracts/interfaces.ts';

/** The nodes of a new cluster never start at the same moment, so a shorter wait is no reason to warn. */
const QUIET_WAIT_MS = 2000;

export const describeWait = (awaited: readonly NodeId[]): string =>
  `this node waits for ${awaited.join(', ')}, because a new cluster votes only after each of its first nodes has accepted it once`;

interface FormationParts {
  readonly id: NodeId;
  readonly initialNodes: readonly NodeId[];
  readonly transport: Pick<Transport, 'acquaintances'>;
  readonly startedAt: number;
  /** Returns whether the node's own data or the marks of its peers have a ballot. */
  readonly knowsBallot: () => boolean;
  readonly warn: Log | undefined;
}

export class Formation {
  private readonly parts: FormationParts;
  private awaited: readonly NodeId[];
  private lastWarning = '';

  constructor(parts: FormationParts) {
    const { id, initialNodes } = parts;
    this.parts = parts;
    // A later node gets its vote from the log, and may replace an initial node that is gone.
    this.awaited = initialNodes.includes(id) ? initialNodes.filter((node) => node !== id) : [];
  }

  /** Returns the nodes for which this node waits. Once the list is empty, it stays empty. */
  listAwaited(): readonly NodeId[] {
    if (this.awaited.length === 0) return this.awaited;
    const { acquaintances } = this.parts.transport;
    // A cluster that has begun under a release without this rule may have an initial node that has never run.
    if (!acquaintances || this.parts.knowsBallot()) this.awaited = [];
    else this.awaited = this.awaited.filter((node) => !acquaintances.has(node));
    return this.awaited;
  }

  /** A peer that sends a ballot has stopped waiting, so it has met the nodes that this node cannot reach. */
  noteMessages(from: NodeId, messages: readonly object[]): void {
    if (this.listAwaited().length > 0 && messages.some((message) => 'ballot' in message))
      this.parts.transport.acquaintances?.requestFrom(from);
  }

  warnIfWaiting(now: number): void {
    const awaited = this.listAwaited();
    if (awaited.length === 0 || now < this.parts.startedAt + QUIET_WAIT_MS) return;
    const warning = describeWait(awaited);
    if (warning !== this.lastWarning) this.parts.warn?.(warning, { awaited });
    this.lastWarning = warning;
  }
}
