import { compareBallots } from '../../ballot.ts';
import { withAssumedState, withRewrittenMessages, withStateOverride } from '../../shared/mutant.ts';
import type { LeaderContext, LeaderRule, LogAcceptorRule, ReplicaRule } from '../full/states.ts';
import { logRoles } from '../model/multi-paxos.ts';
import { type LogMutant, withAcceptor, withLeader, withReplica } from './mutant.ts';

/** Returns the correct leader rule with this name. */
const leaderRule = (name: string) => logRoles.leader.rules[name] as LeaderRule;

/** Starts leading only when all acceptors have promised. */
const waitsForAll: LeaderRule = (context, state, event) =>
  leaderRule('2a')(context, { ...state, phase: 'prepare' }, event) &&
  Object.keys(state.promises).length === context.acceptors.length - 1
    ? leaderRule('2a')(context, state, event)
    : undefined;

/** Steps down, but forgets the round of the ballot that caused the nack. */
const forgetsRefusal = withStateOverride(leaderRule('preempted'), () => ({ seenRound: 0 }));

/** Sends a proposal, but keeps no record of the proposal. */
const forgetsProposal = withStateOverride(leaderRule('propose'), ({ proposed }) => ({ proposed }));

/** Proposes as if the window were one slot larger. */
const proposesBeyondWindow: LeaderRule = (context: LeaderContext, state, event) =>
  leaderRule('propose')({ ...context, window: context.window + 1 }, state, event);

/** Counts every attempt to lead, ignoring the limit `backOff`, so that the timeout keeps doubling. */
const countsAttemptsWithoutLimit = withStateOverride(leaderRule('1a'), ({ attempts }) => ({
  attempts: attempts + 1,
}));

/** Makes a read wait for the first slot without a proposal. */
const waitsForNext = withRewrittenMessages(leaderRule('read-index'), (message) =>
  message.type === 'read-index' ? { ...message, index: message.index + 1 } : message,
);

/** Accepts a read without checking whether a proposed or reported reconfiguration is still undecided. */
const readsDuringReconfiguration = withAssumedState(leaderRule('read'), () => ({
  proposed: [],
  reported: [],
}));

/**
 * After phase 1, repeats only the proposal that was reported in the first open slot, and waits for its
 * decision.
 */
const oneReportAtATime: LeaderRule = (context, state, event) =>
  leaderRule('2a')({ ...context, window: 1 }, state, event);

/** Keeps only one pending read. */
const forgetsOtherReads: LeaderRule = (context, state, event) =>
  leaderRule('read')(context, { ...state, reads: {} }, event);

/** Sends a nack for a repeated prepare request, as if another leader had been promised that ballot. */
const refusesAgain: LogAcceptorRule = ({ id }, state, { message }) => {
  const { promised } = state;
  if (message.type !== 'prepare' || promised === null || compareBallots(message.ballot, promised) > 0)
    return undefined;
  const { ballot } = message;
  return { state, send: [{ type: 'nack', from: id, to: [ballot.proposer], ballot, promised }] };
};

/** Learns a decision from votes, but does not announce the decision. */
const learnsSilently: ReplicaRule = (context, state, event) =>
  logRoles.replica.rules['learn']?.({ ...context, announcesTo: [] }, state, event);

/** Announces one truncated slot too many. */
const overstatesTruncation = withRewrittenMessages(logRoles.replica.rules['truncate'], (message) =>
  message.type === 'truncated' ? { ...message, last: message.last + 1 } : message,
);

