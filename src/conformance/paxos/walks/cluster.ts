/** Chooses the actors of a random walk. */

import { numberedNames } from '../../../../spec/model/configuration.ts';
import type { Membership } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { majorities, type QuorumSystem } from '../../../../spec/quorum.ts';
import type { Choices } from '../../../../spec/verification/random/choices.ts';
import type { Self } from '../../programs/protocol.ts';

/** The bounds that the user has fixed for the whole check. */
export interface FixedBounds {
  readonly acceptors?: number;
  readonly proposers?: number;
  readonly leaders?: number;
  readonly window?: number;
  readonly quorums?: QuorumSystem;
  readonly crashes?: 0;
  readonly nacks?: false;
}

/** The acceptors of the first configuration before its change, and those that the change brings in. */
export interface FirstChange {
  readonly initial: readonly string[];
  readonly added: readonly string[];
}

export interface ClusterOptions {
  readonly isLog: boolean;
  readonly fixed: FixedBounds;
  /** The number of learners or replicas in the first configuration. */
  readonly learners: number;
  /**
   * Most walks have a distinguished learner. With `all`, which is for a learner that lacks this feature, every learner
   * gets the votes. `distinguished` says that the user requires the feature.
   */
  readonly learning?: 'all' | 'distinguished';
  /** Whether leaders have `peers`. */
  readonly hasElection: boolean;
  /** Whether leaders and replicas have `changesAfter`. A program may need the field even if no change is requested. */
  readonly hasChangesAfter: boolean;
  readonly firstChange?: FirstChange;
  /** A *spare* acceptor is not among the initial ones. Only a walk with spares changes the acceptors. */
  readonly spares?: readonly string[];
  /**
   * Wires the roles of the log as *servers*, as "What a port needs" in spec/README.md does. The actors with the same
   * number form a server. With `skips`, a replica also lists its own leader among its `peers`.
   */
  readonly servers?: { readonly skips: boolean };
  /** The indexes of the sets of unusual labels (../setup/labels.ts) that the random walks use. */
  readonly labelSets?: readonly number[];
}

/** In Multi-Paxos, the proposers are leaders, and the learners are replicas. */
export interface Cluster {
  readonly isLog: boolean;
  readonly proposers: readonly string[];
  /** The initial acceptors and the spares. */
  readonly acceptors: readonly string[];
  /** The initial acceptors, with `changesAfter` only if there are spares. */
  readonly membership: Membership;
  readonly learners: readonly string[];
  readonly hasServers: boolean;
  readonly voteRecipients: readonly string[];
  readonly quorums: QuorumSystem;
  readonly window: number;
  readonly selves: readonly Self[];
}

export const WRITERS = numberedNames('c', 7);
export const READERS = ['c8', 'c9'];

const ACCEPTOR_COUNTS = [1, 1, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7];
const SERVER_COUNT = 3;
const WINDOWS = [1, 1, 2, 2, 3, 4, 20];
/** A change comes into force only after a whole window. */
const WINDOWS_WITH_CHANGES = [1, 2, 2, 3];

const allExcept = (ids: readonly string[], id: string) => ids.filter((other) => other !== id);

export function chooseCluster(choose: Choices, options: ClusterOptions): Cluster {
  const { isLog, fixed, hasElection, hasChangesAfter, servers, spares } = options;
  const chooseCount = (counts: readonly number[]) => (servers ? SERVER_COUNT : choose.pick(counts));
  const acceptors = numberedNames('a', fixed.acceptors ?? chooseCount(ACCEPTOR_COUNTS));
  const allAcceptors = [...acceptors, ...(spares ?? [])];
  const proposers = numberedNames('p', fixed.proposers ?? fixed.leaders ?? chooseCount([2, 3]));
  const minLearners = servers ? Math.max(SERVER_COUNT, proposers.length) : 2;
  const learners = numberedNames(isLog ? 'r' : 'l', Math.max(minLearners, options.learners));
  const tells = servers || choose.oneIn(3) || options.learning === 'all' ? learners : learners.slice(0, 1);
  const quorums = fixed.quorums ?? majorities(acceptors);
  const window = fixed.window ?? choose.pick(spares ? WINDOWS_WITH_CHANGES : WINDOWS);
  const shared = { acceptors, quorums, ...(hasChangesAfter && { changesAfter: window }) };
  const ofReplicas = { ...shared, acceptors: allAcceptors };

  const createProposer = (id: string): Self => {
    if (!isLog) return { role: 'proposer', id, acceptors, quorums };
    const peers = hasElection && { peers: allExcept(proposers, id) };
    return { role: 'leader', id, ...shared, replicas: learners, window, ...peers };
  };
  const createLearner = (id: string): Self => {
    const peers = allExcept(learners, id);
    const informed = isLog ? [...proposers, ...peers] : learners.slice(tells.length);
    const announcesTo = tells.includes(id) ? informed : [];
    return isLog
      ? { role: 'replica', id, ...ofReplicas, peers, announcesTo, replies: true }
      : { role: 'learner', id, quorums, announcesTo };
  };
  const createServerReplica = (id: string, index: number): Self => {
    const ownLeader = proposers.slice(index, index + 1);
    const peers = [...allExcept(learners, id), ...(servers?.skips ? ownLeader : [])];
    return { role: 'replica', id, ...ofReplicas, peers, announcesTo: ownLeader, replies: true };
  };
  const selves = [
    ...proposers.map(createProposer),
    ...allAcceptors.map((id): Self => ({ role: isLog ? 'log-acceptor' : 'acceptor', id, tells })),
    ...learners.map(servers ? createServerReplica : createLearner),
  ];
  return toCluster(selves);
}

