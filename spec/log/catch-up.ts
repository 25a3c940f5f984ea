/**
 * Catch-up: a replica fetches missing slots from any other, since votes may be lost and it may have been down. The others
 * reply with ordinary decisions and snapshots.
 */
import type { LogMessage } from './message.ts';
import { snapshotOf } from './snapshots.ts';
import type { ReplicaRule } from './states.ts';

/** The maximum number of decisions in one reply. A replica that needs more asks again. */
export const MOST = 64;

/** A replica asks the others for the decisions after its last applied slot. */
export const ask: ReplicaRule = ({ id, peers }, state, event) =>
  event.type === 'catch-up'
    ? { state, send: [{ type: 'ask', from: id, to: peers, after: state.applied }] }
    : undefined;

/** A replica sends its decisions after a slot, or a snapshot if it has truncated them. */
export const supply: ReplicaRule = ({ id }, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'ask') return undefined;
  const { from, after } = event.message;
  const forgotten = after < Math.min(state.truncated, state.applied);
  const first = forgotten ? state.applied : after;
  const decisions = state.decided
    .filter(({ slot }) => slot > first)
    .slice(0, MOST)
    .map((entry): LogMessage => ({ type: 'decision', from: id, to: [from], ...entry }));
  const send = [...(forgotten ? [snapshotOf(id, [from], state)] : []), ...decisions];
  return send.length === 0 ? undefined : { state, send };
};
