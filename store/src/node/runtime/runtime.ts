/**
 * The event loop of a node, which runs the roles of the replicated log (store/docs/design.md).
 *
 * A role handles an event, the durable part of its new state is written to disk, and only then do its
 * messages leave (roles.ts exempts most messages of the replica). During a write the roles handle further
 * events, whose changes all go into the next write. All I/O goes through ../contracts/interfaces.ts, so this code
 * runs both on a machine (../open.ts) and in the simulator.
 */
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import type { Log, NodeEnvironment, NodeId, ServiceMessage } from '../contracts/interfaces.ts';
import { UnsupportedVersion } from '../contracts/node-protocol.ts';
import type { Probe } from '../contracts/probe.ts';
import { type DurableState, parseDurableState } from '../storage/rows.ts';
import { clientOf, isReadingClient, nodeOf } from './actors.ts';
import { FlowControl } from './flow-control.ts';
import { Formation } from './formation.ts';
import { LeaderDriver } from './leader-driver.ts';
import { Liveness } from './liveness.ts';
import type { LogLimits } from './log-limits.ts';
import {
  type ClusterOptions,
  encodeMembershipChange,
  type Members,
  type MembershipChange,
} from './members.ts';
import { Membership } from './membership.ts';
import { MessageRouter } from './message-router.ts';
import type { RoleTransitionListener, Transition } from './observe.ts';
import { OlderCopyError, OlderCopyGuard } from './older-copy.ts';
import type { TraceRecorder } from './recorder.ts';
import { ReplicaDriver } from './replica-driver.ts';
import type { BatchFormat, BatchResult, NodeRefusal } from './request.ts';
import { RequestBatcher } from './request-batcher.ts';
import { HostedRoles, type NodeRoles } from './roles.ts';
import type { Settings } from './settings.ts';
import { SlowLeaderDetector } from './slow-leader.ts';
import { SnapshotTransport } from './snapshots/transport.ts';
import { Timers } from './timers.ts';
import { StateWriter } from './writer.ts';

/** A restarted node waits this many election timeouts for the marks of a peer that neither connects nor refuses. */
const MARK_WAIT_ELECTION_TIMEOUTS = 4;

export interface RuntimeOptions extends ClusterOptions {
  readonly settings: Settings;
  readonly roles: NodeRoles;
  /** Called for every transition of the node's acceptor, leader and replica. */
  readonly observe?: RoleTransitionListener;
  readonly recorder?: TraceRecorder;
  /** Called when an error has stopped the node. */
  readonly failed?: (error: Error) => void;
  readonly limits: LogLimits;
  /** Writes changes of the membership to the diagnostic log. */
  readonly log?: Log;
  /** Reports a slow leader, and the nodes for which a new cluster waits. */
  readonly warn?: Log;
  /** Called with the new leader, or with null if no leader is known any longer. */
  readonly onLeaderChange?: (leader: NodeId | null) => void;
}

/**
 * Loads the stored state and starts a node with it.
 *
 * @throws StorageError if the stored state cannot be trusted
 */
export async function startRuntime<Runtime extends Pick<NodeRuntime<never, never>, 'start'>>(
  options: RuntimeOptions,
  environment: NodeEnvironment,
  create: (stored: DurableState | null) => Runtime,
): Promise<Runtime> {
  const { machine } = options.roles;
  const rows = await environment.storage.load();
  const stored = parseDurableState(machine, rows);
  if (stored) options.recorder?.recordRestart(stored);
  const runtime = create(stored);
  await new Promise<void>((resolve, reject) => runtime.start((error) => (error ? reject(error) : resolve())));
  return runtime;
}

/**
 * A running node. The runtime connects the node's components, and passes messages and ticks to them. A *service* is
 * what a node offers to its users. A service that needs more than a state machine extends this class.
 */
export class NodeRuntime<Command, Reply, Refusal = never> {
  private readonly options: RuntimeOptions;
  protected readonly environment: NodeEnvironment;
  /** How often the node has started with its data, including this start. */
  protected readonly starts: number;
  protected readonly roles: HostedRoles;
  protected readonly membership: Membership;
  protected readonly router: MessageRouter;
  protected readonly snapshots: SnapshotTransport;
  protected readonly flow: FlowControl;
  protected readonly liveness: Liveness;
  private readonly slowLeader: SlowLeaderDetector;
  private readonly guard: OlderCopyGuard;
  private readonly formation: Formation;
  protected readonly timers: Timers;
  protected readonly batcher: RequestBatcher<Command, Reply, Refusal>;
  private readonly leaderDriver: LeaderDriver;
  protected readonly replicaDriver: ReplicaDriver;
  private readonly writer: StateWriter;
  /** Whether `processInbox` is running, which must not be re-entered. */
  private isProcessing = false;
  /** Whether a call of `processInbox` is scheduled. */
  private isScheduled = false;
  protected isStopped = false;
  private cancelMarkWait: () => void = () => {};
  private cancelTick: () => void = () => {};

