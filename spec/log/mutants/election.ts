import { assuming, overwriting } from '../../mutant.ts';
import type { LogMessage } from '../message.ts';
import { logRoles } from '../multi-paxos.ts';
import { acceptRequests } from '../requests.ts';
import { snapshotOf } from '../snapshots.ts';
import type { LeaderRule, ReplicaRule, ReplicaState } from '../states.ts';
import { type LogMutant, withLeader, withReplica } from './mutant.ts';

const leads: LeaderRule = (context, state, event) =>
  state.phase === 'lead' ? undefined : logRoles.leader.rules['preempted']?.(context, state, event);

/** Follows any leader other than itself. */
const obeysAnyone: LeaderRule = (context, state, event) =>
  logRoles.leader.rules['follow']?.(context, { ...state, ballot: null, following: null }, event) && {
    state: { ...state, phase: 'idle', next: 1, promises: {}, reported: [], proposed: [], reads: {} },
    send: [],
  };

/** The same rule, but it keeps the proposals of the previous ballot. */
const keepingProposals = (name: string) =>
  overwriting(logRoles.leader.rules[name], (before, { proposed }) => {
    const kept = before.proposed.filter(({ slot }) => proposed.every((now) => now.slot !== slot));
    return { proposed: [...proposed, ...kept] };
  });

/** Resends all its undecided proposals in its current ballot. */
const resendsAll: LeaderRule = (context, state, event) =>
  event.type === 'resend' && state.phase === 'lead' && state.ballot
    ? { state, send: acceptRequests(context, state, state.ballot, state.proposed) }
    : undefined;

/** A reply to a catch-up request, computed from the requested slot. */
const supplying =
  (
    answer: (id: string, to: readonly string[], after: number, state: ReplicaState) => LogMessage[],
  ): ReplicaRule =>
  ({ id }, state, event) =>
    event.type === 'receive' && event.message.type === 'ask'
      ? { state, send: answer(id, [event.message.from], event.message.after, state) }
      : undefined;

const suppliesVotes = supplying((from, to, after, { decided, votes }) =>
  [...decided, ...votes.map(({ proposal: { slot, value } }) => ({ slot, value }))]
    .filter(({ slot }) => slot > after)
    .map((entry) => ({ type: 'decision', from, to, ...entry })),
);

const suppliesList = supplying((from, to, after, { decided }) =>
  decided
    .filter(({ slot }) => slot > after)
    .map(({ value }, at) => ({ type: 'decision', from, to, slot: after + 1 + at, value })),
);

const suppliesNewest = supplying((from, to, after, state) => {
  const last = Math.max(state.applied, ...state.decided.map(({ slot }) => slot));
  return last > after ? [snapshotOf(from, to, { ...state, applied: last })] : [];
});

/** Treats its last truncated slot as one that it still has. */
const suppliesAllButLast = assuming(logRoles.replica.rules['supply'], ({ truncated }) => ({
  truncated: Math.max(0, truncated - 1),
}));

const catchingUp = { leaders: 1, replicas: 2, catchUp: true };

/** Bugs in leader election, retransmission and catch-up. */
export const election: readonly LogMutant[] = [
  {
    name: 'deposed-leader-stays',
    breaks: 'A leader that learns of a higher ballot keeps leading, and keeps sending heartbeats.',
    who: 'Implementations in which whether to lead is decided by a lease or a lock, and what acceptors answer is only logged.',
    roles: (roles) => withLeader(roles, { preempted: leads }),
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
    who: 'Implementations whose heartbeats carry no ballot, or whose receivers do not compare it.',
    roles: (roles) => withLeader(roles, { follow: obeysAnyone }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, election: 'asynchronous' },
  },
  {
    name: 'resent-in-new-ballot',
    breaks:
      'A leader that has been deposed, and leads again, sends again what it had proposed, in its new ballot.',
    who: 'Implementations with a queue of requests to be sent until they are answered, which stamp them as they leave.',
    roles: (roles) =>
      withLeader(roles, {
        '1a': keepingProposals('1a'),
        '2a': keepingProposals('2a'),
        preempted: keepingProposals('preempted'),
        follow: keepingProposals('follow'),
        resend: resendsAll,
      }),
    smallest: { acceptors: 1, leaders: 2, slots: 1, ballots: [2, 1], election: 'asynchronous' },
  },
  {
    name: 'catch-up-with-votes',
    breaks: 'A replica answers a catch-up request also with values for which it has only a single vote.',
    who: 'Implementations in which an entry is in the log from when it is accepted, and whether it is chosen is a number kept elsewhere.',
    roles: (roles) => withReplica(roles, { supply: suppliesVotes }),
    smallest: { ...catchingUp, acceptors: 2, slots: 1 },
  },
  {
    name: 'catch-up-without-slots',
    breaks:
      'A replica that is asked for what is chosen sends a list of what it knows, which is taken to have no holes.',
    who: 'Implementations that send a part of an array; in quiet times it has no holes.',
    roles: (roles) => withReplica(roles, { supply: suppliesList }),
    smallest: { ...catchingUp, acceptors: 1 },
  },
  {
    name: 'snapshot-numbered-by-what-is-known',
    breaks:
      'A replica sends what it has applied with the number of the last slot that it knows, so that those between are skipped.',
    who: 'Implementations that keep the last slot known and the last one applied in variables of like names.',
    roles: (roles) => withReplica(roles, { supply: suppliesNewest }),
    smallest: { ...catchingUp, acceptors: 1, snapshots: true },
  },
  {
    name: 'last-truncated-slot-not-supplied',
    breaks:
      'A replica that is asked by one that lacks only the last slot that it has truncated sends nothing of it.',
    who: 'Implementations that compare the slot after which somebody asks as if it were the first that is asked for.',
    roles: (roles) => withReplica(roles, { supply: suppliesAllButLast }),
    smallest: { ...catchingUp, acceptors: 1, slots: 1, snapshots: true },
  },
];
