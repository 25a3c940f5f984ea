/** Chooses the actors of a large run. */
import { majorities, type QuorumSystem } from '../../../../spec/quorum.ts';
import { numberedNames } from '../../../../spec/single-decree/configuration.ts';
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

export interface ClusterOptions {
  readonly isLog: boolean;
  readonly fixed: FixedBounds;
  /** The number of learners or replicas in the first configuration. */
  readonly learners: number;
  /** Whether leaders have `peers`. */
  readonly hasElection: boolean;
  /** Whether leaders and replicas have `changesAfter`. No run changes the acceptors, but a program may need the field. */
  readonly hasChangesAfter: boolean;
}

/** In Multi-Paxos, the proposers are leaders, and the learners are replicas. */
export interface Cluster {
  readonly isLog: boolean;
  readonly proposers: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  readonly voteRecipients: readonly string[];
  readonly quorums: QuorumSystem;
  readonly window: number;
  readonly selves: readonly Self[];
}

export const WRITERS = numberedNames('c', 7);
export const READERS = ['c8', 'c9'];

const ACCEPTOR_COUNTS = [1, 1, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7];
const WINDOWS = [1, 2, 3, 4, 20];

const allExcept = (ids: readonly string[], id: string) => ids.filter((other) => other !== id);

export function chooseCluster(choose: Choices, options: ClusterOptions): Cluster {
  const { isLog, fixed, hasElection, hasChangesAfter } = options;
  const acceptors = numberedNames('a', fixed.acceptors ?? choose.pick(ACCEPTOR_COUNTS));
  const proposers = numberedNames('p', fixed.proposers ?? fixed.leaders ?? choose.pick([2, 3]));
  const learners = numberedNames(isLog ? 'r' : 'l', Math.max(2, options.learners));
  const tells = choose.oneIn(3) ? learners : learners.slice(0, 1);
  const quorums = fixed.quorums ?? majorities(acceptors);
  const window = fixed.window ?? choose.pick(WINDOWS);
  const shared = { acceptors, quorums, ...(hasChangesAfter && { changesAfter: window }) };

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
      ? { role: 'replica', id, ...shared, peers, announcesTo, replies: true }
      : { role: 'learner', id, quorums, announcesTo };
  };
  const selves = [
    ...proposers.map(createProposer),
    ...acceptors.map((id): Self => ({ role: isLog ? 'log-acceptor' : 'acceptor', id, tells })),
    ...learners.map(createLearner),
  ];
  return { isLog, proposers, acceptors, learners, voteRecipients: tells, quorums, window, selves };
}

/** Returns as few acceptors as both phases need. */
export function chooseBareQuorum(choose: Choices, { quorums }: Cluster): string[] {
  const first = choose.pick(quorums.phase1);
  const unions = quorums.phase2.map((second) => [...new Set([...first, ...second])]);
  return unions.reduce((smallest, union) => (union.length < smallest.length ? union : smallest));
}
