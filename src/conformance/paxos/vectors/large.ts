/**
 * Generates test vectors at sizes that no exhaustive search reaches: up to nine acceptors, many ballots, and
 * the rounds, names and values of the suite's random walks (spec/verification/random/). They are a fixed sample.
 */
import { RandomStream } from '../../../../model-check/internal.ts';
import {
  type Ballot,
  compareBallots,
  type Message,
  majorities,
  type PaxosConfiguration,
  type Proposal,
} from '../../../../spec/index.ts';
import {
  ACCEPTOR_NAMES,
  AWKWARD_VALUES,
  Choices,
  NUMBER_LIMIT,
  NUMBERS_PER_MOVE,
  PROPOSER_NAMES,
} from '../../../../spec/verification/random/choices.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import { type BareMachine, createMachine, type MealyMachine } from './machine.ts';

/** The inputs of the vectors in one file. */
export interface LargeSample {
  /** The end of the file's name, such as `large-5` for five acceptors. */
  readonly label: string;
  readonly machine: BareMachine;
  readonly inputs: readonly (readonly PaxosInput[])[];
}

/** Each size has names of another kind. */
const ACCEPTOR_SETS = [5, 6, 9].map((size, index) =>
  (ACCEPTOR_NAMES[index] as string[]).slice(0, size).sort(),
);
/** Some JSON libraries reject the null character, and long values would bloat the files. */
const VALUES = AWKWARD_VALUES.flat().filter((value) => value !== '' && value !== '\0' && value.length < 100);
/** What a promise reports: 0 stands for no proposal, and 1 to 3 for three proposals in ascending order. */
const RANKS = [0, 1, 2, 3];
const RANK_TRIPLES = RANKS.flatMap((a) => RANKS.flatMap((b) => RANKS.map((c) => [a, b, c])));
const THREE_DIFFERENT = RANK_TRIPLES.filter((ranks) => new Set([0, ...ranks]).size === 4);
/**
 * The last three reports of each quorum. A proposer may read its reports in the order of a hash table, so the
 * cases in which that order matters most occur ten more times, with other acceptors.
 */
const LAST_REPORTS = [...RANK_TRIPLES, ...Array.from({ length: 10 }, () => THREE_DIFFERENT).flat()];
const VECTORS_PER_FILE = LAST_REPORTS.length;
/** A proposer counts up to this round, so that it can get reports of rounds with one digit and with two. */
const PROPOSER_ROUND = 12;
const OTHER_LEARNER = 'l0';

/** Returns the samples for the role of a machine. They have crashes and nacks only if the configuration has. */
export function createLargeSamples(
  machine: MealyMachine,
  { crashes, nacks }: PaxosConfiguration,
): LargeSample[] {
  const { self } = machine;
  const random = new RandomStream(1, 0);
  const sample = (chooseInputs: (choose: Choices, index: number) => PaxosInput[]) =>
    Array.from({ length: VECTORS_PER_FILE }, (_, index) => {
      const choose = new Choices(
        Array.from({ length: NUMBERS_PER_MOVE }, () => random.nextIntBelow(NUMBER_LIMIT)),
      );
      return chooseInputs(choose, index).filter((input) => input !== 'restart' || crashes > 0);
    });
  if (self.role === 'acceptor')
    return [{ label: 'large', machine, inputs: sample((choose) => chooseRequests(choose, self.id)) }];

  return ACCEPTOR_SETS.map((acceptors, setIndex) => {
    const [label, quorums] = [`large-${acceptors.length}`, majorities(acceptors)];
    if (self.role === 'learner') {
      // The first file has a distinguished learner, and the learners of the other files hear from one.
      const context = { ...self, quorums, announcesTo: setIndex === 0 ? [OTHER_LEARNER] : [] };
      const inputs = sample((choose) => chooseVotes(choose, self.id, acceptors, setIndex > 0));
      return { label, machine: createMachine(context), inputs };
    }
    const context = { role: 'proposer' as const, id: self.id, acceptors, quorums };
    const inputs = sample((choose, index) =>
      choosePromises(choose, LAST_REPORTS[index]!, self.id, acceptors, nacks),
    );
    return { label, machine: createMachine(context), inputs };
  });
}

const receive = (message: Message): PaxosInput => ({ type: 'receive', message });

/** Returns four different values in any order, one of which is empty. */
const chooseValues = (choose: Choices) => choose.shuffle(['', ...choose.shuffle(VALUES).slice(0, 3)]);

/** Returns `count` proposals in neighbouring ballots. Proposals in one ballot have one value. */
function chooseProposals(choose: Choices, count: number): Proposal[] {
  const values = chooseValues(choose);
  const proposals: Proposal[] = [];
  while (proposals.length < count) {
    const ballot = choose.ballotNear(proposals.at(-1)?.ballot ?? null);
    const known = proposals.find((proposal) => compareBallots(proposal.ballot, ballot) === 0);
    proposals.push(known ?? { ballot, value: choose.pick(values) });
  }
  return proposals;
}

