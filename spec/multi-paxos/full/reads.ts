/**
 * Linearizable reads that bypass the log: the "read index" of Ongaro's thesis (section 6.4), adapted to Paxos
 * with arbitrary quorums.
 *
 * When a leader receives a read, it notes the *read index*: the last slot in which it has proposed, or has
 * yet to re-propose. It then asks the acceptors to confirm that no other server had become the leader when
 * the read arrived. After that, any replica that has applied the log up to the read index may serve the read.
 *
 * To see why this is enough, take a value that was chosen in slot i and ballot b before the read arrived.
 *
 * - If b is lower than the leader's ballot, the leader already knew of the value or learned of it in phase 1,
 *   so i is at most the read index.
 * - If b is the leader's ballot, the leader proposed the value itself, so again i is at most the read index.
 * - b cannot be higher. A whole phase 1 quorum would have promised b by then, but a member of every phase 1
 *   quorum has confirmed that it had not.
 *
 * With reconfiguration, the last case is about the slot after the read index. The leader must know the
 * acceptors of that slot, and must have asked them for promises in its current ballot.
 */
import type { z } from 'zod';
import { type ActorId, compareBallots } from '../../ballot.ts';
import { meetsEvery } from '../../quorum.ts';
import type { LogConfirmed } from '../message.ts';
import { acceptorsOf, changesIn, lastCoveredSlot, membersFrom } from '../reconfiguration.ts';
import type { StateMachine } from '../state-machine.ts';
import type {
  LeaderContext,
  LeaderEvent,
  LeaderRule,
  LeaderState,
  LogAcceptorRule,
  PendingLogRead,
  Reads,
  ReplicaRule,
} from './states.ts';

/**
 * A leader receives a read, notes the read index, and asks the acceptors to confirm that it is still the
 * leader. The read index covers every slot that was reported in phase 1.
 */
export const read: LeaderRule = (context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'read') return undefined;
  if (state.ballot === null || !mayRead(context, state)) return undefined;
  const { from: client, number, query } = event.message;
  if ((lastRead(state, client)?.number ?? 0) >= number) return undefined;
  const index = highestKnownSlot(state);
  const waiting = { query, index, confirmed: [] };
  const to = acceptorsOf(membersFrom(context, state.changes, index + 1));
  return {
    state: { ...state, reads: { ...state.reads, [client]: { number, waiting } } },
    send: [{ type: 'confirm', from: context.id, to, ballot: state.ballot, client, number }],
  };
};

/** Returns whether a leader may accept reads in its present state. */
export function mayRead(context: Pick<LeaderContext, 'changesAfter'>, state: LeaderState): boolean {
  if (context.changesAfter === undefined || state.phase !== 'lead') return state.phase === 'lead';
  // The leader must know the acceptors of the slot after the read index, so no reconfiguration may be
  // pending.
  if (changesIn(state.proposed).length > 0) return false;
  // The leader must also have asked those acceptors in this ballot. Otherwise they cannot confirm that no
  // other leader has had a value chosen in that slot. (A reconfiguration that has yet to be re-proposed lies
  // beyond the slots that this test allows.)
  const lastAsked = lastSlotAsked(context, state);
  // This shortcut saves a scan of a long backlog for each waiting read.
  if ((state.reported.at(-1)?.slot ?? 0) >= lastAsked) return false;
  return highestKnownSlot(state) + 1 <= lastAsked;
}

/** Returns the last slot whose acceptors the leader knows, and has asked for promises in its ballot. */
function lastSlotAsked(context: Pick<LeaderContext, 'changesAfter'>, state: LeaderState): number {
  const { changesAfter = Number.POSITIVE_INFINITY } = context;
  return Math.min(state.chosenUpTo + changesAfter, lastCoveredSlot(context, state));
}

/** Returns the last slot for which the leader knows of a proposal or a decision. */
function highestKnownSlot({ next, reported }: LeaderState): number {
  return reported.reduce((last, { slot }) => Math.max(last, slot), next - 1);
}

function lastRead({ reads }: LeaderState, client: ActorId): Reads[ActorId] | undefined {
  return Object.hasOwn(reads, client) ? reads[client] : undefined;
}

/**
 * Returns the pending read that the event confirms, with the confirmation added, or undefined if there is
 * none.
 */
export function confirmedRead(state: LeaderState, event: LeaderEvent) {
  if (event.type !== 'receive' || event.message.type !== 'confirmed') return undefined;
  if (compareBallots(event.message.ballot, state.ballot) !== 0) return undefined;
  const latestRead = lastRead(state, event.message.client);
  if (!latestRead?.waiting || latestRead.number !== event.message.number) return undefined;
  return withConfirmation(latestRead.waiting, event.message);
}

/** Adds a confirmation to a pending read. */
export function withConfirmation(
  waiting: z.infer<typeof PendingLogRead>,
  { client, number, from }: z.infer<typeof LogConfirmed>,
) {
  const confirmed = [...new Set([...waiting.confirmed, from])].sort();
  return { client, number, waiting: { ...waiting, confirmed } };
}

/**
 * The leader forwards a read to the replicas once the confirming acceptors intersect every phase 1 quorum of
 * every slot after the read index.
 */
export const readIndex: LeaderRule = (context, state, event) => {
  const { id, replicas } = context;
  const confirmed = confirmedRead(state, event);
  if (!confirmed) return undefined;
  const { client, number, waiting } = confirmed;
  const { query, index } = waiting;
  const members = membersFrom(context, state.changes, index + 1);
  if (!members.every(({ quorums }) => meetsEvery(quorums.phase1, waiting.confirmed))) return undefined;
  return {
    state: { ...state, reads: { ...state.reads, [client]: { number, waiting: null } } },
    send: [{ type: 'read-index', from: id, to: replicas, client, number, query, index }],
  };
};

/** Records a confirmation that is not yet enough to forward the read. */
export const countConfirmed: LeaderRule = (_context, state, event) => {
  const confirmed = confirmedRead(state, event);
  if (!confirmed) return undefined;
  const { client, number, waiting } = confirmed;
  return { state: { ...state, reads: { ...state.reads, [client]: { number, waiting } } }, send: [] };
};

/**
 * An acceptor confirms that it has promised no higher ballot. A confirmation is not a promise: the acceptor
 * may promise a higher ballot right afterwards.
 */
export const confirm: LogAcceptorRule = ({ id }, state, { message }) => {
  if (message.type !== 'confirm' || compareBallots(message.ballot, state.promised) < 0) return undefined;
  const { from, ballot, client, number } = message;
  return { state, send: [{ type: 'confirmed', from: id, to: [from], ballot, client, number }] };
};

/**
 * A replica that has applied the log up to the read index serves the read. A replica that is behind drops the
 * read, and the client retries.
 */
export const answer =
  (machine: StateMachine): ReplicaRule =>
  ({ id, replies }, state, event) => {
    if (event.type !== 'receive' || event.message.type !== 'read-index') return undefined;
    const { message } = event;
    if (!replies || !machine.query || state.applied < message.index) return undefined;
    const reply = machine.query(state.machine, message.query);
    return {
      state,
      send: [{ type: 'reply', from: id, to: [message.client], number: message.number, reply }],
    };
  };