  /** @internal Use `startRuntime`. */
  constructor(
    options: RuntimeOptions,
    environment: NodeEnvironment,
    stored: DurableState | null,
    format: BatchFormat<Command, Reply>,
  ) {
    const { id, settings, roles, recorder, limits } = options;
    const { storage, transport, clock, random, nonce } = environment;
    const observe = (transition: Transition) => {
      recorder?.recordStep(transition);
      options.observe?.(transition);
    };

    this.options = options;
    this.environment = environment;
    this.starts = (stored?.starts ?? 0) + 1;
    this.membership = new Membership(options, stored?.replica ?? roles.replica.initial);
    const { membership, starts } = this;
    const { machine, userMachine } = roles;
    const { actors } = membership;

    this.roles = new HostedRoles(roles, options, actors, stored, observe);
    const { leader, replica } = this.roles;
    const guard = new OlderCopyGuard(id, this.roles, stored?.marks);
    this.guard = guard;
    this.formation = new Formation({
      id,
      initialNodes: options.nodes,
      transport,
      startedAt: clock.now(),
      knowsBallot: () => guard.knowsBallot,
      warn: options.warn,
    });
    const flow = new FlowControl({
      id,
      transport,
      clock,
      settings,
      listNodes: () => this.router.actors.nodes,
    });
    this.flow = flow;
    this.slowLeader = new SlowLeaderDetector({ id, flow, transport, clock, settings });
    this.snapshots = new SnapshotTransport({
      transport: flow,
      machine,
      clock,
      resend: settings.resend,
      isOutvoted: () => this.isStateOutvoted?.() ?? false,
    });
    const router = new MessageRouter(actors, (to, messages) => this.snapshots.send(to, messages), random);
    router.isLeaderEager = userMachine !== undefined;
    this.router = router;
    this.timers = new Timers(settings, limits.logBytes, random, clock.now(), leader.state);
    this.batcher = new RequestBatcher({
      format,
      actors,
      settings,
      clock,
      send: (messages) => router.route(messages),
      starts,
      nonce,
      findUsedNumber: (client) =>
        (isReadingClient(client) ? guard.marks?.[id]?.read : replica.state.sessions[client]?.number) ?? 0,
      inFlightBytes: limits.inFlightBytes,
      findRefusal: (commands) => this.findLateRefusal?.(commands),
      onBatch: (bytes) => flow.announceWork(bytes),
    });

    const onLeaderChange = () => {
      options.onLeaderChange?.(router.leader);
      this.batcher.resendPending();
    };
    this.leaderDriver = new LeaderDriver({
      id,
      leader,
      membership,
      router,
      timers: this.timers,
      clock,
      settings,
      maxInFlightBytes: limits.inFlightBytes,
      onLeaderChange,
    });

    const onApplied = (durationMs: number) => {
      // The leader applies the same commands, and may need longer than this node.
      if (durationMs > 2 * settings.heartbeat)
        this.timers.extendElectionTimeout(clock.now() + 2 * durationMs);
      this.onApplied?.();
      this.updateMembers();
    };
    const replicaDriver = new ReplicaDriver({
      replica,
      router,
      clock,
      userMachine,
      turnMs: this.tickIntervalMs,
      isAwaited: (client, number) => this.batcher.isAwaited(client, number),
      onApplied,
    });
    this.replicaDriver = replicaDriver;
    this.liveness = new Liveness({ flow, roles: this.roles, router, membership, replicaDriver });

    const onWritten = (released: readonly LogMessage[]) => {
      router.route(released);
      // The released messages have waited for the disk, and should not wait any longer.
      router.flush();
      this.processInbox();
    };
    const onError = (error: Error) => this.fail(error);
    this.writer = new StateWriter(
      {
        roles: this.roles,
        machine,
        starts,
        getMarks: () => guard.marks,
        storage,
        clock,
        recorder,
        onWritten,
        onError,
      },
      stored,
    );
  }

