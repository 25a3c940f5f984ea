/** The store as a service of a node: it adds leases and limits on memory to the runtime. */
import type { NodeEnvironment, NodeId, ServiceMessage } from '../../node/contracts/interfaces.ts';
import { type NodeRoles, rolesFor } from '../../node/runtime/roles.ts';
import { NodeRuntime, type RuntimeOptions, startRuntime } from '../../node/runtime/runtime.ts';
import type { DurableState } from '../../node/storage/rows.ts';
import { isQuery, type StoreCommand } from '../machine/commands.ts';
import { createStore } from '../machine/machine.ts';
import { lookUp } from '../machine/map.ts';
import type { StoreReply } from '../machine/reply.ts';
import { countKeys, RESTORING_KEY } from '../machine/reserved-keys.ts';
import { estimateStateBytes, type StoreState, valuesOf } from '../machine/state.ts';
import { refuseIfStoreFull, refuseIfTooLarge, writesReservedKey } from './admission.ts';
import { storeBatches } from './formats.ts';
import { Leases } from './leases.ts';
import { computeMemoryLimits, type MemoryLimits } from './memory-limits.ts';
import type { Refusal } from './refusals.ts';
import type { RequestRefusal, RequestResult } from './request-failure.ts';
import { Timekeeper } from './timekeeper.ts';
import { readsTtl, TtlRequests } from './ttl-requests.ts';

/** @param maxReplyBytes the size that the replies to one operation may have as JSON */
export const createNodeRoles = (maxReplyBytes: number): NodeRoles => rolesFor(createStore(maxReplyBytes));
export const nodeRoles: NodeRoles = createNodeRoles(Number.POSITIVE_INFINITY);

export interface NodeOptions extends Omit<RuntimeOptions, 'roles' | 'limits'> {
  /** The roles to run. The default is the specification's roles. */
  readonly roles?: NodeRoles;
  /** The limits on memory. The default is the limits of an infinite heap. */
  readonly limits?: MemoryLimits;
}

export type RuntimeStatus = ReturnType<Runtime['status']>;

/** @throws StorageError if the stored state cannot be trusted */
export function startNode(given: NodeOptions, environment: NodeEnvironment): Promise<Runtime> {
  const { roles = nodeRoles, limits = computeMemoryLimits(Number.POSITIVE_INFINITY) } = given;
  const options = { ...given, roles, limits };
  return startRuntime(options, environment, (stored) => new Runtime(options, environment, stored));
}

export class Runtime extends NodeRuntime<StoreCommand, StoreReply, RequestRefusal> {
  readonly limits: MemoryLimits;
  readonly leases: Leases;
  private readonly timekeeper: Timekeeper;
  private readonly ttlRequests: TtlRequests;

  /** @internal Use `startNode`. */
  constructor(
    options: NodeOptions & RuntimeOptions,
    environment: NodeEnvironment,
    stored: DurableState | null,
  ) {
    super(options, environment, stored, storeBatches);
    const { id, settings } = options;
    const { transport, clock } = environment;
    const state = () => this.state;
    this.limits = options.limits;
    const { batcher, router, starts } = this;
    const leases = new Leases(clock);
    this.leases = leases;
    leases.update(state());
    const isLeader = () => this.roles.leader.state.phase === 'lead';
    const timekeeper = new Timekeeper({ leases, batcher, settings, state, isLeader });
    this.timekeeper = timekeeper;
    this.ttlRequests = new TtlRequests({
      id,
      starts,
      batcher,
      timekeeper,
      transport,
      clock,
      settings,
      leader: () => router.leader,
    });
  }

  private get state(): StoreState {
    return this.roles.replica.state.machine as StoreState;
  }

