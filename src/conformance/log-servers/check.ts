/** The check behind `synod check multi-paxos --server`. */
import { z } from 'zod';
import type { Warning } from '../../../model-check/internal.ts';
import { formatCount } from '../../words.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import { withRemarks } from '../programs/plan/scope.ts';
import type { Stage } from '../programs/plan/stage.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import { describeWalks, type SampledKind, type SampleOptions, sampleServers } from '../servers/sample.ts';
import { DECIDES, LOG_LENGTH_GOALS, LOG_LENGTHS, SAFETY_PROPERTIES } from './properties.ts';
import { RECOVERS } from './recovery.ts';
import { SEARCHED_SERVERS, searchLogServers } from './search.ts';
import { type LogServerPrograms, walkCluster } from './walks.ts';

const PARTS = [
  { servers: 3, walks: 700 },
  { servers: 4, walks: 100 },
  { servers: 5, walks: 400 },
];

export const ClusterSize = z.literal([3, 4, 5], { error: 'expected 3, 4 or 5' });

export const NoCrashes = z.literal(0, { error: 'expected 0, since the walks choose the number of crashes' });

export const LOG_SERVER_PROPERTIES = [WELL_BEHAVED, ...SAFETY_PROPERTIES, RECOVERS];

/** Takes the planned walks and searches, or only those with the given number of servers. */
export async function sampleLogServers(
  programs: LogServerPrograms,
  options: SampleOptions,
  size?: number,
): Promise<SampleResult> {
  let canSearch = false;
  const kind: SampledKind = {
    parts: PARTS.filter(({ servers }) => servers === (size ?? servers)),
    goal: DECIDES.name,
    callOptions: programs.callOptions,
    async walk(servers, walkOptions) {
      const result = await walkCluster(servers, programs, walkOptions);
      const { report: sample, system, roles } = result;
      canSearch ||= servers === SEARCHED_SERVERS && roles.every(({ reportsState }) => reportsState);
      return {
        sample,
        system,
        conditions: sample.covers,
        crashable: programs.crashes === 0 ? [] : roles,
        scope: [
          describeWalks(result),
          { kind: 'remark', heading: 'notChecked', text: 'reads and changes of membership' },
        ],
        warnings: (sample.namedWarnings ?? []) as Warning[],
      };
    },
    listLaterStages: (searchOptions, scale): Stage[] => [
      { run: async () => (canSearch ? await searchLogServers(programs, searchOptions, scale) : {}) },
    ],
  };
  return summarizeLogLengths(await sampleServers(kind, options));
}

/** Replaces the goals that count long logs by a line on what was sampled, since no server has to reach them. */
function summarizeLogLengths({ report, system }: SampleResult): SampleResult {
  const counts = LOG_LENGTH_GOALS.map(
    (goal) => report.reached.find(({ name }) => name === goal.name)?.walks ?? 0,
  );
  const parts = LOG_LENGTHS.flatMap((slots, index) => {
    const walks = counts[index] as number;
    if (walks > 0) return `at least ${slots} slots in ${formatCount(walks, 'walk')}`;
    return counts[index - 1] === 0 ? [] : `never as many as ${slots} slots`;
  });
  const reached = report.reached.filter(({ name }) => name === DECIDES.name);
  return {
    system,
    report: withRemarks({ ...report, reached }, 'sampled', [`a server decides ${parts.join(', ')}`]),
  };
}
