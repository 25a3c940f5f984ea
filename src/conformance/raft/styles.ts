/** Chooses the faults of a walk through Raft servers: episodes, a swarm walk, or one after the other. */

import { type RandomStream, takeEpisodes } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { takeLateReads } from '../servers/late-reads.ts';
import { type SwarmGuide, takeSwarmWalk } from '../servers/swarm.ts';
import { type Cluster, listServersWith } from './cluster.ts';
import type { ServerRun } from './recovery-schedule.ts';

/**
 * Episodes find the classic mistakes soonest, so each size of cluster opens with this many walks by episodes. These
 * episodes have no reads, so that a server is checked no less if it announces reads. Its walk goes on as a swarm walk.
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
    const hasEpisodes = isOpening || random.nextChance(CHANCES.startsWithEpisodes);
    const hasSwarm = isOpening || !hasEpisodes || random.nextChance(CHANCES.endsWithSwarm);
    if (isOpening) await takeEpisodes(run, random, maxSteps, /* ignoredType */ 'read');
    else if (hasEpisodes) await takeEpisodes(run, random, hasSwarm ? Math.ceil(maxSteps / 3) : maxSteps);
    if (hasEpisodes && hasReads) await takeLateReads(run, random, guide);
    if (hasSwarm) await takeSwarmWalk(run, random, maxSteps, guide);
    if (hasSwarm && hasReads) await takeLateReads(run, random, guide);
    return true;
  };
}
