/**
 * Log compaction. A replica may truncate the slots that it has applied: the user's state and the sessions reflect them,
 * and serve as a snapshot for a replica that is behind. Acceptors may then truncate these slots too, but must remember
 * that they have: after the answer "nothing accepted" a new leader would propose something else.
 */
import type { ActorId } from '../ballot.ts';
import type { LogMessage } from './message.ts';
import { type Change, changesIn, encodeChange } from './reconfiguration.ts';
import { type Answer, applyReady, type StateMachine } from './state-machine.ts';
import type { LogAcceptorRule, ReplicaContext, ReplicaRule, ReplicaState } from './states.ts';

/**
 * A replica truncates its applied slots, except changes of the acceptors, and sends a snapshot. The runtime decides when:
 * to survive the loss of replicas, it waits until enough of them have applied as much. (Truncating again resends the
 * snapshot.)
 */
export const truncate: ReplicaRule = ({ id, peers, acceptors, announcesTo }, state, event) => {
  if (event.type !== 'truncate' || state.applied === 0) return undefined;
  const { applied: last } = state;
  const changes = changesIn(state.decided).map(({ slot }) => slot);
  const decided = state.decided.filter(({ slot }) => slot > last || changes.includes(slot));
  return {
    state: { ...state, decided, truncated: last },
    send: [
      { type: 'truncated', from: id, to: [...acceptors, ...announcesTo].sort(), last, ...changesUpTo(state) },
      snapshotOf(id, peers, state),
    ],
  };
};

/** A snapshot of the slots that a replica has applied. */
export function snapshotOf(id: ActorId, to: readonly ActorId[], state: ReplicaState): LogMessage {
  const { applied: last, machine, sessions } = state;
  return { type: 'snapshot', from: id, to, last, machine, sessions, ...changesUpTo(state) };
}

/** The changes of the acceptors in the slots that a replica has applied, if there are any. */
export function changesUpTo({ applied, decided }: Pick<ReplicaState, 'applied' | 'decided'>): {
  changes?: Change[];
} {
  const changes = changesIn(decided.filter(({ slot }) => slot <= applied));
  return changes.length === 0 ? {} : { changes };
}

/** A replica that is behind installs a snapshot, and continues from there. */
export const install =
  (machine: StateMachine): ReplicaRule =>
  (context, state, event) => {
    if (event.type !== 'receive' || event.message.type !== 'snapshot') return undefined;
    const { last, machine: taken, sessions, changes = [] } = event.message;
    if (last <= state.applied) return undefined;
    const { votes, ...replicated } = state;
    const { state: after, answers } = applyReady(machine, {
      ...replicated,
      decided: [
        ...changes.map((change) => ({ slot: change.slot, value: encodeChange(change.acceptors, change) })),
        ...state.decided.filter(({ slot }) => slot > last),
      ],
      applied: last,
      truncated: last,
      machine: taken,
      sessions,
    });
    const undecided = votes.filter(({ proposal }) => proposal.slot > last);
    const { id, announcesTo } = context;
    const announced: LogMessage[] =
      announcesTo.length === 0
        ? []
        : [
            {
              type: 'truncated',
              from: id,
              to: announcesTo,
              last,
              ...(changes.length > 0 ? { changes } : {}),
            },
          ];
    return { state: { votes: undecided, ...after }, send: [...announced, ...replies(context, answers)] };
  };

/** An acceptor forgets what it has accepted in the slots up to one that is applied, and from now on accepts nothing there. */
export const forget: LogAcceptorRule = (_context, state, { message }) => {
  if (message.type !== 'truncated' || message.last <= state.truncated) return undefined;
  const { last: truncated } = message;
  const accepted = state.accepted.filter(({ slot }) => slot > truncated);
  return { state: { ...state, accepted, truncated }, send: [] };
};

/** A replica's answers to clients, for the commands that it has applied. */
export function replies(
  { id, replies: answering }: ReplicaContext,
  answers: readonly Answer[],
): LogMessage[] {
  return answering
    ? answers.map(({ client, ...answer }) => ({ type: 'reply', from: id, to: [client], ...answer }))
    : [];
}
