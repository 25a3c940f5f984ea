import { checkPrograms, type ExploreSystem } from '../programs/check.ts';
import type { ExternalCheckOptions } from '../programs/limits.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import { withNestedChanges } from '../programs/nested-changes.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { ConformanceDraft } from '../programs/stop-reason.ts';
import { withPrograms } from '../programs/system.ts';
import { checkProgress } from './progress.ts';
import { PROGRESS_PROPERTY } from './setup/progress-goal.ts';
import type { Setup } from './setup/setup.ts';

/**
 * Checks Paxos or Multi-Paxos with external programs in some of its roles, including the progress check,
 * which tests in a few fixed runs that a value is chosen and learned once no messages are lost. `setup`
 * describes the system with Synod's own roles, and `roles` has one element for each program.
 *
 * The option `system` replaces the system that is built from `setup` and `roles`. A caller passes it to
 * restrict the runs, and it must already contain the programs.
 */
export async function checkPaxosPrograms(
  setup: Setup,
  roles: readonly ExternalRole[],
  {
    system = withPrograms(setup, roles),
    properties,
    ...options
  }: ExternalCheckOptions & { readonly system?: OpaqueSystem } = {},
): Promise<ConformanceDraft> {
  // All properties are checked unless some are selected. The search does not know the progress property.
  const isProgressChecked = properties?.includes(PROGRESS_PROPERTY) ?? true;
  const searchProperties = properties?.filter((name) => name !== PROGRESS_PROPERTY);
  const runSearch = async (explore: ExploreSystem) => {
    const report = await explore(system);
    return isProgressChecked ? checkProgress(report, setup, roles) : report;
  };
  // `checkPrograms` runs the search, repeats the calls to test that the responses stay the same, and decides
  // the verdict.
  const report = await checkPrograms(roles, runSearch, {
    ...options,
    ...(searchProperties ? { properties: searchProperties } : {}),
  });
  // Show only the parts of a program's state that each step of a counterexample changes.
  return withNestedChanges(report);
}
