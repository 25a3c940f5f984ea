/**
 * The runs of the progress check (../progress.ts), which tests that a value is chosen and learned once
 * messages are no longer lost. A *plan* is the script for one run. It says which messages earlier ballots
 * lose, and which proposer then has to get a value chosen without any loss.
 */
import type { Topology } from '../../../../spec/index.ts';
import type { LogTopology } from '../../../../spec/log/model/configuration.ts';
import type { AnyMessage } from '../../programs/local-state.ts';

/** Returns whether a message is lost on its way to one of its recipients. */
export type IsLost = (message: AnyMessage, recipient: string) => boolean;

/** A ballot that loses some messages, so that its value might not be chosen, or might not be learned. */
interface LossyBallot {
  readonly proposer: string;
  readonly isLost: IsLost;
}

/** One run of the progress check: some lossy ballots, optionally a crash, and then loss-free ballots. */
export interface ProgressPlan {
  /** The ballots that run first, in order. */
  readonly lossyBallots: readonly LossyBallot[];
  /** Whether all actors crash and restart after the lossy ballots. */
  readonly hasCrash: boolean;
  /** The proposer or leader that runs the loss-free ballots. */
  readonly proposer: string;
  /**
   * Set if `proposer` is a leader that has run a lossy ballot, and might believe that it still leads. Such a
   * leader is allowed to ignore a time-out and keep its ballot, so an external leader is not required to make
   * progress in this run.
   */
  readonly mayAlreadyLead?: true;
}

const loseVotesExceptFrom =
  (acceptor: string | undefined): IsLost =>
  ({ type, from }) =>
    type === 'accepted' && from !== acceptor;

/** Returns a plan for each proposer in which that proposer runs alone and nothing is lost. */
const buildSoloPlans = (proposers: readonly string[]) =>
  proposers.map((proposer): ProgressPlan => ({ lossyBallots: [], proposer, hasCrash: false }));

/**
 * Returns the plans for single-decree Paxos. A proposer may start another ballot at any time, even before its
 * last ballot has ended, so either of the first two proposers may follow any lossy ballot.
 */
export function buildPaxosPlans({ proposers, acceptors }: Topology, crashes: number): ProgressPlan[] {
  const firstTwo = proposers.slice(0, 2);
  const losses: readonly IsLost[] = [
    () => true,
    ({ type }) => type === 'accept',
    ({ type }) => type === 'accepted',
    loseVotesExceptFrom(acceptors[0]),
  ];
  const lossyBallots = losses.flatMap((isLost) =>
    firstTwo.map((proposer): LossyBallot => ({ proposer, isLost })),
  );
  const buildRecoveryPlans = (crash: boolean) =>
    lossyBallots.flatMap((lossyBallot) =>
      firstTwo.map((proposer): ProgressPlan => ({ lossyBallots: [lossyBallot], hasCrash: crash, proposer })),
    );
  const splitPlans = [
    ...buildSplitProposalPlans(firstTwo, acceptors),
    ...buildSplitVotePlans(firstTwo, acceptors),
  ];
  return [
    ...buildSoloPlans(firstTwo),
    ...buildRecoveryPlans(/* crash */ false),
    ...splitPlans,
    ...(crashes > 0 ? buildRecoveryPlans(/* crash */ true) : []),
  ];
}

/**
 * Returns plans in which two acceptors each accept the proposal of a different ballot. The promises for the
 * final ballot therefore report two different proposals.
 */
function buildSplitProposalPlans(
  [first = '', second = first]: readonly string[],
  [acceptorA, acceptorB]: readonly string[],
): ProgressPlan[] {
  const loseAcceptsExceptTo =
    (acceptor: string | undefined): IsLost =>
    ({ type }, recipient) =>
      type === 'accept' && recipient !== acceptor;
  // The later proposer does not reach acceptor A in phase 1, so it never hears of the earlier proposal.
  const isLostInLaterBallot: IsLost = (message, recipient) =>
    loseAcceptsExceptTo(acceptorB)(message, recipient) ||
    (message.type === 'prepare' && recipient === acceptorA);
  return [
    [first, second],
    [second, first],
  ].map(([earlier = '', later = '']) => ({
    lossyBallots: [
      { proposer: earlier, isLost: loseAcceptsExceptTo(acceptorA) },
      { proposer: later, isLost: isLostInLaterBallot },
    ],
    hasCrash: false,
    proposer: earlier,
  }));
}

/**
 * Returns plans in which the learners receive one vote in each of two ballots, from different acceptors. With
 * only one proposer, that proposer runs both ballots.
 */
function buildSplitVotePlans(
  [first = '', second = first]: readonly string[],
  acceptors: readonly string[],
): ProgressPlan[] {
  const [acceptorA, acceptorB] = acceptors;
  const lossyBallots = [
    { proposer: first, isLost: loseVotesExceptFrom(acceptorA) },
    { proposer: second, isLost: loseVotesExceptFrom(acceptorB) },
  ];
  return [first, second].map((proposer) => ({ lossyBallots, hasCrash: false, proposer }));
}

/**
 * Returns the plans for Multi-Paxos. In most of them a different leader takes over, because a leader that
 * believes that it still leads is allowed to ignore a time-out.
 */
export function buildLogPlans({ leaders, acceptors, changed }: LogTopology): ProgressPlan[] {
  const [first, second] = leaders;
  // A takeover needs two leaders. It is also not tested with a reconfiguration (`changed` has the new
  // acceptors), because a leader may then have to learn of the new acceptors before it can take over.
  if (first === undefined || second === undefined || changed) return buildSoloPlans(leaders.slice(0, 2));

  const isNotFirstAcceptor = (recipient: string) => recipient !== acceptors[0];
  const losses: readonly IsLost[] = [
    ({ type }, recipient) => type === 'accept' && isNotFirstAcceptor(recipient),
    ({ type }) => type === 'accepted',
    // Every accept for slot 1 is lost, and those for later slots reach only the first acceptor. Slot 1 is
    // then a gap below a vote.
    (message, recipient) =>
      message.type === 'accept' && 'slot' in message && (message.slot === 1 || isNotFirstAcceptor(recipient)),
  ];
  const takeoverPlans = losses.map(
    (isLost): ProgressPlan => ({
      lossyBallots: [{ proposer: first, isLost }],
      hasCrash: false,
      proposer: second,
    }),
  );

  // The acceptors have promised a ballot of the second leader, so the first leader needs a higher one.
  const loseAllButPrepares: IsLost = ({ type }) => type !== 'prepare';
  const preemptedPlan: ProgressPlan = {
    lossyBallots: [{ proposer: second, isLost: loseAllButPrepares }],
    hasCrash: false,
    proposer: first,
  };

  const firstTwo = [first, second];
  const splitPlans = [
    ...buildSplitProposalPlans(firstTwo, acceptors),
    ...buildSplitVotePlans(firstTwo, acceptors),
  ];
  return [
    ...buildSoloPlans(firstTwo),
    ...takeoverPlans,
    preemptedPlan,
    ...splitPlans.map((plan): ProgressPlan => ({ ...plan, mayAlreadyLead: true as const })),
  ];
}
