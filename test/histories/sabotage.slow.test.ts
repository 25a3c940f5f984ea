/**
 * Shows that the comparison with brute force can fail: each fault planted in the checker must change a
 * result.
 */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import type { Operation } from '../../src/histories/format.ts';
import { Independence } from '../../src/histories/independence.ts';
import { Lookahead } from '../../src/histories/lookahead.ts';
import { pairOperations } from '../../src/histories/operations.ts';
import { Search } from '../../src/histories/search.ts';
import { explanation, histories } from './histories.ts';

const given = (await fc.sample(histories(6), { seed: 1993, numRuns: 1200 })).map((lines) => {
  const operations = pairOperations(lines);
  return { operations, expected: explanation(operations.operations) };
});

/** How many of the histories the checker gets wrong, in its verdict or in its explanation. */
function mistakes(
  change: (operations: readonly Operation[]) => readonly Operation[] = (same) => same,
): number {
  return given.filter(({ operations, expected }) => {
    const { violation } = checkHistory({ ...operations, operations: change(operations.operations) });
    const fitting = violation?.fitting.map((each) => JSON.stringify(each)).sort();
    return (
      violation?.line !== expected?.line || JSON.stringify(fitting) !== JSON.stringify(expected?.fitting)
    );
  }).length;
}

/** The private members of `Search`. */
interface Inside {
  readonly operations: readonly Operation[];
  readonly replies: number[];
  readonly readOnly: boolean[];
  readonly commands: number[];
  readonly successor: number[];
  readonly predecessor: number[];
  readonly state: number;
  readonly visited: Set<string>;
  readonly last: { readonly before: Inside['last'] } | null;
  readonly lastIndeterminate: number;
  makesLastRedundant(operation: number): boolean;
  enter(): 'finished' | 'visited' | 'new';
  fits(operation: number): boolean;
  findFittingRead(): number;
  backtrack(): number;
  recordProgress(reached: number): void;
}
const inside = Search.prototype as unknown as Inside;

/** Replaces a method of `Search` with `way`, which receives the original method as `right`. */
function instead<
  K extends 'enter' | 'fits' | 'findFittingRead' | 'backtrack' | 'recordProgress' | 'makesLastRedundant',
>(
  name: K,
  way: (
    search: Inside,
    right: (argument?: number) => ReturnType<Inside[K]>,
    argument: number,
  ) => ReturnType<Inside[K]>,
) {
  const right = inside[name] as (argument?: number) => ReturnType<Inside[K]>;
  const wrong = function (this: Inside, argument: number) {
    return way(this, (other = argument) => right.call(this, other), argument);
  };
  vi.spyOn(inside, name).mockImplementation(wrong as never);
}

/** Applies `change` to every search before it starts. */
function atFirst(change: (search: Inside) => void) {
  const begun = new WeakSet<Inside>();
  instead('enter', (search, right) => {
    if (!begun.has(search)) change(search);
    begun.add(search);
    return right();
  });
}

/** Makes the search identify a dead-end configuration by only a part of its key. */
function remembering(part: (configuration: string) => string) {
  atFirst((search) => {
    const { visited } = search;
    Object.assign(search, {
      visited: { has: (key: string) => visited.has(part(key)), add: (key: string) => visited.add(part(key)) },
    });
  });
}

const unanswered = (search: Inside, operation: number) => search.operations[operation]!.returned === null;

const faults: Record<string, () => void> = {
  'visited configurations are remembered without the state': () =>
    remembering((one) => one.replace(/^\d+/, '')),
  'visited configurations are remembered without the linearized operations': () =>
    remembering((one) => one.replace(/ .*$/, '')),
  'two indeterminate operations wait for each other': () =>
    instead('makesLastRedundant', (search, right, operation) =>
      search.lastIndeterminate >= 0 && unanswered(search, operation) ? true : right(),
    ),
  'nothing comes right after an indeterminate operation': () =>
    instead('makesLastRedundant', (search) => search.lastIndeterminate >= 0),
  'any reply fits': () => instead('fits', () => true),
  'the search never backtracks': () => instead('backtrack', () => -1),
  'an indeterminate operation never takes effect': () =>
    instead('fits', (search, right, operation) => !unanswered(search, operation) && right()),
  'an indeterminate operation takes effect before all else': () => {
    atFirst((search) => {
      search.operations.forEach((_, at) => {
        if (unanswered(search, at)) search.readOnly[at] = true;
      });
    });
  },
  'only one of equal indeterminate operations takes effect': () =>
    atFirst((search) => void search.successor.fill(-1)),
  'a value that is read is taken for one that nobody reads': () =>
    atFirst((search) => {
      const sets = search.operations.flatMap(({ command }, at) =>
        command.op === 'set' && unanswered(search, at) ? [at] : [],
      );
      for (const at of sets) search.commands[at] = search.commands[sets[0]!]!;
    }),
  'whatever fits takes effect at once': () => atFirst((search) => search.readOnly.fill(true)),
  'a read takes effect at once whether or not it fits': () =>
    instead('fits', (search, right, operation) => search.readOnly[operation] === true || right()),
  'the operation with the first reply takes effect first': () =>
    vi
      .spyOn(Independence.prototype, 'computeStubbornSet')
      .mockImplementation(({ first }) => new Set([first])),
  'of equal commands the one with the first reply takes effect first, whatever the replies': () =>
    atFirst((search) => {
      const last = new Map<number, number>();
      const answered = [...search.predecessor.keys()].filter((at) => !unanswered(search, at));
      for (const at of answered.sort(
        (a, b) => search.operations[a]!.returned! - search.operations[b]!.returned!,
      )) {
        search.predecessor[at] = last.get(search.commands[at]!) ?? -1;
        last.set(search.commands[at]!, at);
      }
    }),
  'no value is thought to be written that is still to be read': () => {
    const { findPendingAccesses } = Lookahead.prototype;
    vi.spyOn(Lookahead.prototype, 'findPendingAccesses').mockImplementation(function (
      this: Lookahead,
      key,
      window,
    ) {
      const pending = findPendingAccesses.call(this, key, window);
      return (
        pending && {
          ...pending,
          values: new Set(),
          accesses: { ...pending.accesses, overwrites: [], writesByValue: new Map() },
        }
      );
    });
  },
  'the last operation to be taken back is forgotten': () =>
    instead('backtrack', (search, right) => (search.last?.before ? right() : -1)),
  'the furthest order is taken for one that goes further': () =>
    instead('recordProgress', (search, right) =>
      right(Math.max(...search.operations.map((each) => each.returned ?? 0))),
    ),
};

describe('the comparison of the history checker with brute force', () => {
  afterEach(() => vi.restoreAllMocks());

  test('finds no difference without a planted fault', () => {
    expect(mistakes()).toBe(0);
    expect(given.filter(({ expected }) => expected).length).toBeGreaterThan(200);
  });

  test.each(Object.keys(faults))('detects the planted fault: %s', (name) => {
    faults[name]!();
    expect(mistakes()).toBeGreaterThan(0);
  });

  test('detects replies that are treated as later than they were', () => {
    const later = (operations: readonly Operation[]) =>
      operations.map((each) => ({ ...each, returned: each.returned && each.returned + 0.5 }));
    expect(mistakes(later)).toBeGreaterThan(0);
  });
});
