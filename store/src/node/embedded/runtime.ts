/** A user's machine as a service of a node: it adds the comparison of replicas to the runtime. */

import { usableHeapBytes } from '../../../../src/support/heap-size.ts';
import type { NodeEnvironment, NodeId, ServiceMessage } from '../contracts/interfaces.ts';
import { describeWait } from '../runtime/formation.ts';
import { computeLogLimits } from '../runtime/log-limits.ts';
import type { BatchFormat } from '../runtime/request.ts';
import { rolesFor } from '../runtime/roles.ts';
import { NodeRuntime, type RuntimeOptions, startRuntime } from '../runtime/runtime.ts';
import type { DurableState } from '../storage/rows.ts';
import { DigestHistory } from './digests.ts';
import type { MachineReply } from './machine-calls.ts';
import type { MachineHost } from './machine-host.ts';
import { describeOutvoted, MajorityTally } from './majority.ts';
import type { SavedState } from './saved-state.ts';
import type { Warnings } from './warnings.ts';

export interface MachineRequest {
  readonly kind: 'command' | 'query';
  /** Null is a query that runs none of the user's code. */
  readonly text: string | null;
}

const FORMAT: BatchFormat<MachineRequest, MachineReply> = {
  isQuery: ({ kind }) => kind === 'query',
  estimateCommandBytes: (requests) => requests.reduce((sum, { text }) => sum + (text?.length ?? 0), 0),
  encodeCommands: (requests) => JSON.stringify(requests.map(({ text }) => text)),
  decodeReplies: (reply) => JSON.parse(reply),
};

const DIGEST_INTERVAL_MS = 200;
/** A node warns that it is behind after this many intervals in which nothing has helped it to catch up. */
const MAX_STALLED_INTERVALS = 25;

interface MachineRuntimeOptions extends RuntimeOptions {
  /** Whether the node was outvoted (majority.ts) when it last ran. */
  readonly wasOutvoted?: boolean;
  readonly saveOutvoted?: (isOutvoted: boolean) => void;
}

export function startMachineRuntime<State>(
  machine: MachineHost<State>,
  given: Omit<MachineRuntimeOptions, 'roles' | 'limits'>,
  environment: NodeEnvironment,
): Promise<MachineRuntime> {
  const roles = { ...rolesFor(machine), userMachine: machine };
  const options = { ...given, roles, limits: computeLogLimits(usableHeapBytes()) };
  return startRuntime(options, environment, (stored) => {
    // A machine that does not fit the data fails the start, instead of the first request.
    machine.load((stored?.replica.machine as unknown as SavedState | undefined) ?? machine.initial);
    return new MachineRuntime(options, environment, stored, machine);
  });
}

export class MachineRuntime extends NodeRuntime<MachineRequest, MachineReply> {
  private readonly warnings: Warnings;
  private readonly digests: DigestHistory;
  private readonly tally: MajorityTally;
  private readonly storedSlotByPeer = new Map<NodeId, number>();
  /** A peer whose digests in the current interval have shown that it is ahead of this node. */
  private peerAhead: NodeId | undefined;
  private stalledIntervals = 0;
  private digestsSentAt = Number.NEGATIVE_INFINITY;

  /** @internal Use `startMachineRuntime`. */
  constructor(
    options: MachineRuntimeOptions,
    environment: NodeEnvironment,
    stored: DurableState | null,
    { warnings, allowChangedReplies }: Pick<MachineHost<unknown>, 'warnings' | 'allowChangedReplies'>,
  ) {
    super(options, environment, stored, FORMAT);
    this.warnings = warnings;
    this.digests = new DigestHistory(warnings, allowChangedReplies);
    this.tally = new MajorityTally(this.id, options.wasOutvoted ?? false, () => {
      this.followVerdict();
      try {
        options.saveOutvoted?.(this.isOutvoted);
      } catch (error) {
        this.fail(error as Error);
      }
    });
    this.followVerdict();
    this.onApplied();
  }

  /** Whether no other node has ever been a member, so that only this node applies commands. */
  get isAlone(): boolean {
    return this.members.usedNames.size === 1 && this.members.usedNames.has(this.id);
  }

  /** Says for whom the node waits, if its cluster has not formed yet. */
  describeWait(): string | undefined {
    return this.awaitedNodes.length > 0 ? describeWait(this.awaitedNodes) : undefined;
  }

  get isOutvoted(): boolean {
    return this.tally.isOutvoted;
  }

  /** Whether the machine is in the middle of a batch. */
  get isApplying(): boolean {
    return this.replicaDriver.isApplying && !this.isStopped;
  }

  /** Returns whether the peers' digests may yet show that the state after a slot is outvoted. */
  awaitsDigests(slot: number): boolean {
    const { voters } = this.members;
    const senders = voters.filter((id) => id !== this.id);
    return this.tally.judgedSlot < slot && 2 * senders.length > voters.length;
  }

  /** Returns whether a node has the state up to a slot on its disk, as far as its digests show. */
  hasStored(id: NodeId, slot: number): boolean {
    if (id === this.id) return this.storedSlot >= slot;
    return (this.storedSlotByPeer.get(id) ?? 0) >= slot;
  }

  /** Tells the peers that this node is about to be blocked by so many characters of JSON. */
  announceWork(chars: number): void {
    this.flow.announceWork(chars);
  }

  protected override onApplied(): void {
    if (this.isAlone) return;
    this.stalledIntervals = 0;
    this.warnings.delete('behind');
    const { slot, state } = this.digests.record(this.roles.replica.state);
    this.tally.add(this.id, slot, state, this.members.voters);
  }

  protected override onTick(now: number): void {
    if (this.membership.participation === 'removed')
      this.warnings.add(
        'removed',
        `${this.id} has been replaced, and is no longer a part of the cluster: stop the node`,
      );
    if (now - this.digestsSentAt < DIGEST_INTERVAL_MS) return;
    this.digestsSentAt = now;
    this.warnIfStalled();
    const { nodes } = this.members;
    this.digests.forgetPeers((peer) => !nodes.has(peer));
    const messages = [this.digests.createMessage(this.storedSlot)];
    for (const peer of nodes.keys()) if (peer !== this.id) this.flow.send(peer, messages);
  }

  protected override onServiceMessage(from: NodeId, message: ServiceMessage): void {
    if (message.type !== 'digests') return;
    // The message may come from a member of which a node that is behind has not yet learned.
    const latest = message.slots.at(-1);
    if (latest) this.storedSlotByPeer.set(from, latest.slot);
    if (latest && latest.slot > this.roles.replica.state.applied) this.peerAhead = from;

    if (!this.members.nodes.has(from)) return;
    this.digests.compare(this.id, from, message);
    for (const { slot, state } of message.slots) this.tally.add(from, slot, state, this.members.voters);
  }

  protected override isStateOutvoted(): boolean {
    return this.isOutvoted;
  }

  private warnIfStalled(): void {
    const isStalled = this.peerAhead && !this.snapshots.isReceiving && !this.liveness.isClusterSlow;
    if (isStalled && ++this.stalledIntervals >= MAX_STALLED_INTERVALS)
      this.warnings.add(
        'behind',
        `${this.id} is behind ${this.peerAhead}, and no node brings it up to date: start the nodes that are down, and check the links between the nodes`,
      );
    this.peerAhead = undefined;
  }

  private followVerdict(): void {
    if (this.isOutvoted) this.warnings.add('outvoted', describeOutvoted(this.id));
    else this.warnings.delete('outvoted');
    // The log is still right, and is all that this node can give to a peer that is behind.
    this.timers.keepsLongLog = this.isOutvoted;
  }
}
