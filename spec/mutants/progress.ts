import type { LearnerRule } from '../learner.ts';
import { paxosRoles } from '../model/system.ts';
import { withStateOverride } from '../shared/mutant.ts';
import { type Mutant, withLearner, withProposer } from './mutant.ts';

/** Abandons the refused ballot, but forgets the higher round that the nack reported. */
const forgetsRefusal = withStateOverride(paxosRoles.proposer.rules['preempted'], () => ({ seenRound: 0 }));

/** Ignores the announcement, and continues to wait for votes. */
const ignoresAnnouncement: LearnerRule = (_context, state, { message }) =>
  message.type === 'decision' ? { state, send: [] } : undefined;

/** Safe mutants in which a process retries or waits needlessly. */
export const progressMutants: readonly Mutant[] = [
  {
    name: 'refusal-forgotten',
    breaks: 'A proposer that is refused does not remember by which ballot, and tries the next after its own.',
    who: 'Proposers that increase their round by one at a time. A proposer that is far behind is refused many times.',
    harmless:
      'A failed ballot costs a round trip, and the next ballot is higher. Safety does not depend on how quickly a proposer catches up.',
    roles: (roles) => withProposer(roles, { preempted: forgetsRefusal }),
    smallest: { acceptors: 1, proposers: 2, ballots: [1, 2], nacks: true },
  },
  {
    name: 'announcement-ignored',
    breaks: 'A learner that receives a decision does not learn it.',
    who: 'Learners that trust only votes, in a system where only a distinguished learner receives votes.',
    harmless:
      'A learner that learns nothing cannot learn a wrong value. The cost is progress: this learner waits forever, and so does anyone who waits for it.',
    roles: (roles) => withLearner(roles, { 'learn-decision': ignoresAnnouncement }),
    smallest: { acceptors: 1, proposers: 1, learners: 2, ballots: 1, learning: 'distinguished' },
  },
];
