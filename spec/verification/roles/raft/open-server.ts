/**
 * Assembles an open server: a single Raft server whose peers are replaced by the most general environment
 * (environment.ts), together with the lemmas that each of its steps must satisfy.
 */

import { numberedNames } from '../../../model/configuration.ts';
import type { RaftMessage } from '../../../raft/message.ts';
import type { ServerEvent, ServerRole, ServerState } from '../../../raft/states.ts';
import { createRoleTransition, type OpenActor } from '../open-actor.ts';
import type { Cluster, OpenEvent } from './definitions.ts';
import { electionLemmas, preVoteLemmas } from './election-lemmas.ts';
import { type Chooser, type Domain, eventSources, range, type ServerProgress } from './environment.ts';
import { membershipLemmas, readLemmas, snapshotLemmas } from './extension-lemmas.ts';
import { EMPTY_HISTORY, type History, type OpenServerState, remember } from './history.ts';
import { messageLemmas } from './message-lemmas.ts';
import { followerLemmas, leaderLemmas } from './replication-lemmas.ts';

export type OpenServer = OpenActor<ServerState, History, ServerEvent, RaftMessage>;

/** The chooser of the exhaustive search. */
const EVERY_OPTION: Chooser = {
  choose: (options, representatives) => options.slice(0, representatives),
  chooseTerm: (_currentTerm, maxTerm) => range(1, maxTerm),
};

/**
 * Returns the cluster of a domain. The server under test defaults to s2, so that it has peers with lower and
 * with higher names.
 */
export function clusterOf({ servers, memberships, preVote = false }: Domain, id = 's2'): Cluster {
  const all = numberedNames('s', servers);
  return {
    id,
    others: all.filter((other) => other !== id),
    initialMembers: memberships?.[0] ?? all,
    usesPreVote: preVote,
  };
}

export function progressOf({ state, history }: OpenServerState): ServerProgress {
  const { term, log, commit, role } = state;
  return { term, log, commit, isLeader: role === 'leader', queryCount: history.queryCount };
}

/** The order in which followers have responded must not distinguish states. */
const sortByServer = (indices: Readonly<Record<string, number>>) => Object.entries(indices).sort();

/** Returns the string by which the search recognizes a state that it has already visited. */
function keyOf({ state, history }: OpenServerState): string {
  const { match, snapshot, preVotes, read, ...otherState } = state;
  const { acknowledged, ...otherHistory } = history;
  return JSON.stringify([
    otherState,
    sortByServer(match),
    snapshot,
    preVotes,
    read,
    otherHistory,
    sortByServer(acknowledged),
  ]);
}

export function openServer(role: ServerRole, domain: Domain, cluster = clusterOf(domain)): OpenServer {
  const { id, others } = cluster;
  const sources = eventSources(cluster, domain, EVERY_OPTION);
  const eventsByProgress = new Map<string, OpenEvent[]>();
  return {
    role: role.name,
    initial: { state: role.initial, history: EMPTY_HISTORY },
    events(current) {
      const progress = progressOf(current);
      return eventsByProgress.getOrInsertComputed(JSON.stringify(progress), () =>
        sources.flatMap((source) => source(progress)),
      );
    },
    transition: createRoleTransition(role, {
      id,
      others,
      members: domain.memberships?.[0],
      preVote: cluster.usesPreVote,
    }),
    remember,
    key: keyOf,
    lemmas: [
      messageLemmas,
      electionLemmas,
      followerLemmas,
      leaderLemmas,
      preVoteLemmas,
      membershipLemmas,
      snapshotLemmas,
      readLemmas,
    ].flatMap((lemmasOf) => lemmasOf(cluster)),
  };
}
