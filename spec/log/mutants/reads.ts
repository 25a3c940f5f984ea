import { z } from 'zod';
import { compareBallots } from '../../ballot.ts';
import { assuming, misreading, overwriting, rewriting } from '../../mutant.ts';
import type { QuorumSystem } from '../../quorum.ts';
import { includesQuorum, meetsEvery } from '../../quorum.ts';
import { journal } from '../journal.ts';
import type { LogMessage } from '../message.ts';
import { logRoles } from '../multi-paxos.ts';
import { answer, confirm, confirmedRead, withConfirmation } from '../reads.ts';
import { membersFrom } from '../reconfiguration.ts';
import type { Command } from '../state-machine.ts';
import { decodeCommand } from '../state-machine.ts';
import { type LeaderEvent, type LeaderRule, LeaderState, type ReplicaRule } from '../states.ts';
import {
  handOver,
  type LogMutant,
  newlyDecided,
  withAcceptor,
  withLeader,
  withLearning,
  withReplica,
} from './mutant.ts';

const rightRead = logRoles.leader.rules['read'] as LeaderRule;
const right2a = logRoles.leader.rules['2a'] as LeaderRule;

/** The read is handed to the replicas at once: the leader believes that it leads. */
const unconfirmed: LeaderRule = (context, state, event) => {
  const effect = rightRead(context, state, event);
  if (!effect || event.type !== 'receive' || event.message.type !== 'read') return effect;
  const { from: client, number, query } = event.message;
  return handOver(context, effect.state, { client, number, query, index: state.next - 1 });
};

/** Whether the acceptors that have confirmed a read are enough, given the quorums of each set of acceptors from its slot on. */
type Enough = (confirmed: readonly string[], quorums: readonly QuorumSystem[]) => boolean;

/** Hands a read over when enough acceptors have confirmed it. */
const handsOver =
  (confirmation: typeof confirmedRead, enough: Enough): LeaderRule =>
  (context, state, event) => {
    const read = confirmation(state, event);
    if (!read) return undefined;
    const { client, number, waiting } = read;
    const { query, index, confirmed } = waiting;
    const quorums = membersFrom(context, state.changes, index + 1).map((members) => members.quorums);
    return enough(confirmed, quorums)
      ? handOver(context, state, { client, number, query, index })
      : undefined;
  };

const byPhase1Quorum: Enough = (confirmed, all) =>
  all.every(({ phase1 }) => includesQuorum(phase1, confirmed));
const byOneSet: Enough = (confirmed, all) => all.some(({ phase1 }) => meetsEvery(phase1, confirmed));

/** Counts a confirmation of any of that client's reads in the current ballot for the pending read. */
function anyRound(state: LeaderState, event: LeaderEvent): ReturnType<typeof confirmedRead> {
  if (event.type !== 'receive' || event.message.type !== 'confirmed') return undefined;
  const { ballot, client } = event.message;
  const known = state.reads[client];
  if (!known?.waiting || compareBallots(ballot, state.ballot) !== 0) return undefined;
  return withConfirmation(known.waiting, { ...event.message, number: known.number });
}

/** The read with a different read index. */
const readAt =
  (index: (state: LeaderState) => number): LeaderRule =>
  (context, state, event) => {
    const effect = rightRead(context, state, event);
    if (!effect || event.type !== 'receive') return effect;
    const client = event.message.from;
    const read = effect.state.reads[client];
    if (!read?.waiting) return effect;
    const waiting = { ...read.waiting, index: index(state) };
    return {
      ...effect,
      state: { ...effect.state, reads: { ...effect.state.reads, [client]: { ...read, waiting } } },
    };
  };

/** A leader that remembers the last slot of the reported proposals that it has repeated. */
const RememberingLeader = LeaderState.extend({ adopted: z.int().min(0) });
const adoptedBy = (state: LeaderState) => RememberingLeader.parse(state).adopted;

const confirmsAlways = assuming(confirm, () => ({ promised: null }));

const answersAtOnce = misreading(answer(journal), 'read-index', () => ({ index: 0 }));

/** Replies to a command with the current state, whether it took effect now or earlier. */
const repliesWithCurrentState = (rule: ReplicaRule) =>
  rewriting(rule, (message, { machine }) =>
    message.type === 'reply' ? { ...message, reply: String(machine) } : message,
  );

function replyOf(from: string, { client, number }: Command, reply: string): LogMessage {
  return { type: 'reply', from, to: [client], number, reply };
}

/** Answers a command as soon as it is known to be chosen, without waiting for the slots before it. */
const repliesBeforeApplying =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    const found = newlyDecided(state, effect?.state);
    const command = found && decodeCommand(found.value);
    if (!effect || !command || effect.state.applied >= found.slot) return effect;
    const { reply } = journal.apply(String(effect.state.machine), command.operation);
    return { ...effect, send: [...effect.send, replyOf(context.id, command, reply)] };
  };

/** Answers a command that comes again after a newer one of its client with the reply to that one. */
const repliesToOvertaken =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    const overtaken = effect?.state.decided.flatMap(({ slot, value }): LogMessage[] => {
      const command = decodeCommand(value);
      const last = command && state.sessions[command.client];
      if (slot <= state.applied || slot > effect.state.applied || !last || last.number <= command.number)
        return [];
      return [replyOf(context.id, command, last.reply)];
    });
    return effect && { ...effect, send: [...effect.send, ...(overtaken ?? [])] };
  };

