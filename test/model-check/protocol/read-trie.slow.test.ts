/** A search runs a handler once for the values that it reads. The simple checker runs it in every state. */
import { afterEach, expect, test, vi } from 'vitest';
import { LivenessSearch } from '../../../model-check/eventually/eventually.ts';
import { check, exploreByReference, protocol } from '../../../model-check/index.ts';
import { canonical } from '../../../model-check/json/canonical.ts';
import { Observation } from '../../../model-check/protocol/parts/observation.ts';
import { ReadTrie } from '../../../model-check/protocol/parts/read-trie.ts';
import { canonicalText } from '../../../model-check/reference/state.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from '../../../model-check/reference/steps.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { budget } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { type Any, type AnySystem, prototypeOf } from '../untyped.ts';
import {
  actor,
  alone,
  checkAll,
  choose,
  eventually,
  expectReplay,
  lengthsOf,
  range,
  system,
} from './helpers.ts';
import { randomRecords } from './random-records.ts';

const SEEDS = range(budget({ ci: 60, night: 1500 }));
const MAX_STATES = 600;
const ONLY_TRIE = { runsBeforeReuse: 0, callsPerVerification: Infinity };
const OBSERVE_ALL = { ...ONLY_TRIE, runsPerObservation: 1 };

afterEach(() => {
  vi.restoreAllMocks();
});

/** Returns undefined if the system has too many states. */
function summarizeByReference(system: AnySystem) {
  const states = new Map(initialStatesUnvalidated(system).map((state) => [canonicalText(state), state]));
  for (const state of states.values()) {
    for (const { next } of stepsFromUnvalidated(system, state)) states.set(canonicalText(next), next);
    if (states.size > MAX_STATES) return undefined;
  }
  const worlds = new Set([...states.values()].map(({ actors }) => canonical(actors['world']!.state)));
  const { transitions, found } = exploreByReference(system);
  return { summary: { states: states.size, transitions, worlds: [...worlds].sort() }, found };
}

/** The search has no test of purity, which would notice many faults before the comparison does. */
function summarizeBySearch(system: AnySystem) {
  const search = new BreadthFirstSearch(system, { tuning: OBSERVE_ALL });
  while (!search.done && search.size <= MAX_STATES) search.run(1);
  const worlds = search.tabulation.actors[0]!.states.values.map(canonical).sort();
  return { states: search.size, transitions: search.transitions, worlds };
}

const samples = SEEDS.flatMap((seed) => {
  const system = randomRecords(seed);
  const expected = summarizeByReference(system);
  return expected ? [{ system, ...expected }] : [];
});

test('the states and transitions are those of the simple checker', () => {
  const applyLeaf = vi.spyOn(ReadTrie.prototype, 'applyLeaf');
  const add = vi.spyOn(ReadTrie.prototype, 'add');
  expect(samples.length).toBeGreaterThan(SEEDS.length / 2);
  let reuses = 0;
  for (const { system, summary } of samples) {
    expect(summarizeBySearch(system), system.name).toEqual(summary);
    reuses += applyLeaf.mock.calls.length - add.mock.calls.length;
    vi.clearAllMocks();
  }
  expect(reuses).toBeGreaterThan(100 * samples.length);
});

test('a whole check finds the same violations, and they replay', async () => {
  let violations = 0;
  for (const { system, found } of samples.filter((_, index) => index % 3 === 0)) {
    const report = await checkTuned(system, OBSERVE_ALL, { enough: () => false });
    expect(lengthsOf(report), system.name).toEqual(found);
    if (!report.counterexample) continue;
    expectReplay(system, report);
    violations++;
  }
  expect(violations).toBeGreaterThan(0);
});

const { add } = ReadTrie.prototype;

function addWithoutLastScalar(this: ReadTrie, ...[log, leaf]: Parameters<typeof add>) {
  const last = log.at(-1)!;
  add.call(this, 'token' in last && last.token < 0 ? log.slice(0, -1) : log, leaf);
}

const keepsEqualScalar = (tree: Any, { part }: Any, index: number, scalar: number) =>
  scalar === tree.childOf(part, index);

