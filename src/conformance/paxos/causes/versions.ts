/**
 * Adds the wrong responses to the report of a Paxos check. They are found by comparing two versions of the
 * roles: Synod's correct roles ("ours"), and a mutant or an external program ("theirs"). See
 * docs/compare-versions.md.
 */
import type { Report } from '../../../../model-check/internal.ts';
import { PaxosConfiguration, paxos } from '../../../../spec/index.ts';
import { findMutant, restrictToDemonstration } from '../../../../spec/mutants/index.ts';
import type { AnySystem, Recipe } from '../../../systems/registry.ts';
import { describeWrongResponses } from './describe.ts';
import { type ComparedVersions, findWrongResponses } from './wrong-responses.ts';

type ViolatedReport = Pick<Report, 'configuration' | 'counterexample' | 'guiltyAnswers'>;

/**
 * Adds the wrong responses to the report of a mutant of single-decree Paxos. Other reports stay unchanged.
 */
export async function withWrongMutantResponses<R extends ViolatedReport>(
  report: R,
  mutantSystem: AnySystem,
  { system, mutant: mutantName, demonstration }: Recipe,
): Promise<R> {
  // An `upgrade:` mutant has an extra event, in which an actor switches to another version of its role. The
  // correct roles lack that event, so there is no response to compare with. `mutantName` is null if the
  // correct system was checked.
  if (system !== 'paxos' || mutantName === null || mutantName.startsWith('upgrade:')) return report;

  const mutant = findMutant(mutantName);
  const correctSystem = paxos(PaxosConfiguration.parse(report.configuration));
  // With `demonstration`, the mutant was checked only in the runs that are known to expose it, so the correct
  // system is restricted to the same runs.
  const ours = demonstration && mutant ? restrictToDemonstration(correctSystem, mutant) : correctSystem;
  return await withWrongResponses(report, { ours, theirs: mutantSystem, specification: mutantSystem });
}

/**
 * Adds the wrong responses of the counterexample to a report, as `guiltyAnswers`. The report stays unchanged if
 * none are found. `versions.specification` is the system that supplies the properties.
 */
export async function withWrongResponses<R extends ViolatedReport>(
  report: R,
  versions: ComparedVersions,
): Promise<R> {
  const { counterexample, configuration } = report;
  // The check of programs adds properties that the specification lacks, such as `well-behaved`.
  const isSpecifiedProperty = versions.specification.properties.some(
    ({ name }) => name === counterexample?.property,
  );
  // If quorums need not intersect, the correct roles are unsafe too, so no response is to blame.
  if (!counterexample || !isSpecifiedProperty || configuration['allowDisjointQuorums'] === true)
    return report;

  const wrongResponses = await findWrongResponses(versions, counterexample);
  return wrongResponses
    ? { ...report, guiltyAnswers: describeWrongResponses(wrongResponses, versions.ours) }
    : report;
}
