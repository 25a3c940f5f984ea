/** Finds the step that is to blame for the counterexample of a built-in mutant. */
import type { Report } from '../../model-check/internal.ts';
import { PaxosConfiguration, topologyOf } from '../../spec/index.ts';
import { findMutant, withMutantQuorums } from '../../spec/mutants/index.ts';
import type { AnySystem, Recipe } from '../systems/registry.ts';
import { listPaxosSelves } from './paxos/setup/setup.ts';
import { describeCause, judgeCounterexample } from './paxos/walks/cause.ts';

/** Returns the cause for a mutant of single-decree Paxos, and undefined for any other system. */
export function findMutantCause(
  { counterexample, configuration }: Pick<Report, 'configuration' | 'counterexample'>,
  mutantSystem: AnySystem,
  { system, mutant: name }: Recipe,
): Report['guiltyAnswers'] {
  // An `upgrade:` mutant has an event that the correct roles lack, so no test vector could show its run.
  if (!counterexample || system !== 'paxos' || name === null || name.startsWith('upgrade:')) return undefined;
  const given = PaxosConfiguration.parse(configuration);
  // If quorums need not intersect, the correct roles are unsafe too, so no step is to blame.
  if (given.allowDisjointQuorums) return undefined;

  // A mutant's own quorums decide what is chosen, whereas the test vector is for the correct ones.
  const mutant = findMutant(name);
  const membership = topologyOf(mutant ? withMutantQuorums(given, mutant) : given);
  const { steps, breaches } = judgeCounterexample(counterexample, mutantSystem, membership);
  const cause = breaches.find((breach) => breach.cause)?.cause;
  return cause && describeCause(cause, steps, listPaxosSelves(topologyOf(given)));
}
