import type { Confirmation, Lock, LockableCheck } from '../programs/lock/lock.ts';
import { verifyResponseTables } from '../programs/lock/verify.ts';
import { showAnyMessage, showInput } from '../programs/show.ts';
import { withPrograms } from '../programs/system.ts';
import { describeLabelDifferences } from './label-check.ts';
import type { PaxosPrograms, Scenario } from './scenario.ts';
import { withStartedRoles } from './startup.ts';
import { checkInAllScenarios, type KnownMistakeScenario } from './suite.ts';

/**
 * Wraps the check of programs in Paxos roles, so that its verdict can be kept in a lock file. Each additional
 * scenario is the configuration that catches one mutant of the programs' roles. The mutant itself is not run:
 * a program with the same mistake would be caught there too.
 */
export function createLockablePaxosCheck(
  main: Scenario,
  additionalScenarios: readonly KnownMistakeScenario[],
  programs: PaxosPrograms,
): LockableCheck {
  const scenarios = [main, ...additionalScenarios];
  return {
    // This object is stored in the lock file, so its keys must not change. `scenes` are the scenarios. `runs`
    // is null if all runs are explored. Otherwise it is the mutant's `hears`, which lists the only requests
    // that each acceptor receives, such as `prepare 1.p1`.
    checkInputs: {
      properties: programs.checkOptions.properties ?? null,
      ...(programs.checkOptions.reduce && { reduce: true }),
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
    check: () => checkInAllScenarios(main, additionalScenarios, programs),
    confirm: (lock) => confirmLock(lock, scenarios, programs),
  };
}

/**
 * Repeats the calls that a lock file has recorded. `tables` has those calls and their responses, by scenario
 * and actor. The calls are also repeated under other labels. Returns undefined if any response has
 * changed or depends on the labels, or if the check had to stop.
 */
async function confirmLock(
  { tables }: Lock,
  scenarios: readonly Scenario[],
  { commands, callOptions, checkOptions }: PaxosPrograms,
): ReturnType<LockableCheck['confirm']> {
  let first: Confirmation | undefined;
  for (const [scenarioIndex, { setup }] of scenarios.entries()) {
    const confirmation = await withStartedRoles(setup, commands, callOptions, async (roles) => {
      const programReports = await verifyResponseTables(roles, tables[scenarioIndex] ?? [], checkOptions);
      if (!programReports || roles.some((role) => describeLabelDifferences(role, setup).length > 0))
        return undefined;
      return { system: withPrograms(setup, roles), foreign: programReports };
    });
    if (!confirmation) return undefined;
    first ??= confirmation;
  }
  return first;
}
