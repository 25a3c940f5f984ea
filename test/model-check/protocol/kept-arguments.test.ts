/** A cache may keep any object that a function has got, so no later run may get that object and change it. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { checkTuned } from '../compare.ts';
import type { Any } from '../untyped.ts';
import { actor, alone, always, choose, system } from './helpers.ts';

const ONLY_TRIES = { runsBeforeReuse: 0, auditsSlots: false };

const createCache = (keyOf: (value: Any) => unknown) => {
  const cache = new Map();
  return (value: Any) => cache.getOrInsert(keyOf(value), { value }).value;
};

describe('a cache that keeps its argument gets the verdict of a plain run', () => {
  /** The first counter leads the second by 7 at its limit after 33 steps. */
  const race = (
    start: () => Any,
    countOf: (value: Any) => number,
    raise: (self: Any, name: string) => unknown,
  ) => {
    const remember = createCache(countOf);
    const steps = {
      lead: (self: Any) => void (countOf(self.first) < 20 && raise(self, 'first')),
      follow: (self: Any) => void (countOf(self.second) < countOf(self.first) && raise(self, 'second')),
    };
    const holds = ({ first, second }: Any) => {
      const [ahead, behind] = [first, second].map(remember).map(countOf);
      return ahead! < 20 || ahead! - behind! !== 7;
    };
    return alone({ state: { first: start(), second: start() }, steps }, holds);
  };

  test.each<[string, Parameters<typeof race>]>([
    ['a record', [() => ({ count: 0 }), ({ count }) => count, (self, name) => self[name].count++]],
    ['a list', [() => [], ({ length }) => length, (self, name) => self[name].push(1)]],
    ['a tuple', [() => [0], ([count]) => count, (self, name) => self[name][0]++]],
  ])('%s that a claim has got', async (_, parts) => {
    expect((await check(race(...parts))).counterexample?.length).toBe(33);
  });

  test('a record that a handler has changed before', async () => {
    const remember = createCache(({ count }) => count);
    const step = (self: Any) => {
      if (self.next.count === 40) return;
      self.next.count++;
      self.seen = remember(self.next).count;
      self.next = { ...self.next };
    };
    const design = alone(
      { state: { next: { count: 0 }, seen: 0 }, steps: { step } },
      ({ next, seen }) => seen === next.count,
    );
    const { counterexample, distinctStates } = await checkTuned(design, ONLY_TRIES);
    expect([counterexample, distinctStates]).toEqual([undefined, 41]);
  });
});

describe('a cache keeps a record that a later run changes in place', () => {
  const places: [string, object, (self: Any) => Any][] = [
    ['in a field', { point: { x: 0 } }, ({ point }) => point],
    [
      'in a list',
      { points: [] },
      ({ points }) => points.find(() => true) ?? points[points.push({ x: 0 }) - 1],
    ],
    ['in a table that grows', { points: {} }, ({ points }) => (points.first ??= { x: 0 })],
  ];

  // The cache is first used after `delay` steps, when the checker has already found the hidden state unchanged.
  describe.each([0, 300])('after %i steps', (delay) => {
    function createHandlers(find: (self: Any) => Any) {
      const remember = createCache(({ x }) => x);
      const look = (self: Any) => {
        if (self.time < delay) self.time++;
        else if (remember(find(self)).x !== find(self).x) self.isStale = true;
      };
      const move = (self: Any) => {
        if (self.time === delay && find(self).x < 12) find(self).x++;
      };
      return { look, move };
    }

    async function expectNoStaleRecord(fields: object, steps: Any) {
      const state = { ...fields, time: 0, isStale: false };
      const report = await check(alone({ state, steps }, ({ isStale }) => !isStale));
      expect(report.counterexample).toBeUndefined();
      expect(report.distinctStates).toBeGreaterThanOrEqual(delay + 13);
    }

    test.each(places)('%s, by another handler', (_, fields, find) =>
      expectNoStaleRecord(fields, createHandlers(find)),
    );

    test.each(places)('%s, by the same handler', (_, fields, find) => {
      const { look, move } = createHandlers(find);
      return expectNoStaleRecord(fields, {
        step: (self: Any) => (choose([true, false]) ? look(self) : move(self)),
      });
    });
  });

  test('in a gathered message', async () => {
    const remember = createCache(({ x }) => x);
    const vote = (self: Any, send: Any) => {
      if (!self.hasVoted) send('counter', { type: 'vote', point: { x: 0 } });
      self.hasVoted = true;
    };
    const voters = ['first', 'second'].map((name) =>
      actor(name, { state: { hasVoted: false }, steps: { vote } }),
    );
    const handle = (self: Any, votes: Any[]) => {
      if (votes.length === 1) self.isStale = remember(votes[0].point).x !== 0;
      else for (const { point } of votes) self.sum = ++point.x;
    };
    const gather = { vote: { from: [['first', 'second']], handle } };
    const counter = actor('counter', { state: { isStale: false, sum: 0 }, gather });
    const properties = [always('fresh', [counter], ({ isStale }: Any) => !isStale)];
    const report = await check(system('votes', { actors: [...voters, counter], properties }));
    expect([report.counterexample, report.distinctStates]).toEqual([undefined, 5]);
  });
});
