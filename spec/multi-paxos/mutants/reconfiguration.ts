import { includesQuorum } from '../../quorum.ts';
import type { Rule } from '../../role.ts';
import { mapRules } from '../../shared/mutant.ts';
import { phase1Members } from '../full/requests.ts';
import { install } from '../full/snapshots.ts';
import { type LeaderRule, LeaderState, type ReplicaRule } from '../full/states.ts';
import { journal } from '../model/journal.ts';
import { type LogRoles, logRoles } from '../model/multi-paxos.ts';
import { type HasEnoughPromises, type LogMutant, withLeader, withPhase2a, withReplica } from './mutant.ts';

/** Returns roles whose leaders and replicas put a reconfiguration into force in the very next slot. */
function withImmediateChanges(roles: LogRoles): LogRoles {
  const withoutDelay =
    <C, S, E, M>(rule: Rule<C, S, E, M>): Rule<C, S, E, M> =>
    (context, state, event) =>
      rule({ ...context, changesAfter: 1 }, state, event);
  const { leader, replica } = roles;
  return withReplica(
    withLeader(roles, mapRules(leader.rules, withoutDelay)),
    mapRules(replica.rules, withoutDelay),
  );
}

/**
 * Ends phase 1 once a quorum of the newest acceptors in the window has promised, ignoring the older
 * acceptors.
 */
const hasNewestQuorum: HasEnoughPromises = (promised, context, state) =>
  includesQuorum(phase1Members(context, state, state.next).at(-1)?.quorums.phase1 ?? [], promised);

/** Keeps proposing in the slots of new acceptors, with only the promises of the old acceptors. */
const leadsWithOldPromises: LeaderRule = (context, state, event) => {
  const covered = state.changes.at(-1)?.slot ?? 0;
  return logRoles.leader.rules['propose']?.(context, { ...state, covered }, event);
};

/**
 * Ends phase 1 once there are as many promises as a quorum of each set of acceptors needs, whoever sent them.
 */
const hasEnoughPromisesFromAnyone: HasEnoughPromises = (promised, context, state) =>
  phase1Members(context, state, state.next).every(({ quorums }) =>
    quorums.phase1.some(({ length }) => length <= promised.length),
  );

/** Counts votes against the initial acceptors in a slot whose acceptors the replica cannot know yet. */
const countsTooEarly: ReplicaRule = (context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'accepted') return undefined;
  const isKnown = event.message.slot <= state.applied + (context.changesAfter ?? 0);
  const believed = isKnown ? context : { ...context, changesAfter: undefined };
  return logRoles.replica.rules['learn']?.(believed, state, event);
};

/** The durable part of a leader's state, without the decided reconfigurations. */
const DurableWithoutChanges = LeaderState.pick({ ballot: true, chosenUpTo: true });

/** Bounds in which every replica receives the votes, as the nodes of the store do. */
const allReplicasCountVotes = {
  acceptors: 1,
  leaders: 1,
  replicas: 2,
  slots: 2,
  window: 1,
  commands: 1,
  ballots: 2,
} as const;

/** Bounds in which one replica counts the votes, and announces the decisions to two leaders. */
const oneDistinguishedReplica = {
  acceptors: 1,
  leaders: 2,
  replicas: 1,
  slots: 3,
  window: 2,
  commands: 1,
  learning: 'distinguished',
} as const;

