/** Packed states are widened in mid-run. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { budget } from '../../budget.ts';
import { byEngine, byOracle } from '../compare.ts';
import { type Counters, counters, expected } from '../counters.ts';

/** Explores a system and returns the number of words per state for each successive layout. */
function wordsInTurn(system: Counters) {
  const search = new BreadthFirstSearch(system);
  const words = new Map([[search.layout.bits, search.layout.words]]);
  while (!search.done) {
    search.run(1);
    words.set(search.layout.bits, search.layout.words);
  }
  return { search, words: [...words.values()] };
}

describe('widening in mid-run', () => {
  test.each([
    { limits: [9, 9, 9, 9], inert: 56, least: 3 },
    ...budget({
      ci: [],
      night: [
        { limits: [600, 20], inert: 50, least: 5 },
        { limits: [25, 25, 25], inert: 45, least: 3 },
        { limits: [2000], inert: 62, least: 5 },
        { limits: [100, 130], inert: 61, least: 5 },
      ],
    }),
  ])(
    'gives the right counts for $limits counters and $inert inert actors',
    async ({ limits, inert, least }) => {
      const system = counters(limits, inert);
      const { search, words } = wordsInTurn(system);
      const { states, transitions, depth } = search;
      expect({ distinctStates: states.size, transitions, diameter: depth }).toEqual(expected(limits));
      expect(words.length).toBeGreaterThan(least);
      const { verdict, counterexample, ...report } = await check(system, { enough: () => false });
      expect(report).toMatchObject(expected(limits));
      expect(verdict).toBe('violated');
      expect(counterexample?.length).toBe(expected(limits).diameter);
    },
  );

  test('grows states to as many words as they need', () => {
    expect(Math.max(...wordsInTurn(counters([25, 25, 25], 50)).words)).toBeGreaterThanOrEqual(3);
    const widest = wordsInTurn(counters([6, 6, 6, 6], 130));
    expect(widest.words[0]).toBe(6);
    expect(widest.words.at(-1)).toBe(6);
    const grown = wordsInTurn(counters([20, 20, 20], 118));
    expect(grown.words[0]).toBe(4);
    expect(grown.words.at(-1)).toBe(6);
    expect(grown.search.states.size).toBe(21 ** 3);
  });

  test('keeps every queued state at its index', () => {
    const search = new BreadthFirstSearch(counters([60, 60], 55));
    const before: string[] = [];
    let layouts = 0;
    let { bits } = search.layout;
    const read = (index: number) => {
      const locals = new Int32Array(search.layout.fields);
      search.layout.unpack(search.queue.read(index, new Int32Array(search.queue.recordWords)), 0, locals);
      return locals.join();
    };
    while (!search.done) {
      search.run(1);
      if (search.layout.bits !== bits) {
        layouts += 1;
        bits = search.layout.bits;
        before.forEach((text, index) => {
          if (read(index) !== text) throw new Error(`state ${index} was ${text}, and is ${read(index)}`);
        });
      }
      while (before.length < search.states.size) before.push(read(before.length));
    }
    expect(layouts).toBeGreaterThan(3);
    expect(new Set(before).size).toBe(61 * 61);
  });

  test('matches the reference checker with observer records and group crashes', async () => {
    const tight = counters([3, 3], 40);
    const system: Counters = {
      ...tight,
      actors: tight.actors.map((actor) =>
        actor.name.startsWith('c') ? { ...actor, restart: (count) => (count > 1 ? 1 : 0) } : actor,
      ),
      crashes: { budget: 2, groups: [['c0', 'c1'], ['c1']] },
      observers: [
        {
          name: 'history',
          initial: '',
          label: ({ actor, event }) => ((event as { type: string }).type === 'crash' ? 'x' : actor.slice(1)),
          observe: (record, label) => `${record}${label}`.slice(-5),
        },
      ],
    };
    expect(await byEngine(system)).toEqual(byOracle(system));
    const { words, search } = wordsInTurn(system);
    expect(words.length).toBeGreaterThan(3);
    expect(search.observers[0]?.records.values.length).toBeGreaterThan(40);
  });
});
