import type { ActorId } from '../ballot.ts';
import { type LearnerRule, learns, votesWith } from '../learner.ts';
import type { Topology } from '../model/configuration.ts';
import { createPaxosFacts } from '../model/facts.ts';
import type { PaxosProperty } from '../model/properties.ts';
import type { Proposal } from '../proposal.ts';
import { includesQuorum, votesOfQuorum } from '../quorum.ts';
import { clause } from '../shared/clause.ts';
import { type Mutant, withLearner, withProposer } from './mutant.ts';

/** Learns a value once a quorum has voted for it, even if the votes were cast in different ballots. */
const learnAcrossBallots: LearnerRule = (context, state, event) => {
  const votes = votesWith(state, event);
  if (!votes || event.message.type !== 'accepted') return undefined;
  const { value } = event.message;
  const voters = votes.filter(({ proposal }) => proposal.value === value).map(({ acceptor }) => acceptor);
  return includesQuorum(context.quorums.phase2, voters) ? learns(context, value) : undefined;
};

/** Learns the value of the first vote received. */
const learnFromFirstVote: LearnerRule = (context, state, { message }) =>
  message.type === 'accepted' && state.learned === null ? learns(context, message.value) : undefined;

/**
 * Returns the lemma that at most one value has a quorum of votes across ballots. In a state that violates the
 * lemma, two learners that use `learnAcrossBallots` learn different values as soon as they receive those
 * votes.
 */
function learnersAgreeLemma(topology: Topology): PaxosProperty {
  const check = (acceptors: { acceptor: ActorId; votes: Proposal[] }[]) => {
    const learnable = votesOfQuorum(topology.quorums.phase2, acceptors, ({ value }) => value).map(
      ({ value }) => value,
    );
    return learnable.length > 1
      ? `${learnable.join(' and ')} each have the votes of a phase 2 quorum, cast in different ballots`
      : undefined;
  };
  return {
    name: 'learners-by-value-agree',
    kind: 'lemma',
    statement: 'No two values each have the votes of a phase 2 quorum, votes of different ballots added up.',
    clauses: [clause([createPaxosFacts(topology).votes], check)],
  };
}

/** Learners that learn a value that is not chosen. */
export const learningMutants: readonly Mutant[] = [
  {
    name: 'learner-counts-values',
    breaks: 'The learner adds up votes for a value that were cast in different ballots.',
    who: 'Learners that are told the accepted value without its ballot, or that ignore the ballot.',
    roles: (roles) => withLearner(roles, { learn: learnAcrossBallots }),
    smallest: { acceptors: 2, proposers: 1, learners: 1, ballots: 2 },
    also: [
      { acceptors: 3, proposers: 2, learners: 1, ballots: 1 },
      { acceptors: 3, proposers: 2, ballots: [1, 2] },
      { acceptors: 3, proposers: 2, ballots: [2, 1] },
      { acceptors: 3, proposers: 2, ballots: [2, 2] },
      { acceptors: 3, proposers: 3, ballots: 1 },
    ],
    statements: (topology) => [learnersAgreeLemma(topology)],
  },
  {
    name: 'learner-believes-one',
    breaks: 'The learner takes the first vote that it receives for the choice.',
    who: 'Clients that ask one server, or servers that apply a command when they have accepted it.',
    roles: (roles) => withLearner(roles, { learn: learnFromFirstVote }),
    smallest: { acceptors: 2, proposers: 1, learners: 1, ballots: 1 },
  },
  {
    name: 'announced-after-phase-1',
    breaks:
      'The proposer announces its value as chosen when it has the promises, together with its accept requests.',
    who: 'Implementations that reply to the client early to save a round trip, before anything has been accepted.',
    roles: (roles, { learners }) =>
      withProposer(roles, {
        '2a': (context, state, event) => {
          const effect = roles.proposer.rules['2a']?.(context, state, event);
          if (!effect || effect.state.value === null) return effect;
          const { value } = effect.state;
          return {
            ...effect,
            send: [...effect.send, { type: 'decision', from: context.id, to: learners, value }],
          };
        },
      }),
    smallest: { acceptors: 1, proposers: 1, learners: 1, ballots: 1 },
    also: [{ acceptors: 3, proposers: 1, learners: 1, ballots: 1 }],
  },
];
