/** A saved and resumed search must end like an uninterrupted one. Corrupted checkpoints must be detected. */

import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { EntryKind, ReplayLog } from '../../../model-check/gateway/replay-log.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type { Report } from '../../../model-check/report/report.ts';
import type { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { type Checkpoint, createCheckpoint, resumeSearch } from '../../../model-check/search/checkpoint.ts';
import { keyToState, stateToKey } from '../../../model-check/states/hash.ts';
import type { Envelope } from '../../../model-check/system/system.ts';
import { budget, everyNth } from '../../budget.ts';
import { type Counters, counters, countsOf, neverReached } from '../counters.ts';
import {
  bothWays,
  type Copy,
  copyOf,
  explored,
  fixed,
  halfWay,
  savedRun,
  small,
  smallExtended,
  smallSymmetric,
  smallSymmetricExtended,
  whole,
} from '../saved.ts';

describe.each([
  ['random systems', small, budget({ ci: 10, night: 30 })],
  ['random systems by symmetry', smallSymmetric, budget({ ci: 5, night: 15 })],
  ['random systems with links and actions', smallExtended, budget({ ci: 10, night: 50 })],
  [
    'random systems with links and actions, by symmetry',
    smallSymmetricExtended,
    budget({ ci: 25, night: 300 }),
  ],
] as const)('%s, saved and resumed', (_name, systems, numRuns) => {
  test('once at any point, end like an uninterrupted search', async () => {
    await fc.assert(
      fc.property(systems as typeof small, fc.integer({ min: 1, max: 30 }), (system, stop) => {
        const { stopped, straight } = bothWays<never, never, never>(system as never, 20, (at) => at === stop);
        expect(stopped).toEqual(straight);
      }),
      { numRuns },
    );
  });

  test('repeatedly, end like an uninterrupted search', async () => {
    await fc.assert(
      fc.property(systems as typeof small, (system) => {
        const { stopped, straight } = bothWays<never, never, never>(system as never, 5, () => true);
        expect(stopped).toEqual(straight);
      }),
      { numRuns: numRuns / 5 },
    );
  });
});

type Change = (copy: Copy, search: BreadthFirstSearch<unknown, Envelope, unknown>) => Copy;
const unchanged: Change = (copy) => copy;

/** Whether a search that resumes from a changed copy is rejected, or ends differently from the original. */
function differs(system: (typeof fixed)[number], change: Change): boolean {
  const search = halfWay(system);
  if (!search) return false;
  try {
    const run = savedRun(change(copyOf(createCheckpoint(search, 0, undefined)), search));
    const end = whole(explored(resumeSearch(system.build(), run), 1000));
    expect(end).toEqual(whole(explored(search, 1000)));
    return false;
  } catch {
    return true;
  }
}

/** Expects a difference in some system, in which there is none without the change and without mocks. */
function expectNoticed(change: Change): void {
  // The last systems have both actions and symmetry, which some changes need to show.
  const witness = fixed.findLast((system) => differs(system, change));
  expect(witness).toBeDefined();
  vi.restoreAllMocks();
  expect(differs(witness as (typeof fixed)[number], unchanged)).toBe(false);
}

/** The states not yet expanded, each with its note; the arrays are parts of the copy. */
function records(
  { words }: Copy,
  { queue, frontier }: BreadthFirstSearch<unknown, Envelope, unknown>,
): Int32Array[] {
  const from = words.length - frontier * queue.recordWords;
  return Array.from({ length: frontier }, (_, at) =>
    words.subarray(from + at * queue.recordWords, from + (at + 1) * queue.recordWords),
  );
}

describe('the comparison of resumed and uninterrupted searches', () => {
  test('finds no difference for an unchanged checkpoint', () => {
    expect(fixed.filter(halfWay).length).toBeGreaterThan(20);
    expect(everyNth(fixed, 3).some((system) => differs(system, unchanged))).toBe(false);
  });

  test.each<[string, Change]>([
    [
      'a source sleeps that was awake',
      (copy, search) => {
        for (const record of records(copy, search)) record[record.length - 1] = -1;
        return copy;
      },
    ],
    [
      'a state has the note of the next',
      (copy, search) => {
        const all = records(copy, search);
        all.forEach((record, at) => {
          record[record.length - 1] = (all[at + 1] ?? record)[record.length - 1] as number;
        });
        return copy;
      },
    ],
    [
      'a state is another',
      (copy, { layout }) => {
        const at = copy.position.journal + (copy.position.states >> 1) * layout.words;
        keyToState(copy.words, at, layout.words);
        layout.flip(0, 1, copy.words, at);
        stateToKey(copy.words, at, layout.words);
        return copy;
      },
    ],
    [
      'a state is twice there, and another not',
      ({ position, words }, { layout }) => {
        words.copyWithin(position.journal + layout.words, position.journal, position.journal + layout.words);
        return { position, words };
      },
    ],
    [
      'a state that was found is left out of those to expand',
      (copy) => ({ ...copy, position: { ...copy.position, cursor: copy.position.cursor + 1 } }),
    ],
    [
      'a local state has the number of another',
      (copy, search) => {
        const locals = new Int32Array(search.layout.fields);
        for (const record of records(copy, search)) {
          search.layout.unpack(record, 0, locals);
          if ((locals[0] as number) < 2) search.layout.flip(0, 1, record, 0);
        }
        return copy;
      },
    ],
    [
      'an entry of the journal is left out',
      (copy) => {
        const { entries, rest } = journalIn(copy);
        return withJournal(copy, [...entries.slice(0, 1), ...entries.slice(2)], rest);
      },
    ],
    [
      'two entries of the journal change places',
      (copy) => {
        const { entries, rest } = journalIn(copy);
        return withJournal(copy, [...entries.slice(0, -2), ...entries.slice(-2).reverse()], rest);
      },
    ],
  ])('detects: %s', (_name, change) => {
    expectNoticed(change);
  });

  afterEach(() => {
    vi.restoreAllMocks();
  });

  test.each(Object.entries(EntryKind))(
    'detects a replay log that omits entries of kind %s',
    (_name, kind) => {
      const { append } = ReplayLog.prototype;
      vi.spyOn(ReplayLog.prototype, 'append').mockImplementation(function (
        this: ReplayLog,
        noted,
        values,
        more,
      ) {
        if (noted !== kind) append.call(this, noted, values, more);
      });
      expectNoticed(unchanged);
    },
  );
});

function journalIn({ position, words }: Copy): { entries: Int32Array[]; rest: Int32Array } {
  const entries: Int32Array[] = [];
  for (let at = 0; at < position.journal; at += (entries.at(-1) as Int32Array).length)
    entries.push(words.subarray(at, at + 2 + (words[at + 1] as number)));
  return { entries, rest: words.subarray(position.journal) };
}

function withJournal({ position }: Copy, entries: readonly Int32Array[], rest: Int32Array): Copy {
  const words = [...entries, rest].flatMap((each) => [...each]);
  return { position: { ...position, journal: words.length - rest.length }, words: Int32Array.from(words) };
}

describe('check', () => {
  /** Four counters to `limit`; violated in one state in the middle of a level. */
  const four = (limit: number, wrong: number): Counters => ({
    ...counters(Array(4).fill(limit), 0),
    properties: [neverReached('all at once', countsOf(4), (counts) => counts.every((at) => at === wrong))],
  });
  const timeless = ({ seconds: _s, statesPerSecond: _p, peakMemoryBytes: _m, ...report }: Report) => report;

  test('finishes the level of a violation even if it is saved and resumed within that level', async () => {
    const system = four(14, 6);
    const straight = await check(system);
    expect(straight).toMatchObject({ stopped: 'a violation was found', diameter: 24 });
    let found = 0;
    for (let back = 200; back < 1800; back += 400) {
      const copies: Copy[] = [];
      const save = (saved: Checkpoint) => copies.push(copyOf(saved));
      const maxStates = straight.distinctStates - back;
      const first = await searchSystem(system, { maxStates, checkpoints: { every: 1e9, save } });
      if (first.stopped === 'a violation was found') continue;
      expect(copies.length).toBe(1);
      if (first.verdict === 'violated') found += 1;
      const rest = await searchSystem(system, { resume: savedRun(copies[0] as Copy) });
      expect(timeless(rest)).toEqual(timeless(straight));
    }
    expect(found).toBeGreaterThan(0);
  });

  test('saves at the given interval, and not at the end', async () => {
    const saved: number[] = [];
    const save = ({ position }: Checkpoint) => saved.push(position.cursor);
    const report = await searchSystem(four(9, 10), { checkpoints: { every: 0, save } });
    expect(saved.length).toBeGreaterThan(30);
    expect(saved).toEqual([...new Set(saved)].sort((a, b) => a - b));
    expect(saved.at(-1)).toBeLessThan(report.distinctStates);
  });
});