  /** @internal Stores the new number of starts, and then starts to take part in the cluster. */
  start(done: (error?: Error) => void): void {
    const { transport } = this.environment;
    this.writer.writeNow((error) => {
      if (!error) {
        this.snapshots.updateProgress(this.roles.replica.state);
        this.exchangeMarks();
        this.snapshots.start(
          (from, messages) => this.receive(from, messages),
          (peer) => this.handleDisconnect(peer),
        );
        transport.setNodes(this.membership.known);
        this.tick();
      }
      done(error);
    });
  }

  private exchangeMarks(): void {
    const { guard } = this;
    const { transport, clock } = this.environment;
    if (!transport.exchangeMarks) return;
    // A node that starts for the first time has nothing to forget.
    if (this.starts > 1) {
      guard.awaitPeers(this.router.actors.nodes.filter((node) => node !== this.id));
      const waitMs = MARK_WAIT_ELECTION_TIMEOUTS * this.options.settings.election;
      this.cancelMarkWait = clock.after(waitMs, () => guard.awaitPeers([]));
    }
    transport.exchangeMarks({
      getMarks: () => guard.marks ?? {},
      onMarks: (peer, marks) => {
        guard.merge(marks);
        guard.stopAwaiting(peer);
        this.flow.noteConnection(peer);
      },
      onUnreachable: (peer) => guard.stopAwaiting(peer),
    });
  }

  /** Returns those of the connected peers to which messages get through in both directions. */
  selectEchoing(peers: readonly NodeId[]): NodeId[] {
    return peers.filter((peer) => this.flow.isEchoing(peer));
  }

  get id(): NodeId {
    return this.options.id;
  }

  /** The initial nodes that have yet to accept this new cluster. */
  get awaitedNodes(): readonly NodeId[] {
    return this.formation.listAwaited();
  }

  private get mayTakePart(): boolean {
    return this.guard.mayTakePart && this.awaitedNodes.length === 0;
  }

  private get tickIntervalMs(): number {
    return Math.max(1, Math.floor(this.options.settings.heartbeat / 2));
  }

  protected get storedSlot(): number {
    return this.writer.stored?.replica.applied ?? 0;
  }

  /** The membership according to the part of the log that this node has applied. */
  get members(): Members {
    return this.membership.members;
  }

  /**
   * Executes commands in order, and calls `done` once. A request that has only queries becomes a linearizable
   * read, whose replies may be cut short (see `BatchResult`). Any other request goes through the log, and
   * is executed entirely or not at all.
   */
  execute(commands: readonly Command[], done: (result: BatchResult<Reply, Refusal>) => void): void {
    const refused = this.findNodeRefusal();
    if (refused) done({ refused });
    else this.batcher.execute(commands, done);
    this.scheduleProcessing();
  }

  protected findNodeRefusal(): NodeRefusal | undefined {
    if (this.isStopped || this.guard.isOlderCopy) return { kind: 'stopping' };
    return this.snapshots.isReceivingLargeSnapshot ? { kind: 'catching-up' } : undefined;
  }

  /** Returns the service's reason to refuse a queued request whose turn has come. */
  protected findLateRefusal?(commands: readonly Command[]): Refusal | undefined;
  /** Called when the replica has applied more of the log. */
  protected onApplied?(): void;
  /** Returns whether the state of this node is known to differ from that of a majority. */
  protected isStateOutvoted?(): boolean;
  protected onTick?(now: number): void;
  protected onServiceMessage?(from: NodeId, message: ServiceMessage): void;
  protected onStop?(): void;

  /**
   * Asks the leader for a membership change. The request may be lost, so the caller must check `status` to
   * see whether the change was made.
   */
  reconfigure(change: MembershipChange): void {
    const { id } = this.options;
    const request = {
      type: 'request' as const,
      from: clientOf(id, 'members'),
      to: this.router.actors.leaders,
    };
    this.router.route([{ ...request, value: encodeMembershipChange(change) }]);
    this.processInbox();
  }

