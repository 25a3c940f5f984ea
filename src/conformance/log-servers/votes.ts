/** The votes that a server may report. The checker remembers every vote of a run, also across crashes. */
import { z } from 'zod';
import { isSameJson } from '../../../model-check/internal.ts';

const Ballot = z.union([z.number(), z.array(z.union([z.number(), z.string()])).min(1)]);
export type Ballot = z.infer<typeof Ballot>;
type Items = Exclude<Ballot, number>;

export const ReportedVote = z.tuple([z.int().min(0), Ballot, z.unknown().nonoptional()], {
  error: 'expected [slot, ballot, command]',
});

export interface Vote {
  readonly ballot: Ballot;
  readonly value: unknown;
}

/** The distinct votes of one server in each slot, oldest first. */
export type VotesBySlot = Readonly<Record<string, readonly Vote[]>>;

/** Compares item by item. A number is lower than a string, and a list is lower than one that continues it. */
export function compareBallots(first: Ballot, second: Ballot): number {
  if (typeof first === 'number' && typeof second === 'number') return first - second;
  const [firstItems, secondItems] = [first, second].map((each) =>
    typeof each === 'number' ? [each] : each,
  ) as [Items, Items];
  for (const [index, item] of firstItems.entries()) {
    const other = secondItems[index];
    if (other === undefined) break;
    if (typeof item !== typeof other) return typeof item === 'number' ? -1 : 1;
    if (item !== other) return item < other ? -1 : 1;
  }
  return firstItems.length - secondItems.length;
}

/** Returns the same object if no vote is new. */
export function addVotes(known: VotesBySlot, reported: readonly z.infer<typeof ReportedVote>[]): VotesBySlot {
  let votes = known;
  for (const [slot, ballot, value] of reported) {
    const inSlot = votes[slot] ?? [];
    if (inSlot.some((vote) => compareBallots(vote.ballot, ballot) === 0 && isSameJson(vote.value, value)))
      continue;
    if (votes === known) votes = { ...known };
    (votes as Record<number, readonly Vote[]>)[slot] = [...inSlot, { ballot, value }];
  }
  return votes;
}
