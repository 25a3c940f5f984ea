/** The walks of `--random-walks` within the bounds of a search. They use the tables of that search's system. */
import type { SamplingHooks, SimulationOptions } from '../../../model-check/internal.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import type { ExternalRole } from '../programs/role.ts';
import { walkPrograms, withWalkWarnings } from '../programs/walks.ts';
import { takeOnThreads } from '../servers/walk-pool.ts';
import { type ServerPrograms, withRunningServers } from './programs.ts';
import { refuseShiftedIndices } from './recorded-responses.ts';
import { type ServerScenario, toReportedConfiguration } from './scenarios.ts';
import { createExternalRaftSystem } from './system.ts';

export function walkWithinBounds(
  scenario: ServerScenario,
  { commands, walkCommands, callOptions, walkThreads }: ServerPrograms,
  given: SimulationOptions,
  hooks: SamplingHooks = {},
): Promise<SampleResult & { readonly roles: readonly ExternalRole[] }> {
  const programs = { commands, walkCommands, callOptions, walkThreads, checkOptions: {} };
  const options = { ...given, configuration: toReportedConfiguration(scenario) };
  return withRunningServers(programs, async (servers) => {
    const roles = servers.getRoles(scenario);
    const system = createExternalRaftSystem(scenario, roles);
    const workerUrl = resolveWorkerScript(import.meta.url, 'raft-walk-worker').href;
    const [report, warnings] = await takeOnThreads(
      { workerUrl, scenario, programs },
      options,
      (takeElsewhere) =>
        walkPrograms(system, roles, options, { ...hooks, takeElsewhere }, /* repeatsWalks */ !walkCommands),
    );
    refuseShiftedIndices(roles);
    return { report: withWalkWarnings(report, warnings), system, roles };
  });
}