  /** Returns the state of this node and its view of the cluster. `/status` publishes these fields. */
  status() {
    const { acceptor, leader, replica } = this.states();
    const { since, from, inForce, voters, nodes } = this.members;
    const { isLeaderCutOff } = this.liveness;
    return {
      id: this.options.id,
      /** The current leader, which may be this node, or null if no leader is known. */
      leader: isLeaderCutOff ? null : this.router.leader,
      /** Whether this node is the leader. */
      leads: leader.phase === 'lead' && !isLeaderCutOff,
      /** The last slot that the replica has applied. */
      applied: replica.applied,
      /** The last slot that the replica has truncated. */
      truncated: replica.truncated,
      /** The highest ballot that the acceptor has promised. */
      promised: acceptor.promised,
      starts: this.starts,
      /** The number of writes to disk since the node started. */
      writes: this.writer.writeCount,
      /** The number and the size of the commands that are queued or in progress. */
      waiting: this.batcher.backlog,
      /** The last applied slot in the state on disk. */
      stored: this.storedSlot,
      /** Whether this node is a voter, a non-voter or removed. */
      part: this.membership.participation,
      /** The number of ballots that this process has started. */
      ballots: this.leaderDriver.ballotsStarted,
      leaderChanges: this.leaderDriver.leaderChanges,
      /** The membership. See `Members` for the meaning of the fields. */
      members: { since, from, inForce, voters, nodes: Object.fromEntries(nodes) },
    };
  }

  /** Returns the current states of the roles. The caller must not modify them. */
  states() {
    const { acceptor, leader, replica } = this.roles;
    return { acceptor: acceptor.state, leader: leader.state, replica: replica.state };
  }

