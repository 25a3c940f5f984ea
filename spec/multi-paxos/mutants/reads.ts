import { z } from 'zod';
import { compareBallots } from '../../ballot.ts';
import type { QuorumSystem } from '../../quorum.ts';
import { includesQuorum, meetsEvery } from '../../quorum.ts';
import {
  withAssumedState,
  withMisreadMessage,
  withRewrittenMessages,
  withStateOverride,
} from '../../shared/mutant.ts';
import { answer, confirm, confirmedRead, withConfirmation } from '../full/reads.ts';
import { type LeaderEvent, type LeaderRule, LeaderState, type ReplicaRule } from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import { journal } from '../model/journal.ts';
import { logRoles } from '../model/multi-paxos.ts';
import { membersFrom } from '../reconfiguration.ts';
import type { Command } from '../state-machine.ts';
import { decodeCommand } from '../state-machine.ts';
import {
  findNewlyDecided,
  type LogMutant,
  passReadToReplicas,
  withAcceptor,
  withLeader,
  withLearning,
  withReplica,
} from './mutant.ts';

const correctRead = logRoles.leader.rules['read'] as LeaderRule;
const correct2a = logRoles.leader.rules['2a'] as LeaderRule;

/** Passes a read to the replicas at once, without asking the acceptors to confirm the leader. */
const skipsConfirmation: LeaderRule = (context, state, event) => {
  const effect = correctRead(context, state, event);
  if (!effect || event.type !== 'receive' || event.message.type !== 'read') return effect;
  const { from: client, number, query } = event.message;
  return passReadToReplicas(context, effect.state, { client, number, query, index: state.next - 1 });
};

/**
 * Returns whether the acceptors that have confirmed a read are enough. `quorums` has one quorum system for
 * each set of acceptors that is in force after the read index.
 */
type IsConfirmed = (confirmed: readonly string[], quorums: readonly QuorumSystem[]) => boolean;

/**
 * Creates a variant of the rule `read-index`, which passes a confirmed read to the replicas.
 * `countConfirmation` adds the received confirmation to its read, and `isConfirmed` decides whether the read
 * has enough.
 */
const createReadIndexRule =
  (countConfirmation: typeof confirmedRead, isConfirmed: IsConfirmed): LeaderRule =>
  (context, state, event) => {
    const read = countConfirmation(state, event);
    if (!read) return undefined;
    const { client, number, waiting } = read;
    const { query, index, confirmed } = waiting;
    const quorums = membersFrom(context, state.changes, index + 1).map((members) => members.quorums);
    return isConfirmed(confirmed, quorums)
      ? passReadToReplicas(context, state, { client, number, query, index })
      : undefined;
  };

/**
 * Requires a phase 1 quorum of each set of acceptors. The correct rule requires meeting every phase 1 quorum.
 */
const byPhase1Quorum: IsConfirmed = (confirmed, quorums) =>
  quorums.every(({ phase1 }) => includesQuorum(phase1, confirmed));

/** Is satisfied by the confirmations of one set of acceptors. The correct rule requires every set. */
const byAnyAcceptorSet: IsConfirmed = (confirmed, quorums) =>
  quorums.some(({ phase1 }) => meetsEvery(phase1, confirmed));

/**
 * Counts a confirmation for the client's pending read, even if it was given for another read in this ballot.
 */
function countStaleConfirmation(state: LeaderState, event: LeaderEvent): ReturnType<typeof confirmedRead> {
  if (event.type !== 'receive' || event.message.type !== 'confirmed') return undefined;
  const { ballot, client } = event.message;
  const read = state.reads[client];
  if (!read?.waiting || compareBallots(ballot, state.ballot) !== 0) return undefined;
  return withConfirmation(read.waiting, { ...event.message, number: read.number });
}

/** Creates a variant of the rule `read` that takes the read index from `chooseIndex`. */
const createReadRule =
  (chooseIndex: (state: LeaderState) => number): LeaderRule =>
  (context, state, event) => {
    const effect = correctRead(context, state, event);
    if (!effect || event.type !== 'receive') return effect;
    const client = event.message.from;
    const read = effect.state.reads[client];
    if (!read?.waiting) return effect;
    const waiting = { ...read.waiting, index: chooseIndex(state) };
    return {
      ...effect,
      state: { ...effect.state, reads: { ...effect.state.reads, [client]: { ...read, waiting } } },
    };
  };

