import { withAssumedState, withStateOverride } from '../../shared/mutant.ts';
import { acceptRequests } from '../full/requests.ts';
import { snapshotOf } from '../full/snapshots.ts';
import type { LeaderRule, ReplicaRule, ReplicaState } from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import { logRoles } from '../model/multi-paxos.ts';
import { type LogMutant, withLeader, withReplica } from './mutant.ts';

/** Ignores nacks while leading, and so never steps down. */
const keepsLeading: LeaderRule = (context, state, event) =>
  state.phase === 'lead' ? undefined : logRoles.leader.rules['preempted']?.(context, state, event);

/** Follows the sender of any heartbeat other than its own, without comparing the ballots. */
const obeysAnyone: LeaderRule = (context, state, event) =>
  logRoles.leader.rules['follow']?.(context, { ...state, ballot: null, following: null }, event) && {
    state: { ...state, phase: 'idle', next: 1, promises: {}, reported: [], proposed: [], reads: {} },
    send: [],
  };

/** Returns a variant of the named leader rule that keeps the proposals of the previous ballot. */
const withOldProposalsKept = (name: string) =>
  withStateOverride(logRoles.leader.rules[name], (before, { proposed }) => {
    const kept = before.proposed.filter(({ slot }) => proposed.every((proposal) => proposal.slot !== slot));
    return { proposed: [...proposed, ...kept] };
  });

/** Resends all of the leader's undecided proposals, stamped with its current ballot. */
const resendsAll: LeaderRule = (context, state, event) =>
  event.type === 'resend' && state.phase === 'lead' && state.ballot
    ? { state, send: acceptRequests(context, state, state.ballot, state.proposed) }
    : undefined;

/**
 * Creates a rule that responds to a catch-up request with the messages that `respond` returns. `after` is the
 * last slot that the requesting replica has.
 */
const createSupplyRule =
  (
    respond: (id: string, to: readonly string[], after: number, state: ReplicaState) => LogMessage[],
  ): ReplicaRule =>
  ({ id }, state, event) =>
    event.type === 'receive' && event.message.type === 'ask'
      ? { state, send: respond(id, [event.message.from], event.message.after, state) }
      : undefined;

/** Sends a decision for every value that has a vote, whether or not the value is chosen. */
const suppliesVotes = createSupplyRule((from, to, after, { decided, votes }) =>
  [...decided, ...votes.map(({ proposal: { slot, value } }) => ({ slot, value }))]
    .filter(({ slot }) => slot > after)
    .map((entry) => ({ type: 'decision', from, to, ...entry })),
);

/** Numbers the decided values consecutively, which shifts every value that follows a hole. */
const suppliesList = createSupplyRule((from, to, after, { decided }) =>
  decided
    .filter(({ slot }) => slot > after)
    .map(({ value }, index) => ({ type: 'decision', from, to, slot: after + 1 + index, value })),
);

/** Labels the snapshot with the last decided slot instead of the last applied slot. */
const suppliesNewest = createSupplyRule((from, to, after, state) => {
  const last = Math.max(state.applied, ...state.decided.map(({ slot }) => slot));
  return last > after ? [snapshotOf(from, to, { ...state, applied: last })] : [];
});

/** Assumes that the last truncated slot is still in the log, and so sends no snapshot for that slot. */
const suppliesAllButLast = withAssumedState(logRoles.replica.rules['supply'], ({ truncated }) => ({
  truncated: Math.max(0, truncated - 1),
}));

/** Does nothing, as if the role did not have the rule. */
const noRule: ReplicaRule = () => undefined;

/** Asks the other replicas for decisions, but tells the leader nothing. */
const onlyAsks: ReplicaRule = (context, state, event) =>
  logRoles.replica.rules['ask']?.({ ...context, snapshots: false }, state, event);

const recoveryBounds = { acceptors: 1, leaders: 1, replicas: 1, slots: 1, recovery: true };
const catchUpBounds = { leaders: 1, replicas: 2, catchUp: true };