test.each([
  ['the last read of a run is missed', ReadTrie, 'add', addWithoutLastScalar],
  ['an assignment of the old value is taken for no write', Observation, 'keepsScalar', keepsEqualScalar],
  ['a read through a descriptor is missed', Observation, 'hideGetters', (object: object) => object],
  ['a read by structuredClone is missed', Observation, 'includesReadsOf', () => true],
  ['a read by inspect is missed', Observation, 'isFaithful', () => true],
])('planted fault is detected: %s', (_, owner, method, fault) => {
  vi.spyOn(prototypeOf(owner), method).mockImplementation(fault);
  const compareAll = () => {
    for (const { system, summary } of samples) expect(summarizeBySearch(system)).toEqual(summary);
  };
  expect(compareAll).toThrow(/^expected \{ .* to deeply equal \{ /);
});

type Row = { count: number };

/** Returns a design with 3 ** rowCount states, whose handler reads one of that many counters. */
function counters(increment: (row: Row, self: { rows: Row[] }) => void, rowCount = 7) {
  const state = { rows: range(rowCount).map(() => ({ count: 0 })), unread: 0 };
  return alone({ state, steps: { tick: (self) => increment(self.rows[choose(range(rowCount))], self) } });
}

test('without verification, the calls of a handler do not grow with the states', () => {
  let calls = 0;
  const search = new BreadthFirstSearch(
    counters((row) => {
      calls++;
      if (row.count < 2) row.count++;
    }),
    { tuning: ONLY_TRIE },
  );
  while (!search.done) search.run(Infinity);
  expect(search.size).toBe(3 ** 7);
  expect(calls).toBeLessThan(1000);
});

test('a second check of a system does not use what the first has observed', async () => {
  let limit = 2;
  const design = counters((row) => {
    if (row.count < limit) row.count++;
  });
  expect((await checkTuned(design, ONLY_TRIE)).distinctStates).toBe(3 ** 7);
  limit = 1;
  expect((await checkTuned(design, ONLY_TRIE)).distinctStates).toBe(2 ** 7);
});

test('the test of purity runs the handler, and so notices a missed read', async () => {
  vi.spyOn(ReadTrie.prototype, 'add').mockImplementation(addWithoutLastScalar);
  const design = counters((row) => {
    if (row.count < 2) row.count++;
  });
  await expect(checkTuned(design, ONLY_TRIE)).rejects.toThrow('a repeated call returned a different result');
});

test.each([
  { limit: 10_000, rowCount: 7, options: {} },
  { limit: 10_000, rowCount: 7, options: { reduce: true } },
  { limit: 40_000, rowCount: 9, options: {} },
])('a hidden counter is noticed in a handler that reads little: %o', async ({ limit, rowCount, options }) => {
  let calls = 0;
  const design = counters((row) => {
    if (row.count < (calls++ < limit ? 2 : 1)) row.count++;
  }, rowCount);
  await expect(checkAll(design, options)).rejects.toThrow(/node .* must be pure/);
});

test('one wrong result late in the search is noticed', () => {
  let calls = 0;
  const design = counters((row) => {
    if (++calls === 25_000) row.count = -1;
    else if (row.count < 2) row.count++;
  }, /* rowCount */ 9);
  const search = new BreadthFirstSearch(design);
  const searchAll = () => {
    while (!search.done) search.run(Infinity);
  };
  expect(searchAll).toThrow(/^the handler "tick" of node in .* must be pure/);
});

test('a dependence on the order of keys is noticed in the few states in which it matters', async () => {
  // With sorted keys, the handler never reads the other rows, so these states share their leaf with all others.
  const design = counters((row, self) => {
    const isBlocked = Object.keys(self)[0] !== 'rows' && self.rows.slice(1).every(({ count }) => count === 2);
    if (row.count < 2 && !isBlocked) row.count++;
  });
  await expect(checkTuned(design, ONLY_TRIE)).rejects.toThrow("depends on the order of an object's keys");
});

test('the clock is noticed in a handler whose later runs are all in its trie', async () => {
  const design = counters((row) => {
    if (row.count < 2 && Date.now() > 0) row.count++;
  }, /* rowCount */ 8);
  expect((await check(design)).warnings).toContainEqual(expect.stringContaining('reads the clock'));
});

test('a handler may cache a result by the identity of a list', async () => {
  const sums = new WeakMap<object, number>();
  const sum = (list: number[]) => list.reduce((total, item) => total + item, 0);
  const append = (self: Any) => {
    if (self.log.length === 6) return;
    self.log.push(choose([1, 2]));
    if (!sums.has(self.log)) sums.set(self.log, sum(self.log));
    self.total = sums.get(self.log);
  };
  const design = alone(
    { state: { log: [], total: 0 }, steps: { append } },
    ({ log, total }) => total === sum(log),
  );
  expect(await checkTuned(design, OBSERVE_ALL, {})).toMatchObject({ verdict: 'holds', distinctStates: 127 });
});

test('the option reduce does not derive the only actor, which would be slower', async () => {
  const design = counters((row) => {
    if (row.count < 2) row.count++;
  });
  const { distinctStates, reductions } = await checkAll(design, { reduce: true });
  expect(distinctStates).toBe(3 ** 7);
  expect(reductions).toContainEqual({ name: 'receive-only', skipped: 'the system has only one actor' });
});

test('the liveness check runs no step that the safety search has run', async () => {
  const tick = vi.fn((self: Any) => {
    if (self.count < 600) self.count++;
  });
  const decide = vi.spyOn(LivenessSearch.prototype, 'decide');
  const node = actor('node', { state: { count: 0 }, steps: { tick } });
  const properties = [eventually('ends', [node], ({ count }) => count === 600)];
  const report = await checkAll(
    system('counter', { actors: [node], fairness: { weak: ['tick'] }, properties }),
  );
  expect(report.verdict).toBe('holds');
  expect(tick.mock.invocationCallOrder.at(-1)).toBeLessThan(decide.mock.invocationCallOrder[0]!);
});

test('Reflect.ownKeys does not hide the reads that follow it', async () => {
  const { actor, action, always, choose, system } = protocol();
  const a = actor('a', { state: { counts: [0, 0, 0], locks: {}, isArmed: false, isBad: false, writes: 0 } });
  const actions = [
    action('work', [a], (self) => {
      const index = choose([0, 1, 2]);
      if (self.counts[index]! === 9) return;
      self.counts[index]!++;
      self.isArmed = self.counts.join() === '8,8,7';
    }),
    action('write', [a], (self) => {
      choose(range(12));
      if (Reflect.ownKeys(self.locks).length === 0 && self.isArmed) self.isBad = true;
      else self.writes = 1;
    }),
  ];
  const properties = [always('is not bad', [a], ({ isBad }) => !isBad)];
  const design = system('locks', { actors: [a], actions, properties });
  expect((await checkTuned(design, ONLY_TRIE)).verdict).toBe('violated');
});