/**
 * The state of a leader with the extra field `adopted`: the last slot that it proposed at the end of phase 1.
 */
const RememberingLeader = LeaderState.extend({ adopted: z.int().min(0) });
const adoptedBy = (state: LeaderState) => RememberingLeader.parse(state).adopted;

/** Confirms any leader, whatever the acceptor has promised. */
const confirmsAlways = withAssumedState(confirm, () => ({ promised: null }));

/** Replies to a read without waiting until the read index is applied. */
const answersAtOnce = withMisreadMessage(answer(journal), 'read-index', () => ({ index: 0 }));

/** Changes a rule so that it replies with the current state, even to a command that took effect earlier. */
const repliesWithCurrentState = (rule: ReplicaRule) =>
  withRewrittenMessages(rule, (message, { machine }) =>
    message.type === 'reply' ? { ...message, reply: String(machine) } : message,
  );

function createReply(from: string, { client, number }: Command, reply: string): LogMessage {
  return { type: 'reply', from, to: [client], number, reply };
}

/**
 * Changes a rule so that it replies to a command once the command is chosen, before earlier slots are
 * applied.
 */
const repliesBeforeApplying =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    const entry = findNewlyDecided(state, effect?.state);
    const command = entry && decodeCommand(entry.value);
    if (!effect || !command || effect.state.applied >= entry.slot) return effect;
    const { reply } = journal.apply(String(effect.state.machine), command.operation);
    return { ...effect, send: [...effect.send, createReply(context.id, command, reply)] };
  };

/**
 * Changes a rule so that it replies to an overtaken command, which is chosen again after a newer command of
 * the same client. The client gets the reply that belongs to the newer command.
 */
const repliesToOvertaken =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    const overtaken = effect?.state.decided.flatMap(({ slot, value }): LogMessage[] => {
      const command = decodeCommand(value);
      const session = command && state.sessions[command.client];
      if (
        slot <= state.applied ||
        slot > effect.state.applied ||
        !session ||
        session.number <= command.number
      )
        return [];
      return [createReply(context.id, command, session.reply)];
    });
    return effect && { ...effect, send: [...effect.send, ...(overtaken ?? [])] };
  };

const writerAndReader = { acceptors: 1, replicas: 2, slots: 1, commands: 1, clients: 'w,r' };

