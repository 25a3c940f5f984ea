/** The check behind `synod check multi-paxos --server`. */
import { z } from 'zod';
import { formatCount } from '../../words.ts';
import { type SampleOptions, type SamplePart, sampleClusters } from '../programs/sample.ts';
import { WELL_BEHAVED_PROPERTY } from '../programs/system.ts';
import type { WalkResult } from '../programs/walks.ts';
import type { LogServerPrograms } from './programs.ts';
import { createSafetyProperties, DECIDES, LOG_LENGTH_GOALS, LOG_LENGTHS } from './properties.ts';
import { RECOVERS } from './recovery.ts';
import { SEARCHED_SERVERS, searchLogServers } from './search.ts';
import { walkCluster } from './walks.ts';

const PLAN: readonly SamplePart[] = [
  { servers: 3, walks: 700 },
  { servers: 4, walks: 100 },
  { servers: 5, walks: 400 },
];

export const ClusterSize = z.literal([3, 4, 5], { error: 'expected 3, 4 or 5' });

export const NoCrashes = z.literal(0, { error: 'expected 0, since the walks choose the number of crashes' });

export const LOG_SERVER_PROPERTIES: readonly { readonly name: string }[] = [
  { name: WELL_BEHAVED_PROPERTY },
  ...createSafetyProperties([]),
  RECOVERS,
];

/** Takes the planned walks and searches, or only those with the given number of servers. */
export function sampleLogServers(
  programs: LogServerPrograms,
  options: SampleOptions,
  size?: number,
): Promise<WalkResult> {
  const plan = PLAN.filter(({ servers }) => servers === (size ?? servers));
  return sampleClusters(
    plan,
    DECIDES.name,
    { ...options, crashes: programs.crashes },
    (servers, walkOptions) => walkCluster(servers, programs, walkOptions),
    plan.some(({ servers }) => servers === SEARCHED_SERVERS)
      ? (searchOptions, scale) => searchLogServers(programs, searchOptions, scale)
      : undefined,
  ).then(summarizeLogLengths);
}

/** Replaces the goals that count long logs by a line on what was sampled, since no server has to reach them. */
function summarizeLogLengths({ report, ...result }: WalkResult): WalkResult {
  const counts = LOG_LENGTH_GOALS.map(
    (goal) => report.reached.find(({ name }) => name === goal.name)?.walks ?? 0,
  );
  const parts = LOG_LENGTHS.flatMap((slots, index) => {
    const walks = counts[index] as number;
    if (walks > 0) return `at least ${slots} slots in ${formatCount(walks, 'walk')}`;
    return counts[index - 1] === 0 ? [] : `never as many as ${slots} slots`;
  });
  const covers = report.covers.toSpliced(1, 0, `a server decides ${parts.join(', ')}`);
  const reached = report.reached.filter(({ name }) => name === DECIDES.name);
  return { ...result, report: { ...report, covers, reached } };
}