/** Bugs in reconfiguration. */
export const reconfigurationMutants: readonly LogMutant[] = [
  {
    name: 'change-at-once',
    breaks:
      'A reconfiguration takes effect in the next slot, although leaders may propose in that slot before they learn of the reconfiguration.',
    who: 'Implementations that pipeline commands, and apply a membership change like any other command.',
    roles: withImmediateChanges,
    smallest: { ...oneDistinguishedReplica, slots: 2, reconfigure: 'a2' },
  },
  {
    name: 'change-at-once-of-one',
    breaks:
      'A single reconfiguration, which adds one acceptor to a cluster with majority quorums, takes effect in the next slot.',
    who: 'Implementations that add and remove one member at a time, such as those of Raft.',
    harmless:
      'If only one acceptor is added or removed, every majority of the old acceptors intersects every majority of the new acceptors. So a new leader that knows of the change learns what was chosen under leaders that did not. This is unsafe with flexible quorums, for a change that replaces an acceptor, and for several changes within one window, whose first and last majorities need not overlap.',
    roles: withImmediateChanges,
    smallest: { ...oneDistinguishedReplica, slots: 2, reconfigure: 'a1,a2' },
  },
  {
    name: 'asks-newest-acceptors-only',
    breaks:
      'A new leader waits only for the promises of the newest acceptors in its window, and then proposes in the whole window.',
    who: 'Implementations that replace the member list as soon as they learn of a change, while slots of the old members are still open.',
    roles: (roles) => withPhase2a(roles, { hasEnoughPromises: hasNewestQuorum }),
    smallest: { ...oneDistinguishedReplica, reconfigure: 'a2' },
  },
  {
    name: 'leads-without-promises-of-new-acceptors',
    breaks: 'A leader keeps proposing in the slots of new acceptors, without having their promises.',
    who: 'Implementations in which a leader runs phase 1 only once, when it is elected.',
    roles: (roles) => withLeader(roles, { propose: leadsWithOldPromises }),
    smallest: { ...oneDistinguishedReplica, reconfigure: 'a2' },
  },
  {
    name: 'removed-member-counted',
    breaks:
      'A new leader counts promises without checking their senders, so old and new acceptors can stand in for each other.',
    who: 'Implementations that keep only the number of members and a counter for each ballot.',
    roles: (roles) => withPhase2a(roles, { hasEnoughPromises: hasEnoughPromisesFromAnyone }),
    smallest: { ...oneDistinguishedReplica, reconfigure: 'a2' },
  },
  {
    name: 'removed-member-deposes',
    breaks: 'A leader steps down when it receives a nack from an acceptor that was removed.',
    who: 'The authors of Raft had to add a rule against servers that start elections because they do not know that they were removed.',
    roles: (roles) =>
      withLeader(roles, {
        preempted: (context, state, event) =>
          logRoles.leader.rules['preempted']?.({ ...context, changesAfter: undefined }, state, event),
      }),
    smallest: { ...oneDistinguishedReplica, slots: 2, nacks: true, reconfigure: 'a2' },
  },
  {
    name: 'votes-counted-too-early',
    breaks:
      'A replica counts the votes in a slot against the initial acceptors, although an earlier slot may have changed the acceptors.',
    who: 'Implementations that keep the members in a global variable, and count votes as they arrive.',
    roles: (roles) => withReplica(roles, { learn: countsTooEarly }),
    smallest: { ...allReplicasCountVotes, reconfigure: 'a1,a2' },
  },
  {
    name: 'votes-left-uncounted',
    breaks:
      'A replica that learns the acceptors of a slot from a snapshot does not count the votes that it has already received for that slot.',
    who: 'Implementations that check for a quorum only when a vote arrives.',
    roles: (roles) => withReplica(roles, { install: install(journal) }),
    smallest: { ...allReplicasCountVotes, reconfigure: 'a1,a2', snapshots: true },
  },
  {
    name: 'change-forgotten-in-a-crash',
    breaks:
      'A leader that restarts remembers how far the log is decided, but forgets the reconfigurations in that part of the log.',
    who: 'Implementations that save one of two fields that belong together.',
    roles: (roles) => ({ ...roles, leader: { ...roles.leader, durable: DurableWithoutChanges } }),
    smallest: {
      ...oneDistinguishedReplica,
      slots: 2,
      window: 1,
      reconfigure: 'a2',
      ballots: [2, 1],
      crashes: 1,
    },
  },
];
