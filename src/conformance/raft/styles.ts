/** Chooses the faults of a walk through Raft servers: episodes, a swarm walk, or one after the other. */

import { type RandomStream, takeEpisodes } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { isReadingWalk } from '../servers/reads.ts';
import { Rounds } from '../servers/rounds.ts';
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
  const announcesReads = listServersWith(cluster, 'reads').length > 0;
  const hasOrderedLinks = listServersWith(cluster, 'orderedLinks').length > 0;
  return async (run: ServerRun, random: RandomStream, maxSteps: number, walk: number): Promise<boolean> => {
    const isOpening = walk < (OPENING_WALKS[cluster.servers.length] ?? 0);
    const hasReads = announcesReads && isReadingWalk(walk, isOpening);
    const guide: SwarmGuide<RaftServerState> = {
      hasOrderedLinks,
      hasReads,
      leads: ({ role }) => role === 'leader',
      countDecisions: ({ commit }) => commit,
    };
    if (isOpening && !hasReads) return await takeEpisodes(run, random, maxSteps);
    const hasEpisodes = isOpening || random.nextChance(CHANCES.startsWithEpisodes);
    const hasSwarm = isOpening || !hasEpisodes || random.nextChance(CHANCES.endsWithSwarm);
    const maxEpisodeSteps = hasSwarm && !isOpening ? Math.ceil(maxSteps / 3) : maxSteps;
    const ignoredType = hasReads && !isOpening ? undefined : 'read';
    if (hasEpisodes) await takeEpisodes(run, random, maxEpisodeSteps, ignoredType);
    if (hasEpisodes && hasReads) await new Rounds(run, random, guide).probeReads();
    if (hasSwarm) await takeSwarmWalk(run, random, maxSteps, guide);
    if (hasSwarm && hasReads) await new Rounds(run, random, guide).probeReads();
    return true;
  };
}
