import { compareBallots } from '../../ballot.ts';
import { assuming, overwriting, rewriting } from '../../mutant.ts';
import { logRoles } from '../multi-paxos.ts';
import type { LeaderContext, LeaderRule, LogAcceptorRule, ReplicaRule } from '../states.ts';
import { type LogMutant, withAcceptor, withLeader, withReplica } from './mutant.ts';

const rule = (name: string) => logRoles.leader.rules[name] as LeaderRule;

/** Leads when all acceptors have promised, and not before. */
const waitsForAll: LeaderRule = (context, state, event) =>
  rule('2a')(context, { ...state, phase: 'prepare' }, event) &&
  Object.keys(state.promises).length === context.acceptors.length - 1
    ? rule('2a')(context, state, event)
    : undefined;

/** Steps down, and forgets why. */
const forgetsRefusal = overwriting(rule('preempted'), () => ({ seenRound: 0 }));

/** Proposes, and keeps no record of it. */
const forgetsProposal = overwriting(rule('propose'), ({ proposed }) => ({ proposed }));

const proposesBeyond: LeaderRule = (context: LeaderContext, state, event) =>
  rule('propose')({ ...context, window: context.window + 1 }, state, event);

/** Counts a failed attempt even where the longest wait is the shortest. */
const countsOn = overwriting(rule('1a'), ({ attempts }) => ({ attempts: attempts + 1 }));

/** Makes a read wait for the first slot without a proposal. */
const waitsForNext = rewriting(rule('read-index'), (message) =>
  message.type === 'read-index' ? { ...message, index: message.index + 1 } : message,
);

/** Accepts a read whatever it has proposed. */
const readsAnyway = assuming(rule('read'), () => ({ proposed: [], reported: [] }));

/** Proposes again what was reported in its first slot, and waits for that to be decided. */
const oneReportAtATime: LeaderRule = (context, state, event) =>
  rule('2a')({ ...context, window: 1 }, state, event);

/** Keeps only one pending read. */
const forgetsOthers: LeaderRule = (context, state, event) =>
  rule('read')(context, { ...state, reads: {} }, event);

/** Refuses what it has promised already, as if somebody else had asked. */
const refusesAgain: LogAcceptorRule = ({ id }, state, { message }) => {
  const { promised } = state;
  if (message.type !== 'prepare' || promised === null || compareBallots(message.ballot, promised) > 0)
    return undefined;
  const { ballot } = message;
  return { state, send: [{ type: 'nack', from: id, to: [ballot.proposer], ballot, promised }] };
};

const silently: ReplicaRule = (context, state, event) =>
  logRoles.replica.rules['learn']?.({ ...context, announcesTo: [] }, state, event);

/** Announces one truncated slot too many. */
const overstates = rewriting(logRoles.replica.rules['truncate'], (message) =>
  message.type === 'truncated' ? { ...message, last: message.last + 1 } : message,
);

/** Leaders that are safe, but make no progress. */
export const leading: readonly LogMutant[] = [
  {
    name: 'waits-for-all',
    breaks: 'A new leader waits for the promises of all acceptors.',
    who: 'Implementations that count answers against the number of servers: one that is down stops them all.',
    roles: (roles) => withLeader(roles, { '2a': waitsForAll }),
    smallest: { acceptors: 3, leaders: 1, slots: 1 },
  },
  {
    name: 'deposer-forgotten',
    breaks: 'A leader that is deposed does not remember by which ballot, and tries the next after its own.',
    who: 'Proposers that count their ballots up one by one: far behind, they are refused many times.',
    roles: (roles) => withLeader(roles, { preempted: forgetsRefusal }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, ballots: [1, 2], nacks: true },
  },
  {
    name: 'repetition-refused',
    breaks: 'An acceptor refuses a prepare request that it has answered already.',
    who: 'Acceptors that know two cases, higher and not higher: a request that arrives twice deposes its own sender.',
    roles: (roles) => withAcceptor(roles, { nack: refusesAgain }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, nacks: true },
  },
  {
    name: 'decision-ignored',
    breaks: 'A leader takes no notice of what is decided, and its window never moves.',
    who: 'Leaders that learn only from the answers to their own requests, and miss one.',
    roles: (roles) => withLeader(roles, { decided: () => undefined }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, learning: 'distinguished' },
  },
  {
    name: 'proposal-forgotten',
    breaks: 'A leader does not remember what it has proposed, so that it cannot ask for it again.',
    who: 'Implementations that send once and rely on the connection, which may break.',
    roles: (roles) => withLeader(roles, { propose: forgetsProposal }),
    smallest: { acceptors: 1, leaders: 1, slots: 1 },
  },
  {
    name: 'window-exceeded',
    breaks: 'A leader proposes in one slot more than its window has.',
    who: 'Off by one, in the comparison that decides whether a slot is free.',
    roles: (roles) => withLeader(roles, { propose: proposesBeyond }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, window: 1, clients: 'w,w' },
  },
  {
    name: 'waits-ever-longer',
    breaks: 'Each failed attempt doubles the time that a server waits, without a limit.',
    who: 'Exponential back-off without a cap: after a long partition it takes as long again until there is a leader.',
    roles: (roles) => withLeader(roles, { '1a': countsOn }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'read-waits-for-next-slot',
    breaks: 'A read waits until the slot after the last proposal is applied.',
    who: 'Off by one between the last slot and the next: where nobody writes, nobody can read.',
    roles: (roles) => withLeader(roles, { 'read-index': waitsForNext }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, clients: 'r' },
  },
  {
    name: 'read-before-change-is-decided',
    breaks:
      'A leader takes a read while it does not know whether the change of acceptors is decided that it has proposed.',
    who: 'Implementations in which a read knows nothing of reconfiguration: the new acceptors may have chosen values that the old ones never see.',
    roles: (roles) => withLeader(roles, { read: readsAnyway }),
    smallest: {
      ...{ acceptors: 1, leaders: 1, replicas: 1, slots: 1, window: 2 },
      ...{ clients: 'r', reconfigure: 'a2', learning: 'distinguished' },
    },
  },
  {
    name: 'one-report-at-a-time',
    breaks:
      'A new leader proposes again what was reported in the first slot, and leaves the other slots for later.',
    who: 'Implementations that recover the log entry by entry: a round trip for each, while clients wait.',
    roles: (roles) => withLeader(roles, { '2a': oneReportAtATime }),
    smallest: { acceptors: 1, leaders: 2, slots: 2 },
  },
  {
    name: 'silent-leader',
    breaks: 'A leader does not say that it leads.',
    who: 'Leaders that are too busy for heartbeats, or send them behind all else: they are deposed for it.',
    roles: (roles) => withLeader(roles, { heartbeat: () => undefined }),
    smallest: { acceptors: 1, leaders: 1, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'one-read-at-a-time',
    breaks: 'A leader that takes a read forgets those of other clients.',
    who: 'Implementations with room for one pending read, whose other clients time out under load.',
    roles: (roles) => withLeader(roles, { read: forgetsOthers }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, clients: 'r,r' },
  },
  {
    name: 'learned-in-silence',
    breaks: 'A distinguished replica does not announce what it has learned.',
    who: 'Replicas that apply a command, and crash or forget before they inform the others.',
    roles: (roles) => withReplica(roles, { learn: silently }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 1, learning: 'distinguished' },
  },
  {
    name: 'truncation-overstated',
    breaks: 'A replica reports one more truncated slot to leaders than it has applied.',
    who: 'Off by one between the last slot that is gone and the first that is left.',
    roles: (roles) => withReplica(roles, { truncate: overstates }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 2, snapshots: true, learning: 'distinguished' },
  },
];
