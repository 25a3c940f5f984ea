import { withMisreadMessage } from '../../shared/mutant.ts';
import { differByOne, hasCommittedInTerm, isChanging, resign } from '../extensions/membership.ts';
import { proposed } from '../replication.ts';
import { membersOf, type ServerRule } from '../states.ts';
import { type RaftMutant, withRules } from './mutant.ts';

/** Returns the rule `change` without one of its three safety conditions. */
const changeWithout =
  (dropped: 'oneServer' | 'noOverlap' | 'ownTerm'): ServerRule =>
  (context, state, event) => {
    if (event.type !== 'change' || state.role !== 'leader') return undefined;
    const conditions = {
      oneServer: differByOne(membersOf(context, state.log), event.members),
      noOverlap: !isChanging(state),
      ownTerm: hasCommittedInTerm(state),
      [dropped]: true,
    };
    if (Object.values(conditions).includes(false)) return undefined;
    return proposed(context, state, { command: 'change', members: event.members });
  };

/**
 * The requests that each server receives in a run that splits the cluster: s1 goes on leading with the
 * support of s4, while s3 elects s2.
 */
const splitCluster = {
  s1: ['append 2 with 2'],
  s2: ['request-vote 1', 'append 1 with 1'],
  s3: ['request-vote 2 from s2'],
  s4: ['append 1 with'],
};

/** Mistakes with membership changes. */
export const membershipMutants: readonly RaftMutant[] = [
  {
    name: 'two-servers-changed',
    breaks: 'A leader changes several servers with one entry: here it replaces one by another.',
    who: "Implementations that accept any new list of members; section 4.1 of Ongaro's dissertation warns of it.",
    server: withRules({ change: changeWithout('oneServer') }),
    smallest: { servers: 4, campaigns: [1, 1, 0, 0], entries: 2, memberships: 's1,s2,s3/s1,s2,s4' },
    large: [{ servers: 4, campaigns: [1, 1, 0, 0], entries: 2, memberships: 's1,s2,s3/s1,s2,s4' }],
    hears: splitCluster,
  },
  {
    name: 'changes-overlap',
    breaks: 'A leader starts a membership change before the previous one is committed.',
    who: 'Implementations that replace a server by appending its removal and an addition together.',
    server: withRules({ change: changeWithout('noOverlap') }),
    smallest: { servers: 4, campaigns: [1, 1, 0, 0], entries: 3, memberships: 's1,s2,s3/s1,s2/s1,s2,s4' },
    hears: splitCluster,
  },
  {
    name: 'change-before-commit',
    breaks: 'A leader starts a membership change before it has committed an entry of its own term.',
    who: "Ongaro's dissertation as published in 2014; the bug was announced in 2015.",
    source: 'https://github.com/ongardie/dissertation#updates-and-errata',
    server: withRules({ change: changeWithout('ownTerm') }),
    smallest: { servers: 4, campaigns: [2, 1, 0, 0], memberships: 's1,s2,s3,s4/s1,s2,s3/s1,s2,s4' },
    hears: {
      s1: ['request-vote 2'],
      s2: ['request-vote 1', 'append 3'],
      s3: ['request-vote 1', 'request-vote 2', 'request-vote 3'],
      s4: ['request-vote 2', 'append 2'],
    },
  },
  {
    name: 'refusal-counted-when-resigning',
    breaks: 'A leader that is not a member counts a refusal as an acknowledgement.',
    who: 'Code that tests for a removed leader before it tests for a refusal.',
    server: withRules({ resign: withMisreadMessage(resign, 'appended', () => ({ success: true })) }),
    smallest: { servers: 4, campaigns: [1, 1, 0, 0], entries: 2, memberships: 's2,s3,s4/s1,s2,s3,s4' },
    hears: {
      s2: ['request-vote 1', 'append 1 with 2'],
      s3: ['request-vote 1', 'append 1 with 1'],
      s4: ['request-vote 2 from s2', 'append 2 with 1'],
    },
  },
];
