/** Programs that play whole Multi-Paxos servers. */

import { z } from 'zod';
import { SimulationReport, selectPropertyToShow } from '../../../model-check/internal.ts';
import { parseInput } from '../../support/input-error.ts';
import { ClusterSize, LOG_SERVER_PROPERTIES, planLogSample } from '../log-servers/check.ts';
import { ADAPTED_PROTOCOL } from '../log-servers/protocol.ts';
import { type LogServerPrograms, replayLogServers } from '../log-servers/walks.ts';
import type { SampledKind } from '../programs/kind.ts';
import { listReplayedProperties, type SavedViolation } from '../programs/replay.ts';
import { type Trace, traceServers } from '../servers/trace.ts';
import type { WalkedPrograms } from '../servers/walks.ts';

export { ClusterSize, NoCrashes } from '../log-servers/check.ts';

export interface LogServers extends Omit<LogServerPrograms, 'callOptions' | 'skippedLemmas'> {
  /** The only size of cluster to sample. */
  readonly servers?: number | undefined;
}

const LogServerReport = z.object({
  configuration: z.object({ servers: ClusterSize }),
  seed: SimulationReport.shape.seed,
  properties: SimulationReport.shape.properties,
  counterexample: z.object({ property: z.enum(LOG_SERVER_PROPERTIES.map(({ name }) => name)) }),
});

export function sampleLogServers({ servers, ...programs }: LogServers): SampledKind {
  return {
    method: 'sample',
    properties: LOG_SERVER_PROPERTIES,
    plan: ({ options, callOptions, skippedLemmas }) =>
      planLogSample({ ...programs, callOptions, skippedLemmas }, options, servers),
    replay(report, callOptions, locate) {
      const { configuration, seed, properties } = parseInput(LogServerReport, report, locate);
      const walk = selectPropertyToShow(properties)?.first?.walk ?? 0;
      const { counterexample } = report;
      const known = LOG_SERVER_PROPERTIES.map(({ name }) => name);
      const selected = listReplayedProperties(report).filter((name) => known.includes(name));
      return replayLogServers(
        { ...programs, callOptions },
        { ...configuration, seed, walk, counterexample, properties: selected },
      );
    },
  };
}

export const traceLogServers = (
  programs: WalkedPrograms,
  names: readonly string[],
  steps: SavedViolation['counterexample']['steps'],
): Promise<Trace> => traceServers(programs, names, steps, { adaptedProtocol: ADAPTED_PROTOCOL });
