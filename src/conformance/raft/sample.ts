/** The check behind `synod check raft --server --accept-sampled`: the default walks, without any search. */
import type { SimulationOptions, Warning } from '../../../model-check/internal.ts';
import type { SamplePlan } from '../programs/kind.ts';
import { describeWalks, listSampleStages, type SampledClusters, UNSEEN_SERVICE } from '../servers/sample.ts';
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
  { servers: 4, walks: 100 },
].sort((a, b) => a.servers - b.servers);
/** A function is several times as fast as a process. */
const FUNCTION_PARTS = [
  { servers: 3, walks: 7000 },
  { servers: 4, walks: 300 },
  { servers: 5, walks: 1700 },
];
const MAX_FUNCTION_STEPS = 600;
const GOAL = 'committed';

export function planRaftSample(programs: ServerPrograms, options: SimulationOptions): SamplePlan {
  const isFunction = programs.callOptions.createServer !== undefined;
  const walk: SampledClusters['walk'] = async (servers, walkOptions, totals) => {
    const scenario = { ...createUnboundedScenario(servers), skipped: programs.skipped };
    const result = await walkServers(scenario, programs, walkOptions, { goal: GOAL, totals });
    const { report: sample, system, roles, cluster, stopped } = result;
    const sizeAndLimits = describeBounds(scenario, cluster);
    return {
      sample,
      system,
      stopped,
      conditions: [
        describeLimits(scenario, cluster),
        ...sample.covers.filter((line) => line !== sizeAndLimits),
      ],
      crashable: roles,
      scope: [describeWalks(result), ...listRemarks([scenario], roles), UNSEEN_SERVICE],
      warnings: [
        ...((sample.namedWarnings ?? []) as Warning[]),
        ...listCapabilityWarnings(roles),
        ...listRestartWarnings(roles),
      ],
    };
  };
  const stages = isFunction
    ? listSampleStages({ parts: FUNCTION_PARTS, walk }, { steps: MAX_FUNCTION_STEPS, ...options })
    : listSampleStages({ parts: PARTS, walk }, options);
  return { stages, goal: GOAL };
}
