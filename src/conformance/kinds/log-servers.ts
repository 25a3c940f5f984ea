/** Programs that play whole Multi-Paxos servers. */

import { z } from 'zod';
import { SimulationReport, selectPropertyToShow } from '../../../model-check/internal.ts';
import { parseInput } from '../../support/input-error.ts';
import { ClusterSize, LOG_SERVER_PROPERTIES, planLogSample } from '../log-servers/check.ts';
import { type LogServerPrograms, replayLogServers } from '../log-servers/walks.ts';
import type { SampledKind } from '../programs/kind.ts';
import { listReplayedProperties } from '../programs/replay.ts';
import { chooseStallPolicy } from '../servers/recovery.ts';

export { ClusterSize, NoCrashes } from '../log-servers/check.ts';

export interface LogServers extends Omit<LogServerPrograms, 'callOptions' | 'skipped'> {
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
    skipsRequirements: true,
    plan: ({ options, callOptions, skipped, policy }) =>
      planLogSample(
        { ...programs, callOptions, skipped, onStall: chooseStallPolicy(policy) },
        options,
        servers,
      ),
    replay(report, callOptions, locate) {
      const { counterexample } = report;
      const size = counterexample.recovery?.servers ?? report.configuration['servers'];
      const saved = { ...report, configuration: { servers: size } };
      const { configuration, seed, properties } = parseInput(LogServerReport, saved, locate);
      const walk = counterexample.recovery?.walk ?? selectPropertyToShow(properties)?.first?.walk ?? 0;
      const known = LOG_SERVER_PROPERTIES.map(({ name }) => name);
      const selected = listReplayedProperties(report).filter((name) => known.includes(name));
      return replayLogServers(
        { ...programs, callOptions },
        { ...configuration, seed, walk, counterexample, properties: selected },
      );
    },
  };
}
