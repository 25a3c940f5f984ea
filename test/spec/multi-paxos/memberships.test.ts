/**
 * The proof trusts the functions that find the acceptors of a slot. These tests compare them with a naive model, which
 * executes the log slot by slot, on histories of up to 1,200 changes.
 */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Decided } from '../../../spec/multi-paxos/entry.ts';
import type { Change, Members, Membership } from '../../../spec/multi-paxos/reconfiguration.ts';
import * as shipped from '../../../spec/multi-paxos/reconfiguration.ts';
import { majorities } from '../../../spec/quorum.ts';
import { createChangeEntry } from '../../../spec/verification/random/chosen-log.ts';

const NAMES = Array.from({ length: 11 }, (_, index) => `a${index + 1}`);
/** These quorums are no majorities, so that a test notices if the initial ones are computed. */
const INITIAL: Members = {
  since: 0,
  acceptors: ['a1', 'a2'],
  quorums: { phase1: [['a1', 'a2']], phase2: [['a1'], ['a2']] },
};

interface Shape {
  readonly changeCount: number;
  readonly changesAfter: number;
  /** The number of no-ops before the first entry. */
  readonly skipped: number;
}

/** Returns a log in which about every fifth change is stale, with the members after each of its entries. */
async function createHistory({ changeCount, changesAfter, skipped }: Shape, seed: number) {
  const numbers = await fc.sample(fc.noBias(fc.nat(2 ** 20)), { numRuns: 5000, seed });
  let drawCount = 0;
  const below = (limit: number) => numbers[drawCount++ % numbers.length]! % limit;
  const shuffle = <T>(items: readonly T[]) =>
    items
      .map((item) => ({ item, key: below(2 ** 20) }))
      .sort((a, b) => a.key - b.key)
      .map(({ item }) => item);

  const decided: Decided[] = [];
  const changes: Change[] = [];
  const membersAfter = [INITIAL];
  while (changes.length < changeCount) {
    const slot = skipped + decided.length + 1;
    const current = membersAfter.at(-1)!;
    const after = below(5) === 0 ? (changes[below(changes.length + 1)]?.slot ?? 0) : current.since;
    const acceptors = shuffle(NAMES)
      .slice(0, 1 + below(below(50) === 0 ? 7 : 3))
      .sort();
    const entry = below(3) === 0 ? { value: 'c1:1:x' } : createChangeEntry(acceptors, after);
    decided.push({ slot, value: entry.value });
    if (entry.change) changes.push({ slot, ...entry.change });
    const takesEffect = entry.change !== undefined && after === current.since;
    membersAfter.push(takesEffect ? { since: slot, acceptors, quorums: majorities(acceptors) } : current);
  }

  // Index i stands for the slot `start + i`. Earlier slots have the first members, and later ones the last.
  const start = skipped + changesAfter;
  const indexOf = (slot: number) => Math.min(Math.max(slot - start, 0), membersAfter.length - 1);
  const ends = [0, 1, 2, decided.length - 1, decided.length, decided.length + 1];
  const indices = [...ends, ...Array.from({ length: 12 }, () => below(decided.length + 1))];
  return {
    context: { acceptors: INITIAL.acceptors, quorums: INITIAL.quorums, changesAfter } satisfies Membership,
    decided: shuffle(decided),
    changes,
    /** An actor's list may have any order, and repetitions. */
    orders: [changes, shuffle([...changes, ...changes.filter(() => below(9) === 0)])],
    slots: [1, ...indices.map((index) => Math.max(start + index, 1))],
    membersOf: (first: number, last: number) => [
      ...new Set(membersAfter.slice(indexOf(first), indexOf(last) + 1)),
    ],
    lastSlotOf(since: number) {
      const index = membersAfter.findIndex((members) => members.since > since);
      return index < 0 ? Number.POSITIVE_INFINITY : start + index - 1;
    },
  };
}

