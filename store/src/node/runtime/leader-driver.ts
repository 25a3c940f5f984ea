import { NO_OP } from '../../../../spec/multi-paxos/entry.ts';
import { isPhase1Complete, mayPropose, needsNewBallot } from '../../../../spec/multi-paxos/full/leader.ts';
import { mayRead } from '../../../../spec/multi-paxos/full/reads.ts';
import type { LeaderEvent } from '../../../../spec/multi-paxos/full/states.ts';
import type { LogMessage, LogReceive } from '../../../../spec/multi-paxos/message.ts';
import { changesIn, effectiveChanges } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import type { Clock, NodeId } from '../contracts/interfaces.ts';
import { LARGE_MESSAGE_CHARS } from '../contracts/payload.ts';
import { nodeOf } from './actors.ts';
import type { Membership } from './membership.ts';
import type { MessageRouter } from './message-router.ts';
import type { HostedLeader } from './roles.ts';
import type { Settings } from './settings.ts';
import type { Timers } from './timers.ts';

/** The parts of a node that `LeaderDriver` uses. */
interface LeaderDriverParts {
  readonly id: NodeId;
  readonly leader: HostedLeader;
  readonly membership: Membership;
  readonly router: MessageRouter;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'changesAfter'>;
  /** The limit on the total length of the proposals that are not yet known to be chosen. */
  readonly maxInFlightBytes: number;
  /** Called when this node learns of another leader, or no longer knows a leader. */
  readonly onLeaderChange: () => void;
}

/**
 * Feeds events to the leader role of a node, and tracks which node is the cluster's leader. The role drops
 * requests and reads that it cannot handle yet, so the driver *parks* them: it queues them and delivers them
 * later.
 *
 * The role's `phase` is `idle` without a ballot in progress, `prepare` while it collects promises, and `lead`
 * once it is elected. The role *needs a new ballot* when it reaches a slot whose acceptors, after a
 * membership change, are not those that it asked for promises.
 */
export class LeaderDriver {
  private readonly parts: LeaderDriverParts;
  /** The requests that wait until the leader may propose again, for example when a decision moves its window. */
  private parkedRequests: LogMessage[] = [];
  /** The reads that wait until the leader knows which acceptors must confirm its leadership. */
  private parkedReads: LogMessage[] = [];
  /** The number of ballots that this node has started. */
  ballotsStarted = 0;
  /** How often the leader known to this node has changed, including changes to no leader. */
  leaderChanges = 0;

  constructor(parts: LeaderDriverParts) {
    this.parts = parts;
  }

  /** Handles an event, which may make this node the leader or a follower, or unblock parked messages. */
  handle(event: LeaderEvent): void {
    const { leader, router, timers, clock } = this.parts;
    const before = leader.state;
    router.route(leader.handle(event));
    const { state } = leader;
    if (state === before) return;

    const startedBallot = state.ballot !== before.ballot;
    const isHeartbeat = event.type === 'receive' && event.message.type === 'heartbeat';
    const wasElected = state.phase === 'lead' && before.phase !== 'lead';
    const wasDeposed = state.phase !== 'lead' && before.phase === 'lead';
    if (startedBallot) this.ballotsStarted++;
    if (startedBallot || isHeartbeat || wasElected || wasDeposed)
      timers.resetElectionTimeout(state, clock.now());
    if (wasElected) this.handle({ type: 'beat' });
    this.updateKnownLeader();
    this.makeProgress();
  }

  /**
   * Handles a timer event: `beat` sends heartbeats, `time-out` starts a ballot, and `resend` repeats requests
   * to acceptors. A non-voter, which is a node whose acceptor does not count towards quorums, starts no
   * ballot, and sends heartbeats only while it still leads and needs no new ballot.
   */
  handleTimer(type: 'beat' | 'time-out' | 'resend'): void {
    const { leader, membership } = this.parts;
    const leads = leader.state.phase === 'lead' && !needsNewBallot(leader.context, leader.state);
    if (type === 'resend' || membership.participation === 'votes' || leads) this.handle({ type });
  }

  /**
   * Proposes the command of a request, or parks the request. Drops duplicates, and membership changes that
   * would have no effect.
   */
  handleRequest(event: LogReceive): void {
    const { leader, router } = this.parts;
    const { message } = event;
    if (message.type === 'request' && (this.isProposed(message.value) || this.isFutileChange(message.value)))
      return;
    if (this.canPropose()) router.route(leader.handle(event));
    else this.park(this.parkedRequests, message);
  }

