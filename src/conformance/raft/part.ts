import { uniqueBy } from '../../support/collections.ts';
import type { LockablePart } from '../programs/lock/lock.ts';
import { verifyResponseTables } from '../programs/lock/verify.ts';
import { runServerStages } from './check.ts';
import { type ServerPrograms, withRunningServers } from './programs.ts';
import type { ServerScenario } from './scenarios.ts';
import { serverWording } from './show.ts';
import { mergeProgramReports } from './summary.ts';
import { createExternalRaftSystem } from './system.ts';
import { listWalkedPrograms, listWalkWarnings, PlannedWalks } from './walks.ts';

/**
 * Returns the check of Raft servers, whose result a lock file can store (see docs/in-your-ci.md).
 *
 * `confirm` only takes the walks, and repeats the calls that the lock file has recorded for each
 * size of cluster (`tables`). It returns undefined if a response has changed or the check had to stop.
 */
export function createRaftPart(scenarios: readonly ServerScenario[], programs: ServerPrograms): LockablePart {
  return {
    checkInputs: {
      system: 'raft',
      properties: programs.checkOptions.properties ?? null,
      scenarios,
      walks: programs.walks?.map(({ scenario, walks }) => [scenario.configuration.servers, walks]) ?? [],
      seed: programs.sampling?.seed ?? 1,
      ...(programs.checkOptions.reduce && { reduce: true }),
    },
    formatter: serverWording,
    checkOptions: programs.checkOptions,
    callOptions: programs.callOptions,
    withStages: (run, checkOptions) =>
      withRunningServers(programs, async (servers) => [
        await runServerStages(scenarios, { ...programs, checkOptions }, servers, run),
      ]),
    confirm: ({ report, tables }) =>
      withRunningServers(programs, async (servers) => {
        const programReports = [];
        const firstOfEachSize = uniqueBy(scenarios, ({ configuration }) => String(configuration.servers));
        for (const [index, scenario] of firstOfEachSize.entries()) {
          const roles = servers.getRoles(scenario);
          const verified = await verifyResponseTables(roles, tables[index] ?? [], programs.checkOptions);
          if (!verified) return undefined;
          programReports.push(...verified);
        }
        // The walks make too many calls to store, and reach further than the stored calls, so they are taken again.
        const walks = (programs.walks ?? []).map((plan) => new PlannedWalks(plan, programs));
        for (const each of walks) {
          await each.continue();
          if (each.violation || !each.isFinished) return undefined;
        }
        const hadWarning = report.namedWarnings?.some(({ name }) => name === 'no-recovery') ?? false;
        if (listWalkWarnings(walks).length > 0 !== hadWarning) return undefined;

        const last = scenarios.at(-1) as ServerScenario;
        const system = createExternalRaftSystem(last, servers.getRoles(last));
        return { system, foreign: mergeProgramReports([...programReports, ...listWalkedPrograms(walks)]) };
      }),
  };
}