const histories = await Promise.all(
  [
    ...[0, 1, 2, 3, 5, 8].flatMap((changeCount) =>
      [1, 2, 3].map((changesAfter) => ({ changeCount, changesAfter, skipped: 0 })),
    ),
    { changeCount: 150, changesAfter: 1000, skipped: 2 ** 32 - 100 },
    { changeCount: 400, changesAfter: 1, skipped: 0 },
    { changeCount: 1200, changesAfter: 64, skipped: 0 },
  ].map(createHistory),
);

type Functions = typeof shipped;

/** Yields the name of a function, its result, and the naive model's result. */
function* listComparisons(functions: Functions): Generator<[keyof Functions, unknown, unknown]> {
  for (const { context, decided, changes, orders, slots, membersOf, lastSlotOf } of histories) {
    const log = decided.reduce(functions.withDecided, [] as readonly Decided[]);
    yield ['cachedChangesIn', functions.cachedChangesIn(log), changes];
    yield ['changesIn', functions.changesIn(log), changes];
    const effectiveSlots = membersOf(1, Number.POSITIVE_INFINITY)
      .slice(1)
      .map(({ since }) => since);
    for (const known of orders) {
      yield ['effectiveChanges', functions.effectiveChanges(known).map(({ slot }) => slot), effectiveSlots];
      for (const [index, slot] of slots.entries()) {
        const [members] = membersOf(slot, slot);
        const covered = members!.since;
        yield ['membersAt', functions.membersAt(context, known, slot), members];
        yield [
          'lastCoveredSlot',
          functions.lastCoveredSlot(context, { changes: known, covered }),
          lastSlotOf(covered),
        ];
        const last = index % 3 === 0 ? undefined : slot + index * context.changesAfter;
        yield [
          'membersFrom',
          functions.membersFrom(context, known, slot, last),
          membersOf(slot, last ?? Number.POSITIVE_INFINITY),
        ];
      }
    }
  }
}

function compare(functions: Functions): { wrongFunction?: string; equalCount: number } {
  let equalCount = 0;
  for (const [name, actual, expected] of listComparisons(functions)) {
    if (!isDeepStrictEqual(actual, expected)) return { wrongFunction: name, equalCount };
    equalCount += 1;
  }
  return { equalCount };
}

test('the acceptors of a slot are those of the naive model', () => {
  expect(compare(shipped)).toEqual({ equalCount: 2478 });
  expect(histories.at(-1)!.membersOf(1, Number.POSITIVE_INFINITY).length).toBeGreaterThan(900);
});

// biome-ignore format: one fault on each line
test.each<[string, Partial<Functions>]>([
  ['only the last 100 changes are searched', { membersAt: (context, changes, slot) => shipped.membersAt(context, changes.slice(-100), slot) }],
  ['slots have 32 bits', { membersAt: (context, changes, slot) => shipped.membersAt(context, changes, slot >>> 0) }],
  ['at most 64 memberships are returned', { membersFrom: (...args) => shipped.membersFrom(...args).slice(0, 64) }],
  ['a stale change takes effect', { effectiveChanges: (changes) => changes.toSorted((a, b) => a.slot - b.slot) }],
  ['a ballot covers one slot too many', { lastCoveredSlot: (...args) => shipped.lastCoveredSlot(...args) + 1 }],
  ['the cache keeps 128 changes', { cachedChangesIn: (decided) => shipped.cachedChangesIn(decided).slice(-128) }],
])('the comparison notices if %s', (_name, fault) => {
  expect(compare({ ...shipped, ...fault }).wrongFunction).toBe(Object.keys(fault)[0]);
});

test.each(NAMES.map((_, index) => index + 1))(
  'the majorities of %i acceptors are the smallest sets of more than half',
  (size) => {
    const names = NAMES.slice(0, size);
    const expected = Array.from({ length: 2 ** size }, (_, bits) =>
      names.filter((_name, index) => bits & (1 << index)),
    )
      .filter(({ length }) => 2 * length > size && 2 * (length - 1) <= size)
      .map(String);
    for (const family of Object.values(majorities(names)))
      expect(family.map(String).sort()).toEqual(expected.sort());
  },
);
