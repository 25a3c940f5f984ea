import type { CoverageGoal } from '../../model-check/index.ts';
import { compareBallots } from '../ballot.ts';
import type { Message } from '../message.ts';
import { notApplicableUnless, predicate } from '../shared/clause.ts';
import type { Topology } from './configuration.ts';
import { type PaxosFacts, type RoleState, sent } from './facts.ts';
import type { PaxosEvent } from './properties.ts';

export type PaxosCoverageGoal = CoverageGoal<RoleState, Message, PaxosEvent>;

/**
 * Returns the coverage goals of single-decree Paxos: the states and steps that some run must reach, so that a
 * verdict of "holds" is not vacuous. A goal is marked as not applicable if the configuration is too small for
 * it.
 */
export function createPaxosCoverageGoals(topology: Topology, facts: PaxosFacts): PaxosCoverageGoal[] {
  const { proposers, learners, crashes } = topology;
  const valueCount = new Set(Object.values(topology.values)).size;
  return [
    {
      name: 'chosen',
      statement: 'a value is chosen',
      state: predicate([facts.chosen], (chosen) => chosen.length > 0),
    },
    {
      name: 'learned',
      statement: 'a learner has learned a value',
      notApplicable: notApplicableUnless(learners.length >= 1, 'at least 1 learner'),
      state: predicate([facts.learned], (learned) => learned.some(({ value }) => value !== null)),
    },
    {
      name: 'adopted',
      statement: "a proposer adopts another's value",
      notApplicable: notApplicableUnless(
        proposers.length >= 2 && valueCount >= 2,
        'at least 2 proposers with different values',
      ),
      step: ({ actor, after }) => sent(after, 'accept').some(({ value }) => value !== topology.values[actor]),
    },
    {
      name: 'preempted',
      statement: 'a proposal is refused by an acceptor that has promised a higher ballot',
      notApplicable: notApplicableUnless(topology.ballots.length >= 2, 'at least 2 ballots in all'),
      step: ({ role, event, before, after }) => {
        if (role !== 'acceptor' || event.type !== 'receive' || event.message.type !== 'accept') return false;
        const { ballot } = event.message;
        const hasPromisedHigher = sent(before, 'promise').some(
          (promise) => compareBallots(promise.ballot, ballot) > 0,
        );
        return (
          hasPromisedHigher &&
          sent(after, 'accepted').every((vote) => compareBallots(vote.ballot, ballot) !== 0)
        );
      },
    },
    {
      name: 'two-pass-phase-1',
      statement: 'two proposers have both passed phase 1',
      notApplicable: notApplicableUnless(proposers.length >= 2, 'at least 2 proposers'),
      state: predicate(
        [facts.issued],
        (issued) => new Set(issued.map(({ ballot }) => ballot.proposer)).size >= 2,
      ),
    },
    {
      name: 'chosen-twice',
      statement: 'two ballots choose, and choose the same value',
      notApplicable: notApplicableUnless(topology.ballots.length >= 2, 'at least 2 ballots in all'),
      state: predicate([facts.chosen], (chosen) =>
        chosen.some(({ value }, index) => index > 0 && value === chosen[0]?.value),
      ),
    },
    {
      name: 'acceptor-came-back',
      statement: 'an acceptor crashes after promising, and comes back',
      notApplicable: notApplicableUnless(crashes >= 1, 'at least 1 crash'),
      step: ({ role, event, before }) =>
        role === 'acceptor' && event.type === 'crash' && sent(before, 'promise').length > 0,
    },
    {
      name: 'learned-by-one',
      statement: 'one learner has learned what is chosen, and another not yet',
      notApplicable: notApplicableUnless(learners.length >= 2, 'at least 2 learners'),
      state: predicate([facts.learned, facts.chosen], (learned, chosen) => {
        const informed = learned.filter(({ value }) => chosen.some((proposal) => proposal.value === value));
        return informed.length > 0 && learned.some(({ value }) => value === null);
      }),
    },
  ];
}
