/**
 * Who leads. "A reliable algorithm for electing a proposer must use either randomness or real time" (section 2.4).
 * Here it is by time-outs, which are events: a leader sends heartbeats; a server that misses them for a while begins
 * a ballot, and waits longer after each failed attempt. None of this is needed for safety: a ballot may be
 * begun at any time. Ballots decide between leaders, so that no votes are counted here: phase 1 is the election.
 */
import { type Ballot, compareBallots } from '../ballot.ts';
import { acceptRequests, prepareRequest } from './requests.ts';
import type { LeaderContext, LeaderRule, LeaderState } from './states.ts';

/**
 * The election time-out, in units of the shortest one: how long a server waits for a heartbeat or, as a candidate, for
 * promises. Each failed attempt doubles it. The runtime draws a random time between this and twice this, so that two
 * candidates do not collide forever, and restarts the timer whenever one of the rules 1a, follow and 2a fires.
 */
export function patience({ attempts }: LeaderState): number {
  return 2 ** attempts;
}

/** The number of failed attempts after another one. */
export function triedAgain({ election }: LeaderContext, { attempts }: LeaderState): number {
  return Math.min(attempts + 1, election?.backOff ?? 0);
}

/** The state of a leader or candidate after it steps down. */
export function stoodDown(state: LeaderState): LeaderState {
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

/** Whether it follows the leader of a ballot: not if it has begun a higher ballot, or has had a heartbeat from one. */
export function isLedBy(state: LeaderState, ballot: Ballot): boolean {
  return compareBallots(ballot, state.ballot) > 0 && compareBallots(ballot, state.following) >= 0;
}

/** A leader sends a heartbeat. */
export const heartbeat: LeaderRule = ({ id, election }, state, event) => {
  if (event.type !== 'beat' || !election || state.phase !== 'lead' || state.ballot === null) return undefined;
  return { state, send: [{ type: 'heartbeat', from: id, to: election.peers, ballot: state.ballot }] };
};

/**
 * A heartbeat restarts the time-out. If it leads itself, it is deposed: the other one has a higher ballot, and a
 * quorum for it.
 */
export const follow: LeaderRule = (_context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'heartbeat') return undefined;
  const { ballot } = event.message;
  if (!isLedBy(state, ballot)) return undefined;
  return { state: { ...stoodDown(state), following: ballot, attempts: 0 }, send: [] };
};

/** It resends the requests of its ballot: for promises, or for votes in slots of which it does not know that they are decided. */
export const resend: LeaderRule = (context, state, event) => {
  const { ballot, phase, next, proposed } = state;
  if (event.type !== 'resend' || ballot === null || phase === 'idle') return undefined;
  const send =
    phase === 'prepare'
      ? [prepareRequest(context, state, ballot, next)]
      : acceptRequests(context, state, ballot, proposed);
  return { state, send };
};