  /**
   * For TTL and PTTL the node first asks the timekeeper.
   *
   * @param replyBytes the expected size of the replies
   */
  override execute(
    commands: readonly StoreCommand[],
    done: (result: RequestResult) => void,
    replyBytes = 0,
  ): void {
    const keptReplyBytes = commands.every(isQuery) ? 0 : replyBytes;
    const refusal = this.findRefusal(commands, keptReplyBytes);
    if (commands.some((command) => 'lasts' in command || readsTtl(command))) this.timekeeper.requireClock();
    if (refusal) done({ refused: refusal });
    else if (commands.some(readsTtl)) this.ttlRequests.execute(commands, done, keptReplyBytes);
    else this.batcher.execute(commands, done, keptReplyBytes);
    this.scheduleProcessing();
  }

  /** Whether a restore is unfinished, as far as this node has applied the log. */
  get isRestoring(): boolean {
    return lookUp(valuesOf(this.state), RESTORING_KEY) !== null;
  }

  /** Works like `execute`, but keeps clients away from a store that is half restored. `DBSIZE` shows the progress. */
  executeForClient(
    commands: readonly StoreCommand[],
    done: (result: RequestResult) => void,
    replyBytes = 0,
  ): void {
    // Only after a read does this node know whether a restore has begun or ended.
    const unlessRestoring = (next: typeof done) => (result: RequestResult) =>
      'replies' in result && this.isRestoring ? done({ refused: { kind: 'restoring' } }) : next(result);
    if (commands.every(({ op }) => op === 'size')) this.execute(commands, done);
    else if (commands.every(isQuery)) this.execute(commands, unlessRestoring(done), replyBytes);
    else if (commands.some(writesReservedKey))
      done({ refused: { kind: 'reserved-key', causes: commands.filter(writesReservedKey) } });
    else if (!this.isRestoring) this.execute(commands, done, replyBytes);
    else {
      const write = (read: RequestResult) =>
        'replies' in read ? this.execute(commands, done, replyBytes) : done(read);
      this.execute([{ op: 'size' }], unlessRestoring(write));
    }
  }

  /** Returns the reason to refuse a request without queueing it, or undefined if there is no reason. */
  private findRefusal(commands: readonly StoreCommand[], keptReplyBytes: number): RequestRefusal | undefined {
    const { state } = this;
    const { storeBytes, operationBytes } = this.limits;
    return (
      this.findNodeRefusal() ??
      refuseIfStoreFull(commands, state, storeBytes) ??
      refuseIfTooLarge(commands, keptReplyBytes, state, operationBytes)
    );
  }

  /** Returns the reasons for which this node currently refuses some commands. */
  refusals(): Refusal[] {
    const refusals: Refusal[] = [];
    if (this.awaitedNodes.length > 0) refusals.push({ kind: 'forming', awaited: this.awaitedNodes });
    if (this.snapshots.isReceivingLargeSnapshot) refusals.push({ kind: 'catching-up' });
    if (this.isRestoring) refusals.push({ kind: 'restoring' });
    const { storeBytes: maxBytes } = this.limits;
    const bytes = estimateStateBytes(this.state);
    if (bytes > maxBytes) refusals.push({ kind: 'full', bytes, maxBytes });
    return refusals;
  }

  override status() {
    return {
      ...super.status(),
      /** The number of keys in the store. */
      keys: countKeys(this.state),
      /** The approximate memory that the keys and their values take. */
      bytes: estimateStateBytes(this.state),
    };
  }

  protected override findLateRefusal(commands: readonly StoreCommand[]): RequestRefusal | undefined {
    return refuseIfStoreFull(commands, this.state, this.limits.storeBytes);
  }

  protected override onApplied(): void {
    this.leases.update(this.state);
  }

  protected override onTick(now: number): void {
    this.timekeeper.tick();
    this.ttlRequests.tick(now);
  }

  protected override onServiceMessage(from: NodeId, message: ServiceMessage): void {
    if (message.type === 'lease-query' || message.type === 'lease-report')
      this.ttlRequests.receive(from, message);
  }

  protected override onStop(): void {
    this.ttlRequests.stop();
  }
}