  /**
   * Treats a deposed leader's large proposal for one of its own clients as that client's request. The command may have
   * taken long to cross a slow link, and the client would otherwise have to send it over the same link again.
   */
  adoptProposal({ from, value }: Extract<LogMessage, { type: 'accept' }>): void {
    const { id, router } = this.parts;
    if (value.length < LARGE_MESSAGE_CHARS || router.leader !== id || nodeOf(from) === id) return;
    const client = decodeCommand(value)?.client;
    if (client === undefined || nodeOf(client) !== nodeOf(from)) return;
    const message = { type: 'request' as const, from: client, to: router.actors.leaders, value };
    this.handleRequest({ type: 'receive', message });
  }

  /** Returns whether the leader may propose one more command. */
  private canPropose(): boolean {
    const { state, context } = this.parts.leader;
    const inFlightChars = state.proposed.reduce((sum, { value }) => sum + value.length, 0);
    return inFlightChars < this.parts.maxInFlightBytes && mayPropose(state, context);
  }

  /** Passes a read to the leader role, or parks the read if the role cannot handle it yet. */
  handleRead(event: LogReceive): void {
    const { leader, router } = this.parts;
    if (mayRead(leader.context, leader.state)) router.route(leader.handle(event));
    else this.park(this.parkedReads, event.message);
  }

  /** Parks a message. Drops it if this node does not lead; the client will retry. */
  private park(queue: LogMessage[], message: LogMessage): void {
    if (this.parts.leader.state.phase !== 'lead') return;
    // A client awaits one message at a time, so its retries do not pile up.
    const index = queue.findIndex(({ from }) => from === message.from);
    queue[index < 0 ? queue.length : index] = message;
  }

  /**
   * Returns whether a command is already proposed, so that a repeated request would waste another slot. This
   * includes the commands in `reported`, which the leader found in phase 1 and will propose again.
   */
  private isProposed(command: string): boolean {
    const { proposed, reported } = this.parts.leader.state;
    const hasCommand = ({ value }: { readonly value: string }) => value === command;
    return proposed.some(hasCommand) || reported.some(hasCommand);
  }

  /**
   * Returns whether a value is a membership change that would have no effect, because it does not follow the
   * latest change or because another change is in progress. Such changes would only fill the log.
   */
  private isFutileChange(value: string): boolean {
    // `changesIn` parses the entries of a log, so the value gets an arbitrary slot.
    const [change] = changesIn([{ slot: 1, value }]);
    if (!change) return false;
    const { changes, proposed, reported } = this.parts.leader.state;
    // `after` is the slot of the change that this change is meant to follow, or 0 for the first change.
    return (
      (change.after ?? 0) !== (effectiveChanges(changes).at(-1)?.slot ?? 0) ||
      changesIn([...proposed, ...reported]).length > 0
    );
  }

  /**
   * Updates the leader to which the router sends requests. After a change of leader, parked messages are
   * dropped, because their clients send them again.
   */
  private updateKnownLeader(): void {
    const { id, leader, router, onLeaderChange } = this.parts;
    const { phase, following } = leader.state;
    // `following` is the highest ballot from which a heartbeat has come. A node with a ballot of its own in
    // progress follows no leader.
    const followed = phase === 'idle' && following ? nodeOf(following.proposer) : null;
    const node = phase === 'lead' ? id : followed;
    if (node === router.leader) return;

    router.leader = node;
    this.leaderChanges++;
    this.parkedRequests = [];
    this.parkedReads = [];
    onLeaderChange();
  }

  /** Does the work that a change of the leader's state may have made possible or necessary. */
  private makeProgress(): void {
    const { leader, membership, router, settings } = this.parts;
    while (this.parkedRequests.length > 0 && this.canPropose())
      this.handleRequest({ type: 'receive', message: this.parkedRequests.shift() as LogMessage });
    while (this.parkedReads.length > 0 && mayRead(leader.context, leader.state))
      this.handleRead({ type: 'receive', message: this.parkedReads.shift() as LogMessage });

    // A membership change is in force only `changesAfter` slots after its own slot. Fill those slots with
    // no-ops, so that the change does not have to wait for further requests. `next` is the next free slot.
    const lastChange = effectiveChanges(leader.state.changes).at(-1);
    const inForceFromSlot = lastChange ? lastChange.slot + settings.changesAfter : 0;
    while (leader.state.next < inForceFromSlot && mayPropose(leader.state, leader.context))
      router.route(leader.handle({ type: 'request', value: NO_OP }));

    // Start another ballot if the current ballot cannot succeed. The role ends phase 1 only when a promise
    // arrives. If the last thing missing was news of slots that an acceptor has truncated, and that news came
    // after all promises, phase 1 is complete but would never end.
    const { state } = leader;
    const isStuckInPhase1 =
      state.phase === 'prepare' && isPhase1Complete(leader.context, state, state.promises);
    // Only voters start ballots.
    if ((isStuckInPhase1 || needsNewBallot(leader.context, state)) && membership.participation === 'votes')
      this.handle({ type: 'time-out' });
  }
}
