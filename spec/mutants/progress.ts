import type { LearnerRule } from '../learner.ts';
import { overwriting } from '../mutant.ts';
import { paxosRoles } from '../single-decree.ts';
import { type Mutant, withLearner, withProposer } from './mutant.ts';

/** Abandons its ballot, and forgets which one was promised. */
const forgetsRefusal = overwriting(paxosRoles.proposer.rules['preempted'], () => ({ seenRound: 0 }));

/** Ignores the announcement, and continues to wait for votes. */
const ignoresAnnouncement: LearnerRule = (_context, state, { message }) =>
  message.type === 'decision' ? { state, send: [] } : undefined;

/** Safe mutants in which a process retries or waits needlessly. */
export const progress: readonly Mutant[] = [
  {
    name: 'refusal-forgotten',
    breaks: 'A proposer that is refused does not remember by which ballot, and tries the next after its own.',
    who: 'Proposers that count their ballots up one by one: far behind, they are refused many times.',
    harmless:
      'A ballot may fail: it costs a round trip, and the next one is higher. Which values are chosen does not depend on it.',
    roles: (roles) => withProposer(roles, { preempted: forgetsRefusal }),
    smallest: { acceptors: 1, proposers: 2, ballots: [1, 2], nacks: true },
  },
  {
    name: 'announcement-ignored',
    breaks: 'A learner that receives a decision does not learn it.',
    who: 'Learners that trust nothing but votes, where only a distinguished learner receives these.',
    harmless:
      'What is not learned is not learned wrongly. This learner waits forever, and so does whoever waits for it.',
    roles: (roles) => withLearner(roles, { 'learn-decision': ignoresAnnouncement }),
    smallest: { acceptors: 1, proposers: 1, learners: 2, ballots: 1, learning: 'distinguished' },
  },
];