/** Bugs in leader election, retransmission and catch-up. */
export const electionMutants: readonly LogMutant[] = [
  {
    name: 'deposed-leader-stays',
    breaks: 'A leader that receives a nack keeps leading, and keeps sending heartbeats.',
    who: 'Implementations in which a lease or a lock determines the leader, and refusals by acceptors are only logged.',
    roles: (roles) => withLeader(roles, { preempted: keepsLeading }),
    smallest: {
      acceptors: 1,
      leaders: 2,
      slots: 1,
      ballots: [2, 1],
      crashes: 1,
      nacks: true,
      election: 'timely',
    },
  },
  {
    name: 'stale-heartbeat-obeyed',
    breaks: 'A server follows the sender of any heartbeat, even a deposed leader that has not noticed yet.',
    who: 'Implementations whose heartbeats carry no ballot, or whose receivers do not compare the ballot.',
    roles: (roles) => withLeader(roles, { follow: obeysAnyone }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'resent-in-new-ballot',
    breaks:
      'A leader that is deposed and then elected again resends its old proposals in its new ballot. It resends no prepare request.',
    who: 'Implementations that keep unacknowledged requests in a queue, and add the current ballot when they send them.',
    roles: (roles) =>
      withLeader(roles, {
        '1a': withOldProposalsKept('1a'),
        '2a': withOldProposalsKept('2a'),
        preempted: withOldProposalsKept('preempted'),
        follow: withOldProposalsKept('follow'),
        resend: resendsAll,
      }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, ballots: [2, 1], election: 'asynchronous' },
  },
  {
    name: 'decision-announced-once',
    breaks:
      'A replica ignores the votes in a decided slot, so a leader that has missed or forgotten the decision never moves its window.',
    who: 'Implementations that announce each decision only once. Their log stops after one restart of the leader.',
    roles: (roles) => withReplica(roles, { remind: noRule }),
    smallest: recoveryBounds,
  },
  {
    name: 'truncation-announced-once',
    breaks:
      'A replica does not repeat how far the log is decided, so a leader can wait forever for votes in a truncated slot.',
    who: 'Implementations that add snapshots to a log in which only votes lead to announcements.',
    roles: (roles) => withReplica(roles, { ask: onlyAsks }),
    smallest: { ...recoveryBounds, snapshots: true, nacks: true, election: 'asynchronous' },
  },
  {
    name: 'catch-up-with-votes',
    breaks:
      "A replica's response to a catch-up request includes values for which the replica has only a single vote.",
    who: 'Implementations that put an entry into the log when it is accepted, and track which entries are chosen in a separate index.',
    roles: (roles) => withReplica(roles, { supply: suppliesVotes }),
    smallest: { ...catchUpBounds, acceptors: 2, slots: 1 },
  },
  {
    name: 'catch-up-without-slots',
    breaks:
      'A replica responds to a catch-up request by numbering its decided values consecutively, as if its log had no holes.',
    who: 'Implementations that send a slice of an array, which has no holes as long as nothing fails.',
    roles: (roles) => withReplica(roles, { supply: suppliesList }),
    smallest: { ...catchUpBounds, acceptors: 1 },
  },
  {
    name: 'snapshot-numbered-by-what-is-known',
    breaks:
      'A replica labels its snapshot with the last decided slot instead of the last applied slot, so the recipient skips the slots in between.',
    who: 'Implementations that keep the last decided slot and the last applied slot in variables with similar names.',
    roles: (roles) => withReplica(roles, { supply: suppliesNewest }),
    smallest: { ...catchUpBounds, acceptors: 1, snapshots: true },
  },
  {
    name: 'last-truncated-slot-not-supplied',
    breaks: 'A replica sends no snapshot to a peer whose first missing slot is the last truncated slot.',
    who: 'Implementations that confuse the last slot that the peer has with the first slot that the peer needs.',
    roles: (roles) => withReplica(roles, { supply: suppliesAllButLast }),
    smallest: { ...catchUpBounds, acceptors: 1, slots: 1, snapshots: true },
  },
];
