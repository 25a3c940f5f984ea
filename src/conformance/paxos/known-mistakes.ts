/**
 * Finds the configurations in which the mutants of a role are caught. A
 * program is also checked in these configurations, so that the check exposes every known mistake of its role.
 */
import { PaxosConfiguration, paxosRoles, topologyOf } from '../../../spec/index.ts';
import { compareSizes, type Mutant, mutants, sizeOf } from '../../../spec/mutants/index.ts';

export type PaxosRoleName = 'acceptor' | 'proposer' | 'learner';

/** A mutant and a configuration that catches it. Some mutants also restrict the runs that are explored. */
export interface MutantBounds {
  readonly configuration: PaxosConfiguration;
  readonly mutant: Mutant;
}

/**
 * Returns the roles that a mutant changes. A mutant that replaces no role has wrong quorums, which affects
 * the roles that use quorums. `acceptorWritesBehind` changes the acceptor without replacing it: a crash may
 * undo its last write.
 */
export function listMutatedRoles(mutant: Mutant): PaxosRoleName[] {
  const mutatedRoles = mutant.roles?.(paxosRoles, topologyOf(PaxosConfiguration.parse(mutant.smallest)));
  if (!mutatedRoles) return ['proposer', 'learner'];
  const roleNames: PaxosRoleName[] = ['proposer', 'acceptor', 'learner'];
  return roleNames.filter(
    (name) =>
      mutatedRoles[name] !== paxosRoles[name] ||
      (name === 'acceptor' && mutatedRoles.acceptorWritesBehind === true),
  );
}

/**
 * Returns the bounds that catch the harmful mutants of the given roles, smallest first. Bounds are left out
 * if later bounds in the list include all of their runs.
 */
export function listMutantBounds(roles: readonly PaxosRoleName[]): MutantBounds[] {
  const candidates = mutants
    .filter(
      (mutant) =>
        mutant.harmless === undefined && listMutatedRoles(mutant).some((role) => roles.includes(role)),
    )
    .map((mutant): MutantBounds => {
      const configuration = PaxosConfiguration.parse(mutant.smallest);
      // A program that plays the learner needs a learner in the configuration.
      const learners = Math.max(configuration.learners, roles.includes('learner') ? 1 : 0);
      return { configuration: { ...configuration, learners }, mutant };
    })
    .sort((a, b) => compareSizes(sizeOf(a.configuration), sizeOf(b.configuration)));
  return candidates.filter(
    (bounds, index) =>
      !candidates.some((later, laterIndex) => laterIndex > index && includesBounds(later, bounds)),
  );
}

/**
 * Returns whether `larger` includes all runs of the second bounds. Returns false if either mutant restricts
 * its runs.
 */
function includesBounds(larger: MutantBounds, { configuration, mutant }: MutantBounds): boolean {
  if (mutant.hears || larger.mutant.hears) return false;
  return includesAllRuns(larger.configuration, configuration);
}

/**
 * Returns whether every run of `smaller` is also a run of `larger`. Only their sizes are compared: the
 * numbers of acceptors, learners and crashes, and the number of ballots of each proposer.
 */
export function includesAllRuns(larger: PaxosConfiguration, smaller: PaxosConfiguration): boolean {
  const largerSize = sizeOf(larger);
  const smallerSize = sizeOf(smaller);
  return (
    smallerSize.acceptors === largerSize.acceptors &&
    smallerSize.learners <= largerSize.learners &&
    smallerSize.crashes <= largerSize.crashes &&
    smallerSize.ballots.every((count, proposerIndex) => count <= (largerSize.ballots[proposerIndex] ?? 0))
  );
}
