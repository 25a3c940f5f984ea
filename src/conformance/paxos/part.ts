import type { Confirmation, Lock, LockablePart } from '../programs/lock/lock.ts';
import { verifyResponseTables } from '../programs/lock/verify.ts';
import { includesPart } from '../programs/plan/scope.ts';
import { showAnyMessage, showInput } from '../programs/show.ts';
import { withPrograms } from '../programs/system.ts';
import { describeChanges } from './change-scope.ts';
import { describeLabelDifferences } from './label-check.ts';
import { probePrograms, takeLargeRuns } from './large-runs.ts';
import type { Plan } from './plan.ts';
import { checksLabels, type PaxosPrograms, type Scenario } from './scenario.ts';
import { withStartedRoles } from './startup.ts';
import {
  areStillLeftOut,
  describeSample,
  listSampleWarnings,
  listStages,
  programsIn,
  SAMPLE_WARNINGS,
} from './suite.ts';

/** Returns the check of programs in Paxos roles, whose verdict can be kept in a lock file. */
export function createPaxosPart(plan: Plan, programs: PaxosPrograms): LockablePart {
  const scenarios = [plan.main, ...plan.further];
  return {
    // This object is stored in the lock file. `scenes` are the scenarios. `runs`
    // is null if all runs are explored. Otherwise it is the mutant's `hears`, which lists the only requests
    // that each acceptor receives, such as `prepare 1.p1`.
    checkInputs: {
      properties: programs.checkOptions.properties ?? null,
      ...(programs.checkOptions.reduce && { reduce: true }),
      ...(plan.isPort && { isPort: true }),
      largeRuns: plan.runs ?? null,
      sampling: { calls: plan.callsPerRole ?? null, ...programs.sampling },
      skippedLemmas: programs.skippedLemmas ?? null,
      scenes: scenarios.map(({ setup, configuration, mutant }) => ({
        system: setup.system.name,
        configuration,
        runs: mutant?.hears ?? null,
      })),
    },
    formatter: {
      describeInput: showInput,
      describeResponse: ({ send }) => `sends ${send.map(showAnyMessage).join('; ') || 'nothing'}`,
    },
    checkOptions: programs.checkOptions,
    callOptions: programs.callOptions,
    withStages: (run) => run(listStages(plan, programs)),
    confirm: (lock) => confirmLock(lock, plan, programs),
  };
}

/** A lock file does not have the calls of the random walks, so the runs are taken again. */
async function confirmLock(
  lock: Lock,
  plan: Plan,
  programs: PaxosPrograms,
): ReturnType<LockablePart['confirm']> {
  const { main, further, runs, callsPerRole } = plan;
  programs.callOptions.status?.beginStage('lock file');
  const confirmation = await confirmSearches(lock, [main, ...further], programs);
  if (!confirmation || !runs) return confirmation;
  const probed = await probePrograms(programs, runs);
  const leftOut = further.filter((_, index) => lock.tables[index + 1]?.length === 0);
  const { scope: locked = [], report } = lock;
  if (!(await areStillLeftOut(leftOut, programs, probed, locked))) return undefined;
  const sample = await takeLargeRuns(programs, probed, runs, callsPerRole);
  const scope = [...describeSample(probed, sample, plan), ...describeChanges(sample, plan)];
  const { namedWarnings = [] } = report;
  const warnings = listSampleWarnings(probed, sample);
  const isSameWarning = (name: string) =>
    warnings.some((each) => each.name === name) === namedWarnings.some((each) => each.name === name);
  const isSame =
    SAMPLE_WARNINGS.every(isSameWarning) &&
    scope.every((part) => includesPart(locked, part)) &&
    locked.every((part) => part.kind !== 'lacks' || includesPart(scope, part));
  return isSame && !sample.failure && !sample.stopped ? confirmation : undefined;
}

/**
 * Repeats the calls that a lock file has recorded. `tables` has those calls and their responses, by scenario
 * and actor. The calls are also repeated under other labels. Returns undefined if any response has
 * changed or depends on the labels, or if the check had to stop.
 */
async function confirmSearches(
  { tables }: Lock,
  scenarios: readonly Scenario[],
  programs: PaxosPrograms,
): ReturnType<LockablePart['confirm']> {
  let first: Confirmation | undefined;
  for (const [scenarioIndex, scenario] of scenarios.entries()) {
    // The check has left this scenario out.
    if (tables[scenarioIndex]?.length === 0) continue;
    const { setup } = scenario;
    const { commands, callOptions, checkOptions } = programsIn(scenario, programs);
    const confirmation = await withStartedRoles(setup, commands, callOptions, async (roles) => {
      const programReports = await verifyResponseTables(roles, tables[scenarioIndex] ?? [], checkOptions);
      if (
        !programReports ||
        (checksLabels(scenario) && roles.some((role) => describeLabelDifferences(role, setup).length > 0))
      )
        return undefined;
      return { system: withPrograms(setup, roles), foreign: programReports };
    });
    if (!confirmation) return undefined;
    first ??= confirmation;
  }
  return first;
}
