/** The bounds in which the mistakes of the gallery show: programs are checked there, unless other bounds are selected. */
import { PaxosConfiguration, paxosRoles, topologyOf } from '../../../spec/index.ts';
import { compareSizes, type Mutant, mutants, sizeOf } from '../../../spec/mutants/index.ts';

export type PaxosRoleName = 'acceptor' | 'proposer' | 'learner';

/** A configuration in which a mutant shows; with some mutants, only in the runs that they name. */
export interface MutantBounds {
  readonly configuration: PaxosConfiguration;
  readonly mutant: Mutant;
}

/** The roles that a mutant changes; of wrong quorums, those that know quorums. */
export function rolesOf(mutant: Mutant): PaxosRoleName[] {
  const changed = mutant.roles?.(paxosRoles, topologyOf(PaxosConfiguration.parse(mutant.smallest)));
  if (!changed) return ['proposer', 'learner'];
  const all: PaxosRoleName[] = ['proposer', 'acceptor', 'learner'];
  return all.filter(
    (name) =>
      changed[name] !== paxosRoles[name] || (name === 'acceptor' && changed.acceptorWritesBehind === true),
  );
}

/** Where each harmful mutant of these roles shows, the smallest first; without those whose runs all lie within others. */
export function mutantBoundsOf(roles: readonly PaxosRoleName[]): MutantBounds[] {
  const places = mutants
    .filter((mutant) => mutant.harmless === undefined && rolesOf(mutant).some((role) => roles.includes(role)))
    .map((mutant): MutantBounds => {
      const configuration = PaxosConfiguration.parse(mutant.smallest);
      const learners = Math.max(configuration.learners, roles.includes('learner') ? 1 : 0);
      return { configuration: { ...configuration, learners }, mutant };
    })
    .sort((a, b) => compareSizes(sizeOf(a.configuration), sizeOf(b.configuration)));
  return places.filter((place, at) => !places.some((other, index) => index > at && includes(other, place)));
}

/** Whether all runs within some bounds are also runs within others. */
function includes(other: MutantBounds, { configuration, mutant }: MutantBounds): boolean {
  if (mutant.hears || other.mutant.hears) return false;
  return covers(other.configuration, configuration);
}

/** Whether all runs of a configuration are runs of a larger one. */
export function covers(larger: PaxosConfiguration, smaller: PaxosConfiguration): boolean {
  const [all, some] = [sizeOf(larger), sizeOf(smaller)];
  return (
    some.acceptors === all.acceptors &&
    some.learners <= all.learners &&
    some.crashes <= all.crashes &&
    some.ballots.every((count, proposer) => count <= (all.ballots[proposer] ?? 0))
  );
}
