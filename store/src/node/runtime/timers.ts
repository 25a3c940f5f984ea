import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { electionTimeoutFactor } from '../../../../spec/multi-paxos/full/election.ts';
import type {
  LeaderEvent,
  LeaderState,
  ReplicaEvent,
  ReplicaState,
} from '../../../../spec/multi-paxos/full/states.ts';
import type { Random } from '../contracts/interfaces.ts';
import type { Liveness } from './liveness.ts';
import { backOff, type Settings } from './settings.ts';

/**
 * The timer events of a node's leader and replica. The leader sends heartbeats on `beat`, starts a ballot on
 * `time-out`, and repeats its requests on `resend`. The replica asks for missing decisions on `catch-up`, and
 * drops the applied part of its log on `truncate`.
 */
type TimerEvent = Exclude<LeaderEvent['type'] | ReplicaEvent['type'], 'receive' | 'request'>;

/** A longer log would slow down every step, because a step copies the list of its slots. */
const LONG_LOG_FACTOR = 20;

/**
 * Decides when timer events are due. The roles have no clocks, so the runtime polls this class every tick.
 */
export class Timers {
  /** While this is true, the log grows to `LONG_LOG_FACTOR` times `keptSlots`, or to its limit in bytes. */
  keepsLongLog = false;
  private readonly settings: Settings;
  /** The replicated log is held in memory, so it is truncated at this size even if it has few slots. */
  private readonly maxLogBytes: number;
  private readonly random: Random;
  /** The time at which this node starts a ballot, unless it is the leader. */
  private electionDeadline = 0;
  private lastPollAt: number;
  private lastHeartbeatAt = Number.NEGATIVE_INFINITY;
  /** The time since which the leader has waited for votes or promises, without progress and without asking again. */
  private waitingSince = 0;
  private resendCount = 0;
  /** The time at which the replica requests missing decisions, unless it makes progress first. */
  private catchUpAt = 0;
  // The next three fields hold the values of the previous poll, from which progress is detected. The
  // leader's `chosenUpTo` is the slot up to which it knows that all slots are decided.
  private lastBallot: Ballot | null = null;
  private lastChosenUpTo = 0;
  private lastApplied = 0;

  constructor(settings: Settings, maxLogBytes: number, random: Random, now: number, state: LeaderState) {
    this.settings = settings;
    this.maxLogBytes = maxLogBytes;
    this.random = random;
    this.lastBallot = state.ballot;
    this.lastPollAt = now;
    this.resetElectionTimeout(state, now);
    this.catchUpAt = now;
  }

  /** Restarts the election timeout, after a new ballot, a heartbeat, or a gain or loss of leadership. */
  resetElectionTimeout(state: LeaderState, now: number): void {
    // The factor doubles with each failed attempt to be elected.
    this.electionDeadline = now + this.settings.election * electionTimeoutFactor(state) * (1 + this.random());
  }

  /** Makes the election timeout end by `deadline` at the latest, because the leader may have failed. */
  shortenElectionTimeout(deadline: number): void {
    this.electionDeadline = Math.min(this.electionDeadline, deadline);
  }

  /** Makes the election timeout last until `deadline` at least, because the leader may only be slow. */
  extendElectionTimeout(deadline: number): void {
    this.electionDeadline = Math.max(this.electionDeadline, deadline);
  }

  /** Returns the events that are due, in the order in which to handle them, and advances their timers. */
  poll(
    now: number,
    leader: LeaderState,
    replica: ReplicaState,
    liveness: Pick<Liveness, 'isLeaderCutOff' | 'isElectionPremature' | 'isResponseOverdue'>,
  ): TimerEvent[] {
    const events: TimerEvent[] = [];
    const { heartbeat, election, resend, keptSlots } = this.settings;

    // A long gap means that this process was suspended and could not receive heartbeats, so the gap does not
    // count towards the election timeout.
    const sinceLastPoll = now - this.lastPollAt;
    if (sinceLastPoll > 2 * heartbeat) this.electionDeadline += sinceLastPoll;
    this.lastPollAt = now;
    if (leader.phase === 'lead') {
      // A leader that hears no majority falls silent, so that the nodes that still hear it elect another.
      if (now - this.lastHeartbeatAt >= heartbeat && !liveness.isLeaderCutOff) events.push('beat');
    } else if (now >= this.electionDeadline - heartbeat && liveness.isElectionPremature)
      this.electionDeadline = now + heartbeat + election * this.random();
    else if (now >= this.electionDeadline) events.push('time-out');
    if (events.includes('beat')) this.lastHeartbeatAt = now;

    // While there is progress, nothing needs to be sent again. Otherwise the leader repeats its prepare
    // request, or its proposals that are not yet decided (`proposed`).
    const isWaiting = leader.phase === 'prepare' || leader.proposed.length > 0;
    const hasProgress =
      leader.chosenUpTo !== this.lastChosenUpTo || compareBallots(leader.ballot, this.lastBallot) !== 0;
    if (hasProgress || !isWaiting) {
      this.waitingSince = now;
      this.resendCount = 0;
    } else if (
      now >= this.waitingSince + backOff(resend, this.resendCount) &&
      liveness.isResponseOverdue(this.waitingSince)
    ) {
      this.waitingSince = now;
      this.resendCount++;
      events.push('resend');
    }

    if (replica.applied !== this.lastApplied) this.catchUpAt = now + resend;
    else if (now >= this.catchUpAt) {
      this.catchUpAt = now + resend;
      events.push('catch-up');
    }

    const maxSlots = this.keepsLongLog ? LONG_LOG_FACTOR * keptSlots : keptSlots;
    if (replica.applied - replica.truncated >= maxSlots || exceedsByteLimit(replica, this.maxLogBytes))
      events.push('truncate');

    this.lastBallot = leader.ballot;
    this.lastChosenUpTo = leader.chosenUpTo;
    this.lastApplied = replica.applied;
    return events;
  }
}

/** Returns whether the log has reached `maxBytes` and has applied slots that can be truncated. */
function exceedsByteLimit({ applied, truncated, decided }: ReplicaState, maxBytes: number): boolean {
  return applied > truncated && decided.reduce((sum, { value }) => sum + value.length, 0) >= maxBytes;
}
