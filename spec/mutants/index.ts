import type { System } from '../../model-check/index.ts';
import { showBallot } from '../ballot.ts';
import { names, PaxosConfiguration, topologyOf } from '../configuration.ts';
import type { Message } from '../message.ts';
import { asMutant, restrictedTo } from '../mutant.ts';
import { type PaxosSystem, paxos, paxosRoles } from '../single-decree.ts';
import { ballots } from './ballots.ts';
import { counting } from './counting.ts';
import { learning } from './learning.ts';
import { memory } from './memory.ts';
import type { Bounds, Mutant } from './mutant.ts';
import { progress } from './progress.ts';
import { section22 } from './section-2-2.ts';
import { valueRule } from './value-rule.ts';

export type { Bounds, Mutant } from './mutant.ts';
export { compareSizes, lessOne, type Size, sizeOf, smallerThan, total } from './order.ts';

/** The sections of the gallery, by the kind of bug. */
export const rooms: readonly { readonly title: string; readonly mutants: readonly Mutant[] }[] = [
  { title: 'Section 2.2 to the letter', mutants: section22 },
  { title: 'What must survive a restart', mutants: memory },
  { title: 'Which value to propose', mutants: valueRule },
  { title: 'What makes a quorum', mutants: counting },
  { title: 'Ballots and their order', mutants: ballots },
  { title: 'What is learned', mutants: learning },
  { title: 'What takes longer than it need', mutants: progress },
];

/** The gallery: Paxos with one rule broken, for each known bug. */
export const mutants: readonly Mutant[] = rooms.flatMap((room) => room.mutants);

/** The mutant of that name. */
export function findMutant(name: string): Mutant | undefined {
  return mutants.find((mutant) => mutant.name === name);
}

/** A configuration with the mutant's quorums, if it has its own. */
export function boundsOf(configuration: PaxosConfiguration, mutant: Mutant): PaxosConfiguration {
  const quorums = mutant.quorums?.(names('a', configuration.acceptors));
  return quorums ? { ...configuration, quorums, allowDisjointQuorums: true } : configuration;
}

/** Single-decree Paxos in a configuration, with the mutant's rule in place of the right one. */
export function mutated(configuration: Bounds, mutant: Mutant): PaxosSystem {
  const bounds = boundsOf(PaxosConfiguration.parse(configuration), mutant);
  const topology = topologyOf(bounds);
  const system = paxos(bounds, mutant.roles?.(paxosRoles, topology) ?? paxosRoles);
  return {
    ...asMutant(system, mutant),
    properties: [...system.properties, ...(mutant.statements?.(topology) ?? [])],
  };
}

/**
 * The mutant in its smallest configuration, ready to be checked. If that is too large, it is restricted to the runs in
 * which each request goes to certain acceptors. A counterexample there is one of the mutant, though perhaps not a
 * shortest.
 */
export function demonstration(mutant: Mutant): PaxosSystem {
  return demonstrating(mutated(PaxosConfiguration.parse(mutant.smallest), mutant), mutant);
}

/** A system restricted to the runs that demonstrate the mutant, if it names some. */
export function demonstrating<S, E>(
  system: System<S, Message, E>,
  { hears }: Pick<Mutant, 'hears'>,
): System<S, Message, E> {
  return restrictedTo(system, hears, (message) =>
    message.type === 'prepare' || message.type === 'accept'
      ? `${message.type} ${showBallot(message.ballot)}`
      : undefined,
  );
}
