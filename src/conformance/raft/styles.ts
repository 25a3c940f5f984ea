/** Chooses the faults of a walk through Raft servers: episodes, a swarm walk, or one after the other. */

import { type RandomStream, takeEpisodes } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { takeLateReads } from '../servers/late-reads.ts';
import { type SwarmGuide, takeSwarmWalk } from '../servers/swarm.ts';
import { type Cluster, listServersWith } from './cluster.ts';
import type { ServerRun } from './recovery-schedule.ts';

/**
 * Episodes find the classic mistakes soonest, so the first walks of each size of cluster take only episodes, unless
 * the servers have reads.
 */
const OPENING_WALKS: Readonly<Record<number, number>> = { 3: 400, 4: 50, 5: 250 };
const CHANCES = {
  startsWithEpisodes: 0.5,
  endsWithSwarm: 0.8,
};

export function createSteering(cluster: Cluster) {
  const hasReads = listServersWith(cluster, 'reads').length > 0;
  const guide: SwarmGuide<RaftServerState> = {
    hasOrderedLinks: listServersWith(cluster, 'orderedLinks').length > 0,
    leads: ({ role }) => role === 'leader',
    countDecisions: ({ commit }) => commit,
  };
  return async (run: ServerRun, random: RandomStream, maxSteps: number, walk: number): Promise<boolean> => {
    const isOpening = walk < (OPENING_WALKS[cluster.servers.length] ?? 0);
    if (isOpening && !hasReads) return await takeEpisodes(run, random, maxSteps);
    const hasEpisodes = random.nextChance(CHANCES.startsWithEpisodes);
    const hasSwarm = !hasEpisodes || random.nextChance(CHANCES.endsWithSwarm);
    if (hasEpisodes) await takeEpisodes(run, random, hasSwarm ? Math.ceil(maxSteps / 3) : maxSteps);
    if (hasEpisodes && hasReads) await takeLateReads(run, random, guide);
    if (hasSwarm) await takeSwarmWalk(run, random, maxSteps, guide);
    if (hasSwarm && hasReads) await takeLateReads(run, random, guide);
    return true;
  };
}
