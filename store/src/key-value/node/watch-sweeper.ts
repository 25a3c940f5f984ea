/**
 * Ends the watches that no connection will end. A connection ends its own watches when it closes, but that
 * command can be refused or lost, and a node that is killed sends none. Ending a watch is always safe: at
 * worst a transaction fails, and its client tries again.
 */
import { randomUUID } from 'node:crypto';
import type { Clock, NodeId } from '../../node/contracts/interfaces.ts';
import type { StoreCommand } from '../machine/commands.ts';
import { estimateStringBytes } from '../machine/sizes.ts';
import { listWatches, type StoreState } from '../machine/state.ts';
import type { RequestResult } from './request-failure.ts';

const SWEEP_INTERVAL_MS = 2000;
/** The leader ends a watch after its node has been unreachable for this long. */
const ORPHAN_TIMEOUT_MS = 10_000;
/** The size of the commands that one request of a sweep sends. */
const MAX_SWEEP_BYTES = 256 * 1024;

/** Creates a name for the watches of one transaction, which says on which node their client is. */
export const createWatcherName = (node: NodeId): string => `${node}:${randomUUID()}`;

/** The names from earlier releases have no node, and so count as those of an unreachable node. */
const nodeOfWatcher = (name: string) => name.split(':')[0];

interface SweeperParts {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly state: () => StoreState;
  readonly isLeader: () => boolean;
  readonly connectedPeers: () => readonly NodeId[];
  /** Returns the names of the watches that the clients of this node still need. */
  readonly listWatchers: () => ReadonlySet<string>;
  readonly execute: (commands: readonly StoreCommand[], done: (result: RequestResult) => void) => void;
}

export class WatchSweeper {
  private readonly parts: SweeperParts;
  /** The time since which each watcher's node has been unreachable, as of the last sweep. */
  private orphanedSince = new Map<string, number>();
  private cancelSweep = () => {};
  private isStopped = false;

  constructor(parts: SweeperParts) {
    this.parts = parts;
    this.schedule(SWEEP_INTERVAL_MS);
  }

  stop(): void {
    this.isStopped = true;
    this.cancelSweep();
  }

  private schedule(delayMs: number): void {
    if (!this.isStopped) this.cancelSweep = this.parts.clock.after(delayMs, () => this.sweep());
  }

  private sweep(): void {
    const commands = this.findAbandonedWatches();
    if (commands.length === 0) this.schedule(SWEEP_INTERVAL_MS);
    // More watches may be abandoned than fit into one request.
    else this.parts.execute(commands, (result) => this.schedule('replies' in result ? 0 : SWEEP_INTERVAL_MS));
  }

  /** Returns commands that end abandoned watches, up to `MAX_SWEEP_BYTES`. */
  private findAbandonedWatches(): StoreCommand[] {
    const { id, clock, state, isLeader, connectedPeers, listWatchers } = this.parts;
    const now = clock.now();
    const reachable = new Set<string | undefined>(connectedPeers());
    const orphanedSince = new Map<string, number>();
    let ownWatchers: ReadonlySet<string> | undefined;
    const isAbandoned = (client: string) => {
      const node = nodeOfWatcher(client);
      if (node === id) {
        ownWatchers ??= listWatchers();
        return !ownWatchers.has(client);
      }
      if (!isLeader() || reachable.has(node)) return false;
      const since = orphanedSince.getOrInsertComputed(client, () => this.orphanedSince.get(client) ?? now);
      return now - since >= ORPHAN_TIMEOUT_MS;
    };

    const keysByClient = new Map<string, string[]>();
    let bytes = 0;
    for (const { key, client } of listWatches(state())) {
      if (!isAbandoned(client) || bytes >= MAX_SWEEP_BYTES) continue;
      keysByClient.getOrInsertComputed(client, () => []).push(key);
      bytes += estimateStringBytes([key]);
    }
    this.orphanedSince = orphanedSince;
    return [...keysByClient].map(([client, keys]) => ({ op: 'unwatch', client, keys, guards: 0 }));
  }
}
