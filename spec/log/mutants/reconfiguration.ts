import { mapRules } from '../../mutant.ts';
import { includesQuorum } from '../../quorum.ts';
import type { Rule } from '../../role.ts';
import { journal } from '../journal.ts';
import { type LogRoles, logRoles } from '../multi-paxos.ts';
import { askedFrom } from '../requests.ts';
import { install } from '../snapshots.ts';
import { type LeaderRule, LeaderState, type ReplicaRule } from '../states.ts';
import { type LogMutant, type Suffice, withLeader, withPhase2a, withReplica } from './mutant.ts';

/** A change is in force in the next slot, for leaders and replicas alike. */
function atOnce(roles: LogRoles): LogRoles {
  const hasty =
    <C, S, E, M>(rule: Rule<C, S, E, M>): Rule<C, S, E, M> =>
    (context, state, event) =>
      rule({ ...context, changesAfter: 1 }, state, event);
  const { leader, replica } = roles;
  return withReplica(withLeader(roles, mapRules(leader.rules, hasty)), mapRules(replica.rules, hasty));
}

/** Leads when the acceptors of the last slots of its window have promised. */
const ofNewest: Suffice = (promised, context, state) =>
  includesQuorum(askedFrom(context, state, state.next).at(-1)?.quorums.phase1 ?? [], promised);

/** Continues to lead in all later slots with its old promises. */
const leadsOn: LeaderRule = (context, state, event) => {
  const covered = state.changes.at(-1)?.slot ?? 0;
  return logRoles.leader.rules['propose']?.(context, { ...state, covered }, event);
};

/** Leads when the number of promises is a majority of each set, regardless of their senders. */
const byNumber: Suffice = (promised, context, state) =>
  askedFrom(context, state, state.next).every(({ quorums }) =>
    quorums.phase1.some(({ length }) => length <= promised.length),
  );

/** Counts votes in a slot whose acceptors it does not know yet against the initial acceptors. */
const countsTooEarly: ReplicaRule = (context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'accepted') return undefined;
  const isKnown = event.message.slot <= state.applied + (context.changesAfter ?? 0);
  const believed = isKnown ? context : { ...context, changesAfter: undefined };
  return logRoles.replica.rules['learn']?.(believed, state, event);
};

const withoutChanges = LeaderState.pick({ ballot: true, chosenUpTo: true });

/** The topology of real nodes: every replica receives the votes. */
const asNodes = {
  acceptors: 1,
  leaders: 1,
  replicas: 2,
  slots: 2,
  window: 1,
  commands: 1,
  ballots: 2,
} as const;

const one = {
  acceptors: 1,
  leaders: 2,
  replicas: 1,
  slots: 3,
  window: 2,
  commands: 1,
  learning: 'distinguished',
} as const;

/** Bugs in reconfiguration. */
export const reconfiguration: readonly LogMutant[] = [
  {
    name: 'change-at-once',
    breaks:
      'A change of the acceptors is in force in the slot after its own, while leaders propose in that slot before they know of it.',
    who: 'Implementations that apply a change of members as they apply any command, and pipeline commands.',
    roles: atOnce,
    smallest: { ...one, slots: 2, reconfigure: 'a2' },
  },
  {
    name: 'change-at-once-of-one',
    breaks: 'A change of the acceptors is in force in the slot after its own, and adds one.',
    who: 'Implementations that add and remove one member at a time, such as those of Raft.',
    harmless:
      'If one acceptor is added or removed, any majority of the old ones meets any majority of the new ones: a new leader that knows of the change learns what was chosen by those who did not.',
    roles: atOnce,
    smallest: { ...one, slots: 2, reconfigure: 'a1,a2' },
  },
  {
    name: 'asks-newest-acceptors-only',
    breaks:
      'A new leader needs the promises of the acceptors of the last slots of its window only, and proposes in all of it.',
    who: 'Implementations that replace the list of members when they learn of the change, while slots of the old ones are open.',
    roles: (roles) => withPhase2a(roles, { suffice: ofNewest }),
    smallest: { ...one, reconfigure: 'a2' },
  },
  {
    name: 'leads-without-promises-of-new-acceptors',
    breaks: 'A leader continues in the slots of new acceptors, of which it has no promises.',
    who: 'Implementations in which phase 1 is what a leader does when it is elected, and never again.',
    roles: (roles) => withLeader(roles, { propose: leadsOn }),
    smallest: { ...one, reconfigure: 'a2' },
  },
  {
    name: 'removed-member-counted',
    breaks:
      'A new leader counts promises, and does not look who has promised: one who was removed stands for one who has come.',
    who: 'Implementations that keep the number of members, and a counter for each ballot.',
    roles: (roles) => withPhase2a(roles, { suffice: byNumber }),
    smallest: { ...one, reconfigure: 'a2' },
  },
  {
    name: 'removed-member-deposes',
    breaks: 'A leader steps down for the nack of one who was removed.',
    who: 'The authors of Raft had to add a rule for servers that were removed, do not know it, and begin elections.',
    roles: (roles) =>
      withLeader(roles, {
        preempted: (context, state, event) =>
          logRoles.leader.rules['preempted']?.({ ...context, changesAfter: undefined }, state, event),
      }),
    smallest: { ...one, slots: 2, nacks: true, reconfigure: 'a2' },
  },
  {
    name: 'votes-counted-too-early',
    breaks:
      'A replica counts the votes in a slot by the acceptors that it knows, though a slot before it may have changed them.',
    who: 'Implementations in which the members are a global variable, and votes are counted as they come.',
    roles: (roles) => withReplica(roles, { learn: countsTooEarly }),
    smallest: { ...asNodes, reconfigure: 'a1,a2' },
  },
  {
    name: 'votes-left-uncounted',
    breaks:
      'A replica that learns the acceptors of a slot from a snapshot does not count the votes that have waited for that.',
    who: 'Implementations that count votes when a vote comes, and at no other time.',
    roles: (roles) => withReplica(roles, { install: install(journal) }),
    smallest: { ...asNodes, reconfigure: 'a1,a2', snapshots: true },
  },
  {
    name: 'change-forgotten-in-a-crash',
    breaks:
      'A leader that restarts knows up to which slot all is chosen, and has forgotten that a change of the acceptors was there.',
    who: 'Implementations that save one of two fields that belong together.',
    roles: (roles) => ({ ...roles, leader: { ...roles.leader, durable: withoutChanges } }),
    smallest: { ...one, slots: 2, window: 1, reconfigure: 'a2', ballots: [2, 1], crashes: 1 },
  },
];
