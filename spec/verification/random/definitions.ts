/**
 * The terms of "Paxos Made Simple", defined a second time for the lemmas. A lemma that called a helper of the
 * rules, such as `compareBallots`, could not notice a mistake in that helper.
 */
import type { ActorId, Ballot } from '../../ballot.ts';
import type { Proposal } from '../../proposal.ts';
import { ACCEPTOR_NAMES, type Choices, PROPOSER_NAMES, type Scenario } from './choices.ts';

/** Returns whether `ballot` is higher than `other`: by its round, or in one round by its proposer's name. */
export function isAbove(ballot: Ballot, other: Ballot | null): boolean {
  if (other === null) return true;
  return ballot.round === other.round ? ballot.proposer > other.proposer : ballot.round > other.round;
}

export const isAtLeast = (ballot: Ballot, other: Ballot | null): boolean =>
  other === null || !isAbove(other, ballot);

export const isSameBallot = (ballot: Ballot, other: Ballot | null): boolean =>
  ballot.round === other?.round && ballot.proposer === other.proposer;

/** Returns "the highest-numbered proposal among the responses" (section 2.2), if they report any. */
export function findHighest(reports: readonly (Proposal | null | undefined)[]): Proposal | undefined {
  const proposals = reports.filter((report) => report !== null && report !== undefined);
  return proposals.find(({ ballot }) => proposals.every((other) => isAtLeast(ballot, other.ballot)));
}

/** The acceptors of an instance of consensus. A quorum is a set of them that has enough weight. */
export interface Electorate {
  /** The names, sorted. */
  readonly acceptors: readonly ActorId[];
  /** The weight of each acceptor. If this is absent, each weighs 1, and the quorums are the majorities. */
  readonly weights?: readonly number[];
  /** The least weight of a quorum in each phase. */
  readonly phase1: number;
  readonly phase2: number;
}

export function createMajorityElectorate(acceptors: readonly ActorId[]): Electorate {
  const moreThanHalf = (acceptors.length + 1) / 2;
  return { acceptors: acceptors.toSorted(), phase1: moreThanHalf, phase2: moreThanHalf };
}

type Phase = 'phase1' | 'phase2';
type Actors = Pick<ReadonlySet<ActorId>, 'has'>;

export function isQuorum(electorate: Electorate, phase: Phase, actors: Actors): boolean {
  const { acceptors, weights } = electorate;
  const weight = acceptors.reduce(
    (sum, id, index) => sum + (actors.has(id) ? (weights?.[index] ?? 1) : 0),
    0,
  );
  return weight >= electorate[phase];
}

/** Returns whether every quorum has one of the actors, which is so if the other acceptors are no quorum. */
export function isInEveryQuorum(electorate: Electorate, phase: Phase, actors: Actors): boolean {
  return !isQuorum(electorate, phase, { has: (id) => !actors.has(id) });
}

/** Returns the names of all nine acceptors, and the initial electorate of a scenario. */
export function chooseAcceptors(
  choose: Choices,
  scenario: Scenario,
): { readonly names: readonly ActorId[]; readonly electorate: Electorate } {
  const names = choose.pick(ACCEPTOR_NAMES);
  const majorities = createMajorityElectorate(names.slice(0, scenario.acceptors));
  if (!choose.oneIn(4)) return { names, electorate: majorities };

  const weights = majorities.acceptors.map(() => choose.count(3));
  const total = weights.reduce((sum, weight) => sum + weight);
  const phase2 = 1 + choose.below(total);
  return { names, electorate: { ...majorities, weights, phase1: total - phase2 + 1, phase2 } };
}

/** Returns a few different ballots below `ballot`. There are none below the lowest ballot. */
export function chooseBallotsBelow(choose: Choices, ballot: Ballot): Ballot[] {
  return choose
    .some(PROPOSER_NAMES)
    .map((proposer) => ({ round: choose.upTo(ballot.round), proposer }))
    .filter((candidate) => isAbove(ballot, candidate));
}

export function chooseBallotAbove(choose: Choices, ballot: Ballot): Ballot {
  const rival = { round: ballot.round, proposer: choose.pick(PROPOSER_NAMES) };
  return isAbove(rival, ballot) && choose.oneIn(2) ? rival : { ...rival, round: choose.above(ballot.round) };
}

/** Returns the last ballot that a proposer has started before the run begins, if any. */
export function chooseStoredBallot(choose: Choices, proposer: ActorId): Ballot | null {
  return choose.below(4) === 0 ? null : { round: choose.above(choose.above(0)), proposer };
}
