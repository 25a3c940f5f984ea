import { assuming, forgetting, misreading, overwriting } from '../../mutant.ts';
import { logRoles } from '../multi-paxos.ts';
import type { LeaderRule, ReplicaRule } from '../states.ts';
import { type LogMutant, withAcceptor, withLeader, withReplica } from './mutant.ts';

const { acceptor, leader, replica } = logRoles;

/** Reports "nothing accepted" for truncated slots. */
const silent1b = assuming(acceptor.rules['1b'], () => ({ truncated: 0 }));

const acceptsAnywhere = assuming(acceptor.rules['2b'], () => ({ truncated: 0 }));

const forgetsEverything = overwriting(acceptor.rules['forget'], () => ({ promised: null }));

/** Handles the reports as if nothing were truncated. */
const fillsTruncated: LeaderRule = (context, state, event) => {
  const promises = Object.fromEntries(
    Object.entries(state.promises).map(([id, report]) => [id, { ...report, truncated: 0 }]),
  );
  const phase2a = misreading(leader.rules['2a'], 'promise', () => ({ truncated: 0 }));
  return phase2a(context, { ...state, promises }, event);
};

/** Truncates at its last decided slot, ignoring gaps before it. */
const truncatesWhatItKnows: ReplicaRule = (context, state, event) => {
  const last = Math.max(state.applied, ...state.decided.map(({ slot }) => slot));
  return replica.rules['truncate']?.(context, last === 0 ? state : { ...state, applied: last }, event);
};

const truncatesOneMore = overwriting(replica.rules['truncate'], (_, { truncated }) => ({
  truncated: truncated + 1,
}));

const installsWithoutSessions = misreading(replica.rules['install'], 'snapshot', () => ({ sessions: {} }));

/** Installs an older snapshot, and cannot get back the slots that it has truncated since. */
const installsOlder: ReplicaRule = (context, state, event) =>
  replica.rules['install']?.(context, { ...state, applied: 0 }, event);

/** Every phase 1 quorum is all acceptors, so that one of them decides, and one that has forgotten is one that is asked. */
const oneDecides = {
  acceptors: 2,
  leaders: 2,
  replicas: 1,
  slots: 1,
  snapshots: true,
  quorums: { phase1: [['a1', 'a2']], phase2: [['a1'], ['a2']] },
};

const oneAcceptor = { ...oneDecides, acceptors: 1, quorums: { phase1: [['a1']], phase2: [['a1']] } };

/** Bugs in truncation and snapshots. */
export const snapshots: readonly LogMutant[] = [
  {
    name: 'truncation-not-reported',
    breaks:
      'An acceptor that has truncated its log reports "nothing accepted" of the slots that it has forgotten.',
    who: 'Implementations that delete old instances, and answer of an instance that is not there as of one that never was.',
    roles: (roles) => withAcceptor(roles, { '1b': silent1b }),
    smallest: oneDecides,
  },
  {
    name: 'truncation-ignored',
    breaks: 'A new leader fills slots with no-ops that an acceptor has reported as truncated.',
    who: 'Leaders that look only at the proposals reported.',
    roles: (roles) => withLeader(roles, { '2a': fillsTruncated }),
    smallest: oneDecides,
  },
  {
    name: 'accepts-truncated',
    breaks: 'An acceptor accepts again in slots that it has truncated.',
    who: 'Implementations that know the truncation when they promise, and not when they accept.',
    harmless:
      'While promises report the truncation no leader proposes anything else there than what is chosen. It is the second line of defence, and brings back what was to be forgotten.',
    roles: (roles) => withAcceptor(roles, { '2b': acceptsAnywhere }),
    smallest: oneDecides,
  },
  {
    name: 'truncated-as-new',
    breaks:
      'An acceptor keeps no record of its truncation: it neither reports it nor refuses to accept there.',
    who: 'Implementations that delete old instances, and no more.',
    roles: (roles) => withAcceptor(roles, { '1b': silent1b, '2b': acceptsAnywhere }),
    smallest: oneAcceptor,
  },
  {
    name: 'truncation-not-durable',
    breaks: 'An acceptor that restarts has forgotten that it has truncated its log.',
    who: 'Implementations that delete a file of the log, and keep where it began in memory.',
    roles: (roles) => forgetting(roles, 'acceptor', 'truncated'),
    smallest: { ...oneAcceptor, crashes: 1 },
  },
  {
    name: 'promise-truncated',
    breaks: 'An acceptor that truncates its log forgets its promise with it.',
    who: 'Implementations that keep promises in the log, as entries among others.',
    roles: (roles) => withAcceptor(roles, { forget: forgetsEverything }),
    smallest: { ...oneAcceptor, slots: 2 },
  },
  {
    name: 'truncated-unapplied',
    breaks: 'A replica truncates up to the last slot that it knows, though it has not applied all before it.',
    who: 'Implementations that truncate at what is decided, and take that for what is applied.',
    roles: (roles) => withReplica(roles, { truncate: truncatesWhatItKnows }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, snapshots: true },
  },
  {
    name: 'truncated-one-too-many',
    breaks:
      'A replica notes that it has truncated the slot after the last that it has applied, and so never learns it.',
    who: 'Implementations in which the first slot that is kept and the last one that is not are both called the truncation point.',
    roles: (roles) => withReplica(roles, { truncate: truncatesOneMore }),
    smallest: { acceptors: 1, leaders: 1, replicas: 2, slots: 2, snapshots: true, catchUp: true },
  },
  {
    name: 'snapshot-without-sessions',
    breaks: "A snapshot has the user's state and not the sessions.",
    who: "Implementations whose snapshot is what the user's machine gives them.",
    roles: (roles) => withReplica(roles, { install: installsWithoutSessions }),
    smallest: { acceptors: 1, leaders: 1, replicas: 2, slots: 2, commands: 1, snapshots: true },
  },
  {
    name: 'older-snapshot-installed',
    breaks: 'A replica installs a snapshot that is older than what it has applied.',
    who: 'Implementations that install whatever snapshot arrives; over networks that delay, an old one may.',
    harmless:
      'The sessions go back with the state, so that nothing takes effect twice, and a read says how much has to be applied: it is like a replica that is slow. It breaks the lemma only-grow, and what was truncated has to come again.',
    roles: (roles) => withReplica(roles, { install: installsOlder }),
    smallest: { acceptors: 1, leaders: 1, replicas: 2, slots: 2, snapshots: true, clients: 'w,wr' },
  },
];
