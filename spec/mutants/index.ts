/** The gallery of mutants of single-decree Paxos, and the functions that build a system from a mutant. */
import type { System } from '../../model-check/index.ts';
import { showBallot } from '../ballot.ts';
import type { Message } from '../message.ts';
import { numberedNames, PaxosConfiguration, topologyOf } from '../model/configuration.ts';
import { type PaxosSystem, paxos, paxosRoles } from '../model/system.ts';
import { parse } from '../parse.ts';
import { asMutant, restrictDeliveries } from '../shared/mutant.ts';
import { ballotMutants } from './ballots.ts';
import { quorumCountingMutants } from './counting.ts';
import { learningMutants } from './learning.ts';
import { durabilityMutants } from './memory.ts';
import type { Bounds, Mutant } from './mutant.ts';
import { progressMutants } from './progress.ts';
import { literalPaperMutants } from './section-2-2.ts';
import { valueRuleMutants } from './value-rule.ts';

export type { Bounds, Mutant } from './mutant.ts';
export { compareSizes, listReducedSizes, listSmallerSizes, sizeOf, totalSize } from './order.ts';

/** The sections of the gallery, by the kind of bug. */
export const gallerySections: readonly { readonly title: string; readonly mutants: readonly Mutant[] }[] = [
  { title: 'Section 2.2 to the letter', mutants: literalPaperMutants },
  { title: 'What must survive a restart', mutants: durabilityMutants },
  { title: 'Which value to propose', mutants: valueRuleMutants },
  { title: 'What makes a quorum', mutants: quorumCountingMutants },
  { title: 'Ballots and their order', mutants: ballotMutants },
  { title: 'What is learned', mutants: learningMutants },
  { title: 'Mistakes that only delay a decision', mutants: progressMutants },
];

/** All mutants, in the order of the gallery. Each is Paxos with one known bug. */
export const mutants: readonly Mutant[] = gallerySections.flatMap((section) => section.mutants);

/** Returns the mutant with the given name, if there is one. */
export function findMutant(name: string): Mutant | undefined {
  return mutants.find((mutant) => mutant.name === name);
}

/**
 * Returns the configuration with the mutant's quorum system, or unchanged if the mutant does not define one.
 */
export function withMutantQuorums(configuration: PaxosConfiguration, mutant: Mutant): PaxosConfiguration {
  const quorums = mutant.quorums?.(numberedNames('a', configuration.acceptors));
  return quorums ? { ...configuration, quorums, allowDisjointQuorums: true } : configuration;
}

/**
 * Builds single-decree Paxos in a configuration, with the mutant's rules or quorums in place of the correct
 * ones.
 */
export function mutated(configuration: Bounds, mutant: Mutant): PaxosSystem {
  const given = parse(PaxosConfiguration, configuration);
  const bounds = withMutantQuorums(given, mutant);
  const topology = topologyOf(bounds);
  const system = paxos(bounds, mutant.roles?.(paxosRoles, topology) ?? paxosRoles);
  return {
    ...asMutant({ ...system, reportLabels: { configuration: given } }, mutant),
    properties: [...system.properties, ...(mutant.statements?.(topology) ?? [])],
  };
}

/**
 * Builds the mutant in its smallest configuration, ready to be checked. If that configuration is too large to
 * explore, the system is restricted to the runs in which each request reaches only certain acceptors. A
 * counterexample of the restricted system is also a counterexample of the mutant, though perhaps not a
 * shortest one.
 */
export function demonstration(mutant: Mutant): PaxosSystem {
  return restrictToDemonstration(mutated(PaxosConfiguration.parse(mutant.smallest), mutant), mutant);
}

/** Restricts a system to the deliveries that the mutant lists in `hears`, if it lists any. */
export function restrictToDemonstration<S, E>(
  system: System<S, Message, E>,
  { hears }: Pick<Mutant, 'hears'>,
): System<S, Message, E> {
  return restrictDeliveries(system, hears, (message) =>
    message.type === 'prepare' || message.type === 'accept'
      ? `${message.type} ${showBallot(message.ballot)}`
      : undefined,
  );
}
