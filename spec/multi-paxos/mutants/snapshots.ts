import {
  withAssumedState,
  withMisreadMessage,
  withStateOverride,
  withVolatileField,
} from '../../shared/mutant.ts';
import type { LeaderRule, ReplicaRule } from '../full/states.ts';
import { logRoles } from '../model/multi-paxos.ts';
import { type LogMutant, withAcceptor, withLeader, withReplica } from './mutant.ts';

const { acceptor, leader, replica } = logRoles;

/** Reports "nothing accepted" for truncated slots. */
const silent1b = withAssumedState(acceptor.rules['1b'], () => ({ truncated: 0 }));

/** Accepts proposals in truncated slots too. */
const acceptsAnywhere = withAssumedState(acceptor.rules['2b'], () => ({ truncated: 0 }));

/** Forgets the promise when it truncates the log. */
const forgetsEverything = withStateOverride(acceptor.rules['forget'], () => ({ promised: null }));

/** Runs phase 2a as if no acceptor had reported a truncation. */
const fillsTruncated: LeaderRule = (context, state, event) => {
  const promises = Object.fromEntries(
    Object.entries(state.promises).map(([id, report]) => [id, { ...report, truncated: 0 }]),
  );
  const phase2a = withMisreadMessage(leader.rules['2a'], 'promise', () => ({ truncated: 0 }));
  return phase2a(context, { ...state, promises }, event);
};

/** Truncates up to the last decided slot, even if an earlier slot is undecided. */
const truncatesWhatItKnows: ReplicaRule = (context, state, event) => {
  const last = Math.max(state.applied, ...state.decided.map(({ slot }) => slot));
  return replica.rules['truncate']?.(context, last === 0 ? state : { ...state, applied: last }, event);
};

/** Records one more slot as truncated than the replica has applied. */
const truncatesOneMore = withStateOverride(replica.rules['truncate'], (_, { truncated }) => ({
  truncated: truncated + 1,
}));

/** Installs a snapshot, but drops the client sessions in it. */
const installsWithoutSessions = withMisreadMessage(replica.rules['install'], 'snapshot', () => ({
  sessions: {},
}));

/**
 * Installs a snapshot even if the replica has applied more. Slots that it has truncated since then are lost.
 */
const installsOlder: ReplicaRule = (context, state, event) =>
  replica.rules['install']?.(context, { ...state, applied: 0 }, event);

/**
 * Bounds in which one acceptor's vote chooses a value, and phase 1 needs both acceptors. So a new leader
 * always hears from the acceptor that has truncated its log.
 */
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
export const snapshotMutants: readonly LogMutant[] = [
  {
    name: 'truncation-not-reported',
    breaks: 'An acceptor reports "nothing accepted" for the slots that it has truncated.',
    who: 'Implementations that delete old instances, and treat a deleted instance like an instance that never existed.',
    roles: (roles) => withAcceptor(roles, { '1b': silent1b }),
    smallest: oneDecides,
  },
  {
    name: 'truncation-ignored',
    breaks: 'A new leader proposes other values in slots that an acceptor has reported as truncated.',
    who: 'Leaders that read only the proposals in a promise.',
    roles: (roles) => withLeader(roles, { '2a': fillsTruncated }),
    smallest: oneDecides,
  },
  {
    name: 'accepts-truncated',
    breaks: 'An acceptor accepts again in slots that it has truncated.',
    who: 'Implementations that check for truncation when they promise, but not when they accept.',
    harmless:
      'As long as promises report the truncation, only a leader whose ballot is below the chosen one can propose another value in a truncated slot, and a quorum has promised to refuse that ballot. The omitted check is a second line of defence; without it, deleted entries can reappear.',
    roles: (roles) => withAcceptor(roles, { '2b': acceptsAnywhere }),
    smallest: oneDecides,
  },
  {
    name: 'truncated-as-new',
    breaks:
      'An acceptor keeps no record of its truncation: it does not report the truncation, and it accepts proposals in truncated slots.',
    who: 'Implementations that delete old instances without recording the deletion.',
    roles: (roles) => withAcceptor(roles, { '1b': silent1b, '2b': acceptsAnywhere }),
    smallest: oneAcceptor,
  },
  {
    name: 'truncation-not-durable',
    breaks: 'An acceptor that restarts has forgotten that it has truncated its log.',
    who: 'Implementations that delete a log file, and keep the new start of the log only in memory.',
    roles: (roles) => withVolatileField(roles, 'acceptor', 'truncated'),
    smallest: { ...oneAcceptor, crashes: 1 },
  },
  {
    name: 'promise-truncated',
    breaks: 'An acceptor forgets its promise when it truncates its log.',
    who: 'Implementations that store promises as ordinary entries of the log.',
    roles: (roles) => withAcceptor(roles, { forget: forgetsEverything }),
    smallest: { ...oneAcceptor, slots: 2 },
  },
  {
    name: 'truncated-unapplied',
    breaks: 'A replica truncates up to its last decided slot, although it has not applied all earlier slots.',
    who: 'Implementations that confuse the last decided slot with the last applied slot.',
    roles: (roles) => withReplica(roles, { truncate: truncatesWhatItKnows }),
    smallest: { acceptors: 1, leaders: 1, replicas: 1, slots: 3, snapshots: true },
  },
  {
    name: 'truncated-one-too-many',
    breaks:
      'A replica marks the slot after its last applied slot as truncated, and so never learns the decision in that slot.',
    who: 'Implementations in which both the first slot that is kept and the last slot that is deleted are called the truncation point.',
    roles: (roles) => withReplica(roles, { truncate: truncatesOneMore }),
    smallest: { acceptors: 1, leaders: 1, replicas: 2, slots: 2, snapshots: true, catchUp: true },
  },
  {
    name: 'snapshot-without-sessions',
    breaks: 'A snapshot contains the state of the state machine, but not the client sessions.',
    who: "Implementations whose snapshot contains only what the application's state machine returns.",
    roles: (roles) => withReplica(roles, { install: installsWithoutSessions }),
    smallest: { acceptors: 1, leaders: 1, replicas: 2, slots: 2, commands: 1, snapshots: true },
  },
  {
    name: 'older-snapshot-installed',
    breaks:
      'A replica installs a snapshot that is older than its own state. Slots that it has truncated since then may be lost for good.',
    who: 'Implementations that install every snapshot that arrives, including one that the network has delayed.',
    roles: (roles) => withReplica(roles, { install: installsOlder }),
    smallest: {
      acceptors: 1,
      leaders: 1,
      replicas: 2,
      slots: 2,
      snapshots: true,
      clients: 'w',
      catchUp: true,
      recovery: true,
    },
  },
];
