import type { ActorId } from '../../ballot.ts';
import { plural } from '../../model/configuration.ts';
import type { Proposal } from '../../proposal.ts';
import { quorumSymmetries } from '../../shared/symmetry.ts';
import { createBallotsExhaustedPredicate } from '../model/ballots.ts';
import type { LogTopology, MultiPaxosConfiguration } from '../model/configuration.ts';
import { describeTurns } from '../model/coverage.ts';
import type { Decider, DeciderActor, DeciderFact } from '../model/decider.ts';
import { describeLogStep } from '../model/describe.ts';
import { type LogStep, logFactsOf } from '../model/facts.ts';
import { type LogRoles, logRoles, multiPaxos } from '../model/multi-paxos.ts';

/**
 * Creates a decider from the leaders and acceptors of `multiPaxos`. The replicas learn from the acceptors'
 * votes.
 */
export function multiPaxosDecider(
  configuration: MultiPaxosConfiguration,
  topology: LogTopology,
  roles: LogRoles = logRoles,
): Decider {
  const { acceptors, leaders, quorums } = topology;
  const { actors, rules = [], idleRules = {} } = multiPaxos(configuration, roles);
  const deciderIds = [...leaders, ...acceptors];
  return {
    covers: [`Multi-Paxos: ${plural(acceptors.length, 'acceptor')}; ${describeProposers(topology)}`],
    actors: actors.filter(({ name }) => deciderIds.includes(name)) as readonly unknown[] as DeciderActor[],
    quorums,
    decided: createChosenValuesFact(topology),
    exhausted: createBallotsExhaustedPredicate(topology),
    interchangeable: quorumSymmetries(acceptors, quorums),
    rules,
    idleRules,
    describe: (step) => describeLogStep(step as LogStep),
  };
}

/**
 * Describes how many ballots each proposer may start and which commands it proposes, for the `covers` of a
 * report.
 */
export function describeProposers(topology: LogTopology): string {
  const describeProposer = (id: ActorId) =>
    `${id} starts at most ${plural(topology.bounds[id] as number, 'ballot')}, to propose ${describeTurns(topology, id)}`;
  return topology.leaders.map(describeProposer).join('; ');
}

/**
 * Returns a function that gives, for a slot, the values for which a phase 2 quorum has voted in one ballot.
 */
export function createChosenValuesFact(topology: LogTopology): Decider['decided'] {
  const { chosen } = logFactsOf(topology);
  return (slot) => {
    const fact = chosen(slot) as DeciderFact<Proposal[]>;
    const combine = (views: readonly unknown[]) =>
      [...new Set(fact.combine(views).map(({ value }) => value))].sort();
    return { ...fact, combine };
  };
}