const small = { acceptors: 1, replicas: 2, slots: 1, commands: 1, clients: 'w,r' };

/** Bugs in replies to clients, and in reads that bypass the log. */
export const reads: readonly LogMutant[] = [
  {
    name: 'read-not-confirmed',
    breaks: 'A leader serves reads without asking anybody whether it has been deposed.',
    who: 'Implementations in which the leader reads its own state, since it is the leader.',
    roles: (roles) => withLeader(roles, { read: unconfirmed }),
    smallest: small,
  },
  {
    name: 'read-confirmed-by-one',
    breaks: 'A leader takes the confirmation of any one acceptor for enough.',
    who: 'Implementations that send the question to all and continue with the first answer.',
    roles: (roles) => withLeader(roles, { 'read-index': handsOver(confirmedRead, () => true) }),
    // An acceptor without a vote: the smallest system in which one is not enough.
    smallest: { ...small, acceptors: 2, quorums: { phase1: [['a2']], phase2: [['a2']] } },
  },
  {
    name: 'read-confirmed-by-phase-1-quorum',
    breaks:
      'A leader takes the confirmation of a phase 1 quorum for enough, though it need not meet every phase 1 quorum.',
    who: 'Those who move from majorities, where it is the same, to flexible quorums.',
    harmless:
      'What was chosen in a higher ballot was accepted by a phase 2 quorum, each of which has promised that ballot by accepting in it; and a phase 1 quorum meets that.',
    roles: (roles) => withLeader(roles, { 'read-index': handsOver(confirmedRead, byPhase1Quorum) }),
    smallest: {
      ...small,
      replicas: 1,
      acceptors: 2,
      quorums: { phase1: [['a1'], ['a2']], phase2: [['a1', 'a2']] },
    },
  },
  {
    name: 'read-confirmed-by-one-set-of-acceptors',
    breaks:
      'While the acceptors change, a leader takes the confirmation of the old ones, or of the new ones, for enough.',
    who: 'Implementations in which a read asks the members of the moment.',
    roles: (roles) => withLeader(roles, { 'read-index': handsOver(confirmedRead, byOneSet) }),
    smallest: { ...small, slots: 2, window: 1, learning: 'distinguished', reconfigure: 'a2' },
  },
  {
    name: 'read-nonce-reused',
    breaks:
      'A leader takes old confirmations of its ballot, given for an earlier read, for those of the present one.',
    who: 'Implementations that ask "do I still lead?" and do not say on whose behalf, over networks that delay.',
    roles: (roles) => withLeader(roles, { 'read-index': handsOver(anyRound, () => true) }),
    smallest: { ...small, clients: 'w,rr' },
  },
  {
    name: 'confirms-whoever-asks',
    breaks: 'An acceptor confirms a leader though it has promised a higher ballot.',
    who: 'Implementations whose heartbeats are answered by whoever is alive.',
    roles: (roles) => withAcceptor(roles, { confirm: confirmsAlways }),
    smallest: small,
  },
  {
    name: 'read-at-known-slot',
    breaks:
      'A confirmed leader reads at the last slot up to which it knows what is chosen, which others may know before it does.',
    who: 'Those who know the commit index of Raft, where the leader is the first to know and to answer.',
    roles: (roles) => withLeader(roles, { read: readAt(({ chosenUpTo }) => chosenUpTo) }),
    smallest: small,
  },
  {
    name: 'read-before-reported-slots',
    breaks:
      'A new leader that has proposed nothing of its own yet reads as if the slots reported to it were empty.',
    who: 'Implementations that serve reads before the first entry of the new term is committed, as Raft had to learn.',
    roles: (roles) => ({
      ...roles,
      leader: {
        ...roles.leader,
        state: RememberingLeader,
        initial: { ...roles.leader.initial, adopted: 0 } as LeaderState,
        rules: {
          ...roles.leader.rules,
          '2a': overwriting(right2a, (_, { next }) => ({ adopted: next - 1 }) as Partial<LeaderState>),
          read: readAt((state) => (state.next - 1 > adoptedBy(state) ? state.next - 1 : 0)),
        },
      },
    }),
    smallest: small,
  },
  {
    name: 'read-at-any-replica',
    breaks: 'A replica answers a confirmed read from what it has applied, however little that is.',
    who: 'Implementations that confirm the leader and then read from the nearest replica.',
    roles: (roles) => withReplica(roles, { answer: answersAtOnce }),
    smallest: small,
  },
  {
    name: 'retry-answered-anew',
    breaks: 'A retried command is answered with what the state is now, not with what it was answered before.',
    who: 'Implementations that keep the numbers of the commands that took effect, and not the replies.',
    roles: (roles) => withLearning(roles, repliesWithCurrentState),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, clients: 'w,w' },
  },
  {
    name: 'overtaken-retry-answered',
    breaks:
      'A command that is chosen again after the next one of its client is answered with the reply to that one.',
    who: 'Implementations that keep the last reply of each client, and only ask whether a command is newer.',
    roles: (roles) => withLearning(roles, repliesToOvertaken),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, clients: 'ww' },
  },
  {
    name: 'answered-before-applied',
    breaks:
      'A replica answers a command as soon as it knows that it is chosen, before the slots ahead of it are applied.',
    who: 'Implementations that answer when the quorum has voted, and apply in the background.',
    roles: (roles) => withLearning(roles, repliesBeforeApplying),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, clients: 'w,w' },
  },
];