/** Returns requests for an acceptor. The last one is above all the others, and so reveals the last vote. */
function chooseRequests(choose: Choices, id: string): PaxosInput[] {
  const proposals = chooseProposals(choose, 16);
  const request = (ballot: Ballot) => ({ from: ballot.proposer, to: [id], ballot });
  const round = Math.max(...proposals.map(({ ballot }) => ballot.round)) + 1;
  return [
    ...proposals.flatMap(({ ballot, value }): PaxosInput[] => [
      receive(
        choose.oneIn(2)
          ? { type: 'accept', ...request(ballot), value }
          : { type: 'prepare', ...request(ballot) },
      ),
      ...(choose.oneIn(8) ? (['restart'] as const) : []),
    ]),
    receive({ type: 'prepare', ...request({ round, proposer: 'p1' }) }),
  ];
}

/** Returns votes for a learner: too few in each of several ballots and all in the highest, in any order. */
function chooseVotes(
  choose: Choices,
  id: string,
  acceptors: readonly string[],
  isInformed: boolean,
): PaxosInput[] {
  const proposals = [...new Set(chooseProposals(choose, 6))].sort((a, b) =>
    compareBallots(a.ballot, b.ballot),
  );
  const votesFor = (proposal: Proposal, count: number) =>
    choose
      .shuffle(acceptors)
      .slice(0, count)
      .map((from) => receive({ type: 'accepted', from, to: [id], ...proposal }));
  const chosen = proposals.pop() as Proposal;
  const losing = proposals.flatMap((proposal) => votesFor(proposal, acceptors.length / 2));
  const winning = votesFor(chosen, acceptors.length);
  const decision = receive({ type: 'decision', from: OTHER_LEARNER, to: [id], value: chosen.value });
  const decisions = isInformed && choose.oneIn(3) ? [decision, decision] : [];
  return choose.shuffle([...losing, ...winning, ...winning.slice(0, 2), ...decisions]);
}

/**
 * Returns the starts of a proposer's ballots, and the promises for its first and its last ballot. In the last ballot,
 * the promises before the last three of the quorum report at most the middle proposal, and those after the quorum come
 * too late to count. Some promises for the first ballot arrive only during the last.
 */
function choosePromises(
  choose: Choices,
  lastRanks: readonly number[],
  id: string,
  acceptors: readonly string[],
  hasNacks: boolean,
): PaxosInput[] {
  const [ownValue = '', ...values] = chooseValues(choose);
  const lowerBallots = [2, 9, 10, 11].flatMap((round) =>
    PROPOSER_NAMES.filter((name) => name !== id).map((proposer) => ({ round, proposer })),
  );
  const ballots = choose.shuffle(lowerBallots).slice(0, 3).sort(compareBallots);
  const reports = [null, ...ballots.map((ballot, rank) => ({ ballot, value: values[rank]! }))];
  const quorumSize = Math.floor(acceptors.length / 2) + 1;
  const ranks = [
    ...Array.from({ length: quorumSize - lastRanks.length }, () => choose.below(3)),
    ...lastRanks,
  ];

  const promises = choose.shuffle(acceptors).map((from, position) => {
    const ballot = { round: PROPOSER_ROUND, proposer: id };
    return receive({
      type: 'promise',
      from,
      to: [id],
      ballot,
      accepted: reports[ranks[position] ?? 3] ?? null,
    });
  });
  const first = { to: [id], ballot: { round: 1, proposer: id } };
  const old = choose
    .shuffle(acceptors)
    .map((from) => receive({ type: 'promise', from, ...first, accepted: null }));
  const earlyCount = choose.below(quorumSize + 1);
  const promised = { round: PROPOSER_ROUND - 3, proposer: 'q1' };
  const nack = receive({ type: 'nack', from: choose.pick(acceptors), ...first, promised });
  const staleNack = receive({
    type: 'nack',
    from: acceptors[0]!,
    ...first,
    promised: { ...promised, round: 2 },
  });
  const isRefused = hasNacks && choose.oneIn(2);
  const start: PaxosInput = { type: 'start', value: ownValue };
  // A promise that arrives twice must count once.
  const last = [...promises.slice(0, choose.below(2)), ...promises];
  for (const late of old.slice(earlyCount, earlyCount + choose.below(3)))
    last.splice(choose.below(quorumSize), 0, late);
  return [
    { type: 'start', value: choose.pick(VALUES) },
    ...old.slice(0, earlyCount),
    ...(isRefused ? [nack] : []),
    ...Array<PaxosInput>(PROPOSER_ROUND - 1 - (isRefused ? promised.round : 1)).fill(start),
    ...(hasNacks ? [staleNack] : []),
    ...(choose.oneIn(4) ? (['restart'] as const) : []),
    start,
    ...last,
  ];
}