  /** Stops the event loop. Unfinished requests fail, and nothing more is sent. The storage stays open. */
  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.cancelTick();
    this.cancelMarkWait();
    this.writer.stop();
    this.onStop?.();
    this.batcher.stop();
    this.snapshots.stop();
  }

  private receive(from: NodeId, messages: readonly (LogMessage | Probe | ServiceMessage)[]): void {
    this.formation.noteMessages(from, messages);
    if (!this.mayTakePart) return;
    const forRoles: LogMessage[] = [];
    for (const message of messages) {
      if (message.type === 'probe') this.slowLeader.handleProbe(from, message);
      else if (!('from' in message)) this.onServiceMessage?.(from, message);
      // A node may only send messages of its own actors.
      else if (nodeOf(message.from) === from) forRoles.push(message);
    }
    for (const message of forRoles) this.guard.observe(from, message);
    this.router.receive(forRoles);
    this.scheduleProcessing();
  }

  /**
   * Handles the loss of the connection to a peer. If the peer was the leader, the voters start ballots
   * without waiting for the election timeout. To avoid competing, they take turns: the voter after the leader
   * in the list goes first, and each further voter waits two more heartbeats, unless a new leader appears.
   */
  private handleDisconnect(peer: NodeId): void {
    // The router delays proposals to nodes that the quorum does not need. Send those proposals now, because
    // such a node may have to vote in place of the peer.
    this.router.flush(/* includeNonUrgent */ true);
    const { id, settings } = this.options;
    const { voters } = this.members;
    const ownIndex = voters.indexOf(id);
    const peerIndex = voters.indexOf(peer);
    if (peer !== this.router.leader || ownIndex < 0) return;
    const votersAhead = (ownIndex - peerIndex - 1 + voters.length) % voters.length;
    this.timers.shortenElectionTimeout(this.environment.clock.now() + 2 * votersAhead * settings.heartbeat);
  }

  /**
   * Schedules `processInbox` for when all pending input has arrived. Handling that input in one go puts many
   * requests into one batch, and many votes into one write.
   */
  protected scheduleProcessing(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.environment.clock.after(0, () => {
      this.isScheduled = false;
      this.processInbox();
      // The router defers received votes that nobody on this node waits for. They are handled in a later
      // pass, so that they do not delay the write just started.
      if (this.router.admitDeferred()) this.scheduleProcessing();
    });
  }

  /** Handles all messages in the inbox, sends the messages that may leave, and starts a write if needed. */
  private processInbox(): void {
    if (this.isProcessing || this.isStopped || !this.mayTakePart) return;
    this.isProcessing = true;
    try {
      this.drainInbox();
    } catch (error) {
      // `UnsupportedVersion` means that the log or a snapshot holds something that needs a later release.
      if (!(error instanceof UnsupportedVersion)) throw error;
      this.fail(error);
      return;
    }
    this.isProcessing = false;
    this.router.flush();
    this.writer.writeIfAwaited();
    if (this.replicaDriver.isApplying) this.scheduleProcessing();
  }

  /** Delivers messages and sends batches until neither produces another local message. */
  private drainInbox(): void {
    const { inbox } = this.router;
    this.replicaDriver.beginTurn();
    do {
      for (let message = inbox.shift(); message; message = inbox.shift()) this.deliver(message);
      this.batcher.sendBatches();
    } while (inbox.length > 0);
  }

  /** Delivers a message to the roles of this node. */
  private deliver(message: LogMessage): void {
    const event = { type: 'receive' as const, message };
    const { acceptor, leader, replica } = this.roles;
    switch (message.type) {
      case 'request':
        this.leaderDriver.handleRequest(event);
        return;
      case 'read':
        this.leaderDriver.handleRead(event);
        return;
      // The leader's response to a read names the slot up to which the replica must first apply the log.
      case 'read-index':
        this.replicaDriver.handle(event);
        return;
      case 'reply':
        this.batcher.receive(message);
        return;
      case 'accept':
        this.guard.noteProposal(message);
        this.leaderDriver.adoptProposal(message);
        break;
      case 'accepted':
        // A vote beyond the quorum would only make the replica remind the leader role of what that role knows.
        if (message.slot <= Math.min(replica.state.applied, leader.state.chosenUpTo)) return;
        // Drop votes for slots far ahead. The replica knows the acceptors only of the next `changesAfter`
        // slots, so it cannot count later votes yet, and they would pile up while it catches up. The factor 4
        // is a margin for a replica that is only slightly behind.
        if (message.slot > replica.state.applied + 4 * this.options.settings.changesAfter) return;
    }
    if (this.roles.hasNoRoomFor(message, this.options.limits.unappliedBytes)) return;
    if (message.to.includes(acceptor.id)) this.router.route(acceptor.handle(event));
    if (message.to.includes(replica.id)) this.replicaDriver.handle(event);
    if (message.to.includes(leader.id)) this.leaderDriver.handle(event);
  }

  /** Passes the replica's progress on to the snapshot transport, and applies any change of the membership. */
  private updateMembers(): void {
    const { roles, membership, router } = this;
    this.snapshots.updateProgress(roles.replica.state);
    if (!membership.update(roles.replica.state)) return;

    const { voters, nodes, from, inForce } = membership.members;
    this.options.log?.('the nodes change', { voters, nodes: [...nodes.keys()], from, inForce });
    router.actors = membership.actors;
    roles.updateMembers(router.actors);
    this.environment.transport.setNodes(membership.known);
  }

  /** Runs the periodic work of all components, and schedules the next tick in half a heartbeat interval. */
  private tick(): void {
    const { clock } = this.environment;
    const now = clock.now();
    this.batcher.tick(now, this.liveness);
    this.onTick?.(now);
    this.formation.warnIfWaiting(now);
    if (this.mayTakePart) this.fireTimers(now);
    if (this.guard.isOlderCopy) this.writer.writeLast(() => this.fail(new OlderCopyError(this.id)));

    this.processInbox();
    this.router.flush(/* includeNonUrgent */ true);
    if (this.isStopped) return;
    this.flow.tick(now);
    this.writer.writeIfIdle(this.tickIntervalMs);
    this.cancelTick = clock.after(this.tickIntervalMs, () => this.tick());
  }

  private fireTimers(now: number): void {
    const { leader, replica } = this.roles;
    // The replica does not announce the decisions that it has from peers or from before a restart, and its timer does not
    // fire under load. A leader role that stayed behind would propose those slots again after a failover.
    if (replica.state.applied > leader.state.chosenUpTo) this.replicaDriver.announceProgress();
    this.replaceSlowLeader(now);
    for (const type of this.timers.poll(now, leader.state, replica.state, this.liveness)) {
      if (type === 'truncate') this.replicaDriver.truncate();
      else if (type !== 'catch-up') this.leaderDriver.handleTimer(type);
      else if (!this.replicaDriver.isApplying) this.replicaDriver.requestCatchUp();
    }
  }

  private replaceSlowLeader(now: number): void {
    const leader = this.liveness.awaitedLeader;
    const { voters } = this.members;
    const { applied } = this.roles.replica.state;
    const hasWaitingClients = this.batcher.backlog.commands > 0;
    if (!this.slowLeader.poll(now, { leader, voters, applied, hasWaitingClients })) return;
    this.options.warn?.('the link to the leader is slow, so this node starts a ballot', { leader });
    this.leaderDriver.handleTimer('time-out');
  }

  /** Stops the node after a fatal error: a failed write, an older copy of the data, or data that needs a later version. */
  protected fail(error: Error): void {
    this.stop();
    this.options.failed?.(error);
  }
}