/** Bugs in leading, and in the messages that a leader depends on. Most of them cost progress, not safety. */
export const leadingMutants: readonly LogMutant[] = [
  {
    name: 'waits-for-all',
    breaks: 'A new leader waits for the promises of all acceptors.',
    who: 'Implementations that wait for as many responses as there are servers, so that one failed server blocks all others.',
    roles: (roles) => withLeader(roles, { '2a': waitsForAll }),
    smallest: { acceptors: 3, leaders: 1, slots: 1 },
  },
  {
    name: 'deposer-forgotten',
    breaks:
      'A deposed leader forgets the ballot that deposed it, and retries with the round that follows its own.',
    who: 'Proposers that increment their round by one: a proposer that is far behind is refused many times.',
    roles: (roles) => withLeader(roles, { preempted: forgetsRefusal }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, ballots: [1, 2], nacks: true },
  },
  {
    name: 'repetition-refused',
    breaks: 'An acceptor answers a repeated prepare request with a nack, which deposes its own leader.',
    who: 'Acceptors that only distinguish higher ballots from all others: a duplicated request then deposes its own sender.',
    roles: (roles) => withAcceptor(roles, { nack: refusesAgain }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, nacks: true },
  },
  {
    name: 'decision-ignored',
    breaks: 'A leader ignores decisions, so its window never advances.',
    who: 'Leaders that learn decisions only from the responses to their own requests, and miss a response.',
    roles: (roles) => withLeader(roles, { decided: () => undefined }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, learning: 'distinguished' },
  },
  {
    name: 'proposal-forgotten',
    breaks: 'A leader does not remember its proposals, so it cannot resend them.',
    who: 'Implementations that send once and rely on the connection, which may break.',
    roles: (roles) => withLeader(roles, { propose: forgetsProposal }),
    smallest: { acceptors: 1, leaders: 1, slots: 1 },
  },
  {
    name: 'window-exceeded',
    breaks: 'A leader proposes one slot beyond the end of its window.',
    who: 'An off-by-one error in the check of whether a slot is inside the window.',
    roles: (roles) => withLeader(roles, { propose: proposesBeyondWindow }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, window: 1, clients: 'w,w' },
  },
  {
    name: 'waits-ever-longer',
    breaks: "Each failed attempt to lead doubles a server's timeout, without a limit.",
    who: 'Exponential back-off without a cap: after a long partition, electing a leader takes as long as the partition lasted.',
    roles: (roles) => withLeader(roles, { '1a': countsAttemptsWithoutLimit }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'read-waits-for-next-slot',
    breaks: 'A read waits until the slot after the last proposal is applied.',
    who: 'An off-by-one error between the last slot and the next slot: reads block until somebody writes.',
    roles: (roles) => withLeader(roles, { 'read-index': waitsForNext }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, clients: 'r' },
  },
  {
    name: 'read-before-change-is-decided',
    breaks: 'A leader accepts a read while its own reconfiguration is undecided.',
    who: 'Implementations whose reads ignore reconfiguration: the new acceptors may have chosen values that the old acceptors never see.',
    roles: (roles) => withLeader(roles, { read: readsDuringReconfiguration }),
    smallest: {
      acceptors: 1,
      leaders: 1,
      replicas: 1,
      slots: 1,
      window: 2,
      clients: 'r',
      reconfigure: 'a2',
      learning: 'distinguished',
    },
  },
  {
    name: 'one-report-at-a-time',
    breaks:
      'A new leader repeats only the proposal that was reported in the first slot, and leaves the other slots for later.',
    who: 'Implementations that recover the log entry by entry, with one round trip for each entry while clients wait.',
    roles: (roles) => withLeader(roles, { '2a': oneReportAtATime }),
    smallest: { acceptors: 1, leaders: 2, slots: 2 },
  },
  {
    name: 'silent-leader',
    breaks: 'A leader sends no heartbeats.',
    who: 'Leaders that are too busy to send heartbeats, or queue them behind other messages, and are deposed as a result.',
    roles: (roles) => withLeader(roles, { heartbeat: () => undefined }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'one-read-at-a-time',
    breaks: 'A leader that accepts a read forgets the pending reads of other clients.',
    who: 'Implementations with room for one pending read, whose other clients time out under load.',
    roles: (roles) => withLeader(roles, { read: forgetsOtherReads }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, clients: 'r,r' },
  },
  {
    name: 'learned-in-silence',
    breaks: 'A distinguished replica does not announce what it has learned.',
    who: 'Replicas that apply a command, and crash or forget before they inform the others.',
    roles: (roles) => withReplica(roles, { learn: learnsSilently }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, learning: 'distinguished' },
  },
  {
    name: 'truncation-overstated',
    breaks:
      'A replica tells the leaders and the acceptors that it has truncated one more slot than it has applied.',
    who: 'An off-by-one error between the last slot that is deleted and the first slot that is kept.',
    roles: (roles) => withReplica(roles, { truncate: overstatesTruncation }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, snapshots: true, learning: 'distinguished' },
  },
];