/** Bugs in replies to clients, and in reads that bypass the log. */
export const readMutants: readonly LogMutant[] = [
  {
    name: 'read-not-confirmed',
    breaks: 'A leader serves reads without checking whether it has been deposed.',
    who: 'Implementations in which the leader serves reads from its own state, assuming that it is still the leader.',
    roles: (roles) => withLeader(roles, { read: skipsConfirmation }),
    smallest: writerAndReader,
  },
  {
    name: 'read-confirmed-by-one',
    breaks: 'A leader serves a read as soon as any one acceptor has confirmed its leadership.',
    who: 'Implementations that ask all acceptors, and continue after the first response.',
    roles: (roles) => withLeader(roles, { 'read-index': createReadIndexRule(confirmedRead, () => true) }),
    // The acceptor a1 is in no quorum. This is the smallest system in which one confirmation is not enough.
    smallest: { ...writerAndReader, acceptors: 2, quorums: { phase1: [['a2']], phase2: [['a2']] } },
  },
  {
    name: 'read-confirmed-by-phase-1-quorum',
    breaks:
      'A leader serves a read once a phase 1 quorum has confirmed its leadership, although that quorum need not intersect every phase 1 quorum.',
    who: 'Implementations that move to flexible quorums from majorities, for which the two conditions are equivalent.',
    harmless:
      'A value that was chosen in a higher ballot was accepted by a phase 2 quorum, whose members promised that ballot by accepting. Every phase 1 quorum includes one of these members. The cost is progress: if phase 1 quorums are the larger ones, a read waits for more acceptors than it needs, which violates reads-served.',
    roles: (roles) => withLeader(roles, { 'read-index': createReadIndexRule(confirmedRead, byPhase1Quorum) }),
    smallest: {
      ...writerAndReader,
      replicas: 1,
      acceptors: 2,
      quorums: { phase1: [['a1'], ['a2']], phase2: [['a1', 'a2']] },
    },
  },
  {
    name: 'read-confirmed-by-one-set-of-acceptors',
    breaks:
      'During a reconfiguration, a leader serves a read that only the old acceptors, or only the new acceptors, have confirmed.',
    who: 'Implementations in which a read is confirmed by the current members only.',
    roles: (roles) =>
      withLeader(roles, { 'read-index': createReadIndexRule(confirmedRead, byAnyAcceptorSet) }),
    smallest: { ...writerAndReader, slots: 2, window: 1, learning: 'distinguished', reconfigure: 'a2' },
  },
  {
    name: 'read-nonce-reused',
    breaks:
      'A leader counts a confirmation that was given for an earlier read in its ballot towards the current read, and waits for no further confirmation.',
    who: 'Implementations whose leadership checks do not identify the read, on networks that delay messages.',
    roles: (roles) =>
      withLeader(roles, { 'read-index': createReadIndexRule(countStaleConfirmation, () => true) }),
    smallest: { ...writerAndReader, clients: 'w,rr' },
  },
  {
    name: 'confirms-whoever-asks',
    breaks: 'An acceptor confirms a leader though it has promised a higher ballot.',
    who: 'Implementations in which every live server acknowledges every heartbeat.',
    roles: (roles) => withAcceptor(roles, { confirm: confirmsAlways }),
    smallest: writerAndReader,
  },
  {
    name: 'read-at-known-slot',
    breaks:
      'A leader uses the end of its known decided prefix as the read index, although replicas may already know later decisions.',
    who: 'Implementations modelled on the commit index of Raft, where the leader is the first to learn of a decision and to reply.',
    roles: (roles) => withLeader(roles, { read: createReadRule(({ chosenUpTo }) => chosenUpTo) }),
    smallest: writerAndReader,
  },
  {
    name: 'read-before-reported-slots',
    breaks:
      'A new leader that has not yet proposed a command of its own serves reads as if the slots reported in phase 1 were empty.',
    who: 'Implementations that serve reads before the first entry of the new term is committed, a known pitfall in Raft.',
    roles: (roles) => ({
      ...roles,
      leader: {
        ...roles.leader,
        state: RememberingLeader,
        initial: { ...roles.leader.initial, adopted: 0 } as LeaderState,
        rules: {
          ...roles.leader.rules,
          '2a': withStateOverride(
            correct2a,
            (_, { next }) => ({ adopted: next - 1 }) as Partial<LeaderState>,
          ),
          read: createReadRule((state) => (state.next - 1 > adoptedBy(state) ? state.next - 1 : 0)),
        },
      },
    }),
    smallest: writerAndReader,
  },
  {
    name: 'read-at-any-replica',
    breaks:
      'A replica replies to a confirmed read at once, even if it has not applied the log up to the read index.',
    who: 'Implementations that confirm the leader and then read from the nearest replica.',
    roles: (roles) => withReplica(roles, { answer: answersAtOnce }),
    smallest: writerAndReader,
  },
  {
    name: 'retry-answered-anew',
    breaks: 'A replica replies to a retried command with the current state instead of the original reply.',
    who: 'Implementations that store the sequence numbers of applied commands, but not the replies.',
    roles: (roles) => withLearning(roles, repliesWithCurrentState),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, clients: 'w,w' },
  },
  {
    name: 'overtaken-retry-answered',
    breaks:
      'If a command is chosen again after a newer command of the same client, the client gets the reply to the newer command.',
    who: 'Implementations that keep the last reply for each client, and return it for any command that is not newer.',
    roles: (roles) => withLearning(roles, repliesToOvertaken),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, clients: 'ww' },
  },
  {
    name: 'answered-before-applied',
    breaks:
      'A replica replies to a command as soon as it learns that the command is chosen, before the earlier slots are applied.',
    who: 'Implementations that reply when a quorum has voted, and apply commands in the background.',
    roles: (roles) => withLearning(roles, repliesBeforeApplying),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, clients: 'w,w' },
  },
];
