/** The check behind `synod check raft --server --accept-sampled`: the default walks, without any search. */
import type { SimulationOptions, Warning } from '../../../model-check/internal.ts';
import type { SamplePlan } from '../programs/kind.ts';
import { describeWalks, listSampleStages, type SampledClusters } from '../servers/sample.ts';
import { createCluster } from './cluster.ts';
import { describeBounds, describeLimits } from './coverage.ts';
import type { ServerPrograms } from './programs.ts';
import { listCapabilityWarnings } from './recorded-responses.ts';
import { listRestartWarnings } from './restarts.ts';
import { createUnboundedScenario, DEFAULT_WALKS } from './scenarios.ts';
import { listRemarks } from './summary.ts';
import { walkServers } from './walks.ts';

const PARTS = [
  ...DEFAULT_WALKS.map(({ scenario, walks }) => ({ servers: scenario.configuration.servers, walks })),
  // The default check leaves clusters of even size to its searches.
  { servers: 4, walks: 50 },
].sort((a, b) => a.servers - b.servers);

export function planRaftSample(programs: ServerPrograms, options: SimulationOptions): SamplePlan {
  const walk: SampledClusters['walk'] = async (servers, walkOptions) => {
    const scenario = { ...createUnboundedScenario(servers), skippedLemmas: programs.skippedLemmas };
    const result = await walkServers(scenario, programs, walkOptions);
    const { report: sample, system, roles } = result;
    const cluster = createCluster(
      system.actors.map(({ name }) => name),
      roles,
    );
    const sizeAndLimits = describeBounds(scenario, cluster);
    return {
      sample,
      system,
      conditions: [
        describeLimits(scenario, cluster),
        ...sample.covers.filter((line) => line !== sizeAndLimits),
      ],
      crashable: roles,
      scope: [describeWalks(result), ...listRemarks([scenario], roles)],
      warnings: [
        ...((sample.namedWarnings ?? []) as Warning[]),
        ...listCapabilityWarnings(roles),
        ...listRestartWarnings(roles),
      ],
    };
  };
  return { stages: listSampleStages({ parts: PARTS, walk }, options), goal: 'committed' };
}