/** @param selves at least one actor of each role */
export function toCluster(selves: readonly Self[]): Cluster {
  const proposers = selves.filter((self) => self.role === 'proposer' || self.role === 'leader');
  const acceptors = selves.filter((self) => 'tells' in self);
  const listIds = (actors: readonly Self[]) => actors.map(({ id }) => id);
  const first = proposers[0]!;
  const learners = selves.filter((self) => 'announcesTo' in self);
  const informed = learners.flatMap(({ announcesTo }) => announcesTo);
  const hasSpares = first.role === 'leader' && acceptors.length > first.acceptors.length;
  return {
    isLog: first.role === 'leader',
    proposers: listIds(proposers),
    acceptors: listIds(acceptors),
    membership: {
      acceptors: first.acceptors,
      quorums: first.quorums,
      changesAfter: hasSpares ? first.changesAfter : undefined,
    },
    learners: listIds(learners),
    hasServers: first.role === 'leader' && !learners.some(({ id }) => informed.includes(id)),
    voteRecipients: acceptors[0]!.tells,
    quorums: first.quorums,
    window: first.role === 'leader' ? first.window : 1,
    selves,
  };
}

/** Returns options whose clusters resemble the given one. */
export function toClusterOptions({
  isLog,
  membership,
  proposers,
  learners,
  quorums,
  selves,
}: Cluster): ClusterOptions {
  return {
    isLog,
    fixed: { acceptors: membership.acceptors.length, proposers: proposers.length, quorums },
    learners: learners.length,
    hasElection: selves.some((self) => self.role === 'leader' && self.peers),
    hasChangesAfter: selves.some((self) => 'changesAfter' in self),
  };
}

/** Returns as few acceptors as both phases need. */
export function chooseBareQuorum(choose: Choices, { quorums }: Pick<Cluster, 'quorums'>): string[] {
  const first = choose.pick(quorums.phase1);
  const unions = quorums.phase2.map((second) => [...new Set([...first, ...second])]);
  return unions.reduce((smallest, union) => (union.length < smallest.length ? union : smallest));
}

/** Returns the actors for which the faults of a run end. The first is a proposer. */
export function chooseConnected(choose: Choices, cluster: Cluster): string[] {
  const { proposers, learners, hasServers } = cluster;
  const proposer = choose.pick(proposers);
  if (!hasServers) return [proposer, ...chooseBareQuorum(choose, cluster), ...learners];
  const leader = proposers.indexOf(proposer);
  const down = choose.pick([...learners.keys()].filter((index) => index !== leader));
  return listSurvivors(choose, cluster, leader, down);
}

/** Returns a leader, a bare quorum and the replicas, without the server that is `down`. Servers count from 0. */
export function listSurvivors(choose: Choices, cluster: Cluster, leader: number, down: number): string[] {
  const { proposers, acceptors, learners, quorums } = cluster;
  // The user's bounds may leave no quorum without that server's acceptor.
  const avoidServer = (all: QuorumSystem['phase1']) => {
    const surviving = all.filter((quorum) => !quorum.includes(acceptors[down]!));
    return surviving.length > 0 ? surviving : all;
  };
  const surviving = { phase1: avoidServer(quorums.phase1), phase2: avoidServer(quorums.phase2) };
  return [
    proposers[leader]!,
    ...chooseBareQuorum(choose, { quorums: surviving }),
    ...learners.toSpliced(down, 1),
  ];
}
