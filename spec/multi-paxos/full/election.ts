/**
 * Leader election. "A reliable algorithm for electing a proposer must use either randomness or real time"
 * (section 2.4 of "Paxos Made Simple"). This specification uses time-outs, which are events: a leader sends
 * heartbeats, and a server that receives none for a while starts a ballot. The server waits longer after each
 * failed attempt.
 *
 * Safety depends on none of this, since a ballot may be started at any time. There is no separate vote for a
 * leader: phase 1 is the election, and the higher ballot wins.
 */
import { type Ballot, compareBallots } from '../../ballot.ts';
import { acceptRequests, prepareRequest } from './requests.ts';
import type { LeaderContext, LeaderRule, LeaderState } from './states.ts';

/**
 * Returns the election time-out as a multiple of the shortest time-out. This is how long a follower waits for
 * a heartbeat, or a candidate for promises. Each failed attempt doubles it.
 *
 * The runtime picks a random time between one and two times this value, so that two candidates do not collide
 * forever. It restarts the timer whenever one of the rules 1a, follow and 2a fires.
 */
export function electionTimeoutFactor({ attempts }: LeaderState): number {
  return 2 ** attempts;
}

/** Returns the count of failed attempts increased by one, but at most `backOff`. */
export function nextAttemptCount({ election }: LeaderContext, { attempts }: LeaderState): number {
  return Math.min(attempts + 1, election?.backOff ?? 0);
}

/** Returns the state of a leader or candidate after it steps down. */
export function stateAfterStepDown(state: LeaderState): LeaderState {
  return {
    ...state,
    phase: 'idle',
    next: 1,
    promises: {},
    reported: [],
    proposed: [],
    reads: {},
    covered: 0,
  };
}

/**
 * Returns whether a server should follow the leader of `ballot`. The ballot must be higher than the server's
 * own, and no lower than that of any earlier heartbeat.
 */
export function shouldFollow(state: LeaderState, ballot: Ballot): boolean {
  return compareBallots(ballot, state.ballot) > 0 && compareBallots(ballot, state.following) >= 0;
}

/** A leader sends a heartbeat. */
export const heartbeat: LeaderRule = ({ id, election }, state, event) => {
  if (event.type !== 'beat' || !election || state.phase !== 'lead' || state.ballot === null) return undefined;
  return { state, send: [{ type: 'heartbeat', from: id, to: election.peers, ballot: state.ballot }] };
};

/**
 * A server follows the sender of a heartbeat, which restarts its time-out. A leader or candidate steps down,
 * because the sender has completed phase 1 in a higher ballot.
 */
export const follow: LeaderRule = (_context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'heartbeat') return undefined;
  const { ballot } = event.message;
  if (!shouldFollow(state, ballot)) return undefined;
  return { state: { ...stateAfterStepDown(state), following: ballot, attempts: 0 }, send: [] };
};

/**
 * A candidate resends its prepare request. A leader resends its accept requests for the slots that it does
 * not know to be decided.
 */
export const resend: LeaderRule = (context, state, event) => {
  const { ballot, phase, next, proposed } = state;
  if (event.type !== 'resend' || ballot === null || phase === 'idle') return undefined;
  const send =
    phase === 'prepare'
      ? [prepareRequest(context, state, ballot, next)]
      : acceptRequests(context, state, ballot, proposed);
  return { state, send };
};
