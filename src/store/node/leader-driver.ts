import { NO_OP } from '../../../spec/log/entry.ts';
import { hasPromises, isOutgrown, mayPropose } from '../../../spec/log/leader.ts';
import type { LogMessage, LogReceive } from '../../../spec/log/message.ts';
import { mayRead } from '../../../spec/log/reads.ts';
import { changesIn, succession } from '../../../spec/log/reconfiguration.ts';
import type { LeaderEvent } from '../../../spec/log/states.ts';
import { nodeOf } from './actors.ts';
import type { Clock, NodeId } from './interfaces.ts';
import type { Membership } from './membership.ts';
import type { MessageRouter } from './message-router.ts';
import type { HostedLeader } from './roles.ts';
import { PARKED, type Settings } from './settings.ts';
import type { Timers } from './timers.ts';

/**
 * Characters of all proposals that are not yet known to be chosen, at most: a new leader receives all of them in one message from each
 * acceptor.
 */
const IN_FLIGHT = 16 * 2 ** 20;

/** The parts of a node that its leader uses. */
interface NodeParts {
  readonly id: NodeId;
  readonly leader: HostedLeader;
  readonly membership: Membership;
  readonly router: MessageRouter;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'changesAfter'>;
  /** Called when this node knows of another leader, or of none. */
  readonly leaderChanged: () => void;
}

/** The leader of a node, its requests, and the leader that it follows otherwise. The role itself drops requests that come too early, so they wait here. */
export class LeaderDriver {
  private readonly parts: NodeParts;
  /** Requests that wait for the window to move. */
  private requests: LogMessage[] = [];
  /** Reads that wait until the acceptors that confirm leadership are known. */
  private reads: LogMessage[] = [];
  /** The number of ballots that it has begun, and of changes of the leader that this node knows. */
  ballots = 0;
  leaderChanges = 0;

  constructor(parts: NodeParts) {
    this.parts = parts;
  }

  /** Handles an event, which may make it the leader or a follower, or make room for waiting requests. */
  take(event: LeaderEvent): void {
    const { leader, router, timers, clock } = this.parts;
    const before = leader.state;
    router.put(leader.take(event));
    const { state } = leader;
    if (state === before) return;
    const begun = state.ballot !== before.ballot;
    const isHeartbeat = event.type === 'receive' && event.message.type === 'heartbeat';
    const elected = state.phase === 'lead' && before.phase !== 'lead';
    const deposed = state.phase !== 'lead' && before.phase === 'lead';
    if (begun) this.ballots++;
    if (begun || isHeartbeat || elected || deposed) timers.wait(state, clock.now());
    if (elected) this.take({ type: 'beat' });
    this.follow();
    this.proceed();
  }

  /** Handles a timer event. A non-voter begins no ballot, and sends heartbeats only as long as it leads the current acceptors. */
  due(type: 'beat' | 'time-out' | 'resend'): void {
    const { leader, membership } = this.parts;
    const leads = leader.state.phase === 'lead' && !isOutgrown(leader.context, leader.state);
    if (type === 'resend' || membership.part === 'votes' || leads) this.take({ type });
  }

  /** Handles the request for a command. */
  request(event: LogReceive): void {
    const { leader, router } = this.parts;
    const { message } = event;
    if (message.type === 'request' && (this.isProposed(message.value) || this.isOutdated(message.value)))
      return;
    if (this.hasRoom()) router.put(leader.take(event));
    else this.park(this.requests, message);
  }

  /** Whether it may propose one more command. */
  private hasRoom(): boolean {
    const { state, context } = this.parts.leader;
    const inFlight = state.proposed.reduce((sum, { value }) => sum + value.length, 0);
    return inFlight < IN_FLIGHT && mayPropose(state, context);
  }

  /** Handles the request for a read. */
  read(event: LogReceive): void {
    const { leader, router } = this.parts;
    if (mayRead(leader.context, leader.state)) router.put(leader.take(event));
    else this.park(this.reads, event.message);
  }

  private park(queue: LogMessage[], message: LogMessage): void {
    if (this.parts.leader.state.phase === 'lead' && queue.length < PARKED) queue.push(message);
  }

  /** Whether a command is proposed already: a repeated request would fill another slot with it. */
  private isProposed(command: string): boolean {
    const { proposed, reported } = this.parts.leader.state;
    const isIt = ({ value }: { readonly value: string }) => value === command;
    return proposed.some(isIt) || reported.some(isIt);
  }

  /** Whether a change of the members would have no effect, or another is in progress: many of these would only fill the log. */
  private isOutdated(value: string): boolean {
    const [change] = changesIn([{ slot: 1, value }]);
    if (!change) return false;
    const { changes, proposed, reported } = this.parts.leader.state;
    return (
      (change.after ?? 0) !== (succession(changes).at(-1)?.slot ?? 0) ||
      changesIn([...proposed, ...reported]).length > 0
    );
  }

  /** Updates the leader to which requests go; a new one receives them again. */
  private follow(): void {
    const { id, leader, router, leaderChanged } = this.parts;
    const { phase, following } = leader.state;
    // A node that begins a ballot follows no leader.
    const followed = phase === 'idle' && following ? nodeOf(following.proposer) : null;
    const node = phase === 'lead' ? id : followed;
    if (node === router.leader) return;
    router.leader = node;
    this.leaderChanges++;
    this.requests = [];
    this.reads = [];
    leaderChanged();
  }

  /** Takes waiting requests; fills slots until a change of the members is in force; and begins another ballot, if the current one cannot succeed. */
  private proceed(): void {
    const { leader, membership, router, settings } = this.parts;
    while (this.requests.length > 0 && this.hasRoom())
      this.request({ type: 'receive', message: this.requests.shift() as LogMessage });
    while (this.reads.length > 0 && mayRead(leader.context, leader.state))
      this.read({ type: 'receive', message: this.reads.shift() as LogMessage });
    const last = succession(leader.state.changes).at(-1);
    const from = last ? last.slot + settings.changesAfter : 0;
    while (leader.state.next < from && mayPropose(leader.state, leader.context))
      router.put(leader.take({ type: 'request', value: NO_OP }));
    // It has learned the truncated slots only after the promises of this ballot, and will receive no others.
    const { state } = leader;
    const isTooLate = state.phase === 'prepare' && hasPromises(leader.context, state, state.promises);
    // Only voting nodes begin ballots.
    if ((isTooLate || isOutgrown(leader.context, state)) && membership.part === 'votes')
      this.take({ type: 'time-out' });
  }
}
