/**
 * The paper's argument, for servers that report their votes. A lemma fails at the wrong vote, whereas `agreement` needs
 * a second decision.
 *
 * Stricter lemmas would accuse correct servers: P2c fails for a leader that ships its whole log, and the paper's literal
 * acceptor may vote below its earlier vote.
 */
import { isSameJson } from '../../../model-check/internal.ts';
import { previewValue } from '../../support/input-error.ts';
import { formatList } from '../../support/words.ts';
import { listSlots, type SafetyProperty, type ServerView } from './properties.ts';
import { compareBallots, type Vote } from './votes.ts';

/** A value in a ballot, with the servers that have voted for it. */
interface Tally extends Vote {
  readonly voters: string[];
}

interface Slot {
  readonly tallies: readonly Tally[];
  /** The tallies that have a majority. */
  readonly chosen: readonly Tally[];
}

function countVotes(servers: readonly string[], views: readonly ServerView[], slot: number): Slot {
  const tallies: Tally[] = [];
  for (let index = 0; index < views.length; index++)
    for (const { ballot, value } of views[index]!.votes?.[slot] ?? []) {
      const same = tallies.find(
        (each) => compareBallots(each.ballot, ballot) === 0 && isSameJson(each.value, value),
      );
      if (same) same.voters.push(servers[index]!);
      else tallies.push({ ballot, value, voters: [servers[index]!] });
    }
  return { tallies, chosen: tallies.filter(({ voters }) => 2 * voters.length > servers.length) };
}

const describeTally = ({ voters, value, ballot }: Tally): string =>
  `${formatList(voters)} voted for ${previewValue(value)} in ballot ${previewValue(ballot)}`;

const findSecondValue: SafetyProperty['check'] = (servers, views, slots = listSlots(views)) => {
  for (const slot of slots) {
    const { tallies } = countVotes(servers, views, slot);
    for (const first of tallies) {
      const second = tallies.find(
        (each) => each !== first && compareBallots(each.ballot, first.ballot) === 0,
      );
      if (second) return `in slot ${slot}, ${describeTally(first)}, but ${describeTally(second)}`;
    }
  }
  return undefined;
};

const findOverruledChoice: SafetyProperty['check'] = (servers, views, slots = listSlots(views)) => {
  for (const slot of slots) {
    const { tallies, chosen } = countVotes(servers, views, slot);
    for (const choice of chosen) {
      const rival = tallies.find(
        ({ ballot, value }) => compareBallots(ballot, choice.ballot) > 0 && !isSameJson(value, choice.value),
      );
      if (rival)
        return `in slot ${slot}, ${describeTally(choice)}, which is a majority, but ${describeTally(rival)}`;
    }
  }
  return undefined;
};

const findUnchosenDecision: SafetyProperty['check'] = (servers, views, slots = listSlots(views)) => {
  for (const slot of slots) {
    const { tallies, chosen } = countVotes(servers, views, slot);
    const index = views.findIndex(
      ({ decided }) => slot in decided && !chosen.some(({ value }) => isSameJson(value, decided[slot])),
    );
    if (index === -1) continue;
    const votes = tallies.map(describeTally).join('; ') || 'no server has reported a vote in that slot';
    return `in slot ${slot}, ${servers[index]} has decided ${previewValue(views[index]!.decided[slot])}, for which no majority has voted in one ballot: ${votes}`;
  }
  return undefined;
};

export const LEMMAS: readonly SafetyProperty[] = [
  { name: 'one-value-per-ballot', statement: 'A ballot has one value in a slot.', check: findSecondValue },
  {
    name: 'P2a',
    statement: 'Once a value is chosen, all votes in higher ballots have that value.',
    check: findOverruledChoice,
  },
  { name: 'decided-is-chosen', statement: 'Only a chosen value is decided.', check: findUnchosenDecision },
].map((lemma) => ({ ...lemma, kind: 'lemma' }));

export const isLemma = (name: string): boolean => LEMMAS.some((lemma) => lemma.name === name);
