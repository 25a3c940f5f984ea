/** The check behind `synod check raft --server --accept-sampled`: the default walks, without any search. */
import { type SampleOptions, sampleClusters } from '../programs/sample.ts';
import type { WalkResult } from '../programs/walks.ts';
import type { ServerPrograms } from './programs.ts';
import { listCapabilityWarnings } from './recorded-responses.ts';
import { createUnboundedScenario, DEFAULT_WALKS } from './scenarios.ts';
import { walkServers } from './walks.ts';

const PLAN = [
  ...DEFAULT_WALKS.map(({ scenario, walks }) => ({ servers: scenario.configuration.servers, walks })),
  // The default check leaves clusters of even size to its searches.
  { servers: 4, walks: 50 },
].sort((a, b) => a.servers - b.servers);

export function sampleRaftServers(
  programs: ServerPrograms,
  options: SampleOptions,
  skippedLemmas?: readonly string[],
): Promise<WalkResult> {
  return sampleClusters(PLAN, 'committed', options, async (servers, walkOptions) => {
    const result = await walkServers(
      { ...createUnboundedScenario(servers), skippedLemmas },
      programs,
      walkOptions,
    );
    const { report, roles } = result;
    if (report.counterexample) return result;
    const namedWarnings = [...(report.namedWarnings ?? []), ...listCapabilityWarnings(roles)];
    return { ...result, report: { ...report, namedWarnings } };
  });
}
