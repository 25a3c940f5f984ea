/** A search runs a handler once for the slots that it reads. The simple checker runs it in every state. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { LivenessSearch } from '../../../model-check/eventually/eventually.ts';
import { check, exploreByReference, protocol, type Report } from '../../../model-check/index.ts';
import { HandlerRuns } from '../../../model-check/protocol/parts/handler-runs.ts';
import { Reuse } from '../../../model-check/purity/reuse.ts';
import { canonicalText } from '../../../model-check/reference/state.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from '../../../model-check/reference/steps.ts';
import { SlotSearch } from '../../../model-check/slot-search/slot-search.ts';
import { Observation } from '../../../model-check/slots/observation.ts';
import { Tries } from '../../../model-check/slots/tries.ts';
import { budget } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { MemoryDisk } from '../memory-disk.ts';
import { copyOf, savedRun } from '../saved.ts';
import { type Any, type AnySystem, prototypeOf } from '../untyped.ts';
import {
  actor,
  alone,
  always,
  checkAll,
  choose,
  deadlockFree,
  eventually,
  expectReplay,
  lengthsOf,
  range,
  system,
} from './helpers.ts';
import { randomRecords, randomRecordsAlone } from './random-records.ts';

const SEEDS = range(budget({ ci: 50, night: 1500 }));
const MAX_STATES = 500;
const TO_THE_END = { enough: () => false, paths: true, maxStates: 10 * MAX_STATES };
/** An audit would hand a search with a wrong trie over to the general search, and so hide the fault. */
const ONLY_TRIES = { runsBeforeReuse: 0, auditsSlots: false };
const NO_TRIES = { runsBeforeReuse: Infinity, usesSlotSearch: false };

afterEach(() => {
  vi.restoreAllMocks();
});

const usesSlots = ({ paths }: Report) => paths?.[0]?.reason === 'the states are vectors of slots';

function isSmall(system: AnySystem): boolean {
  const states = new Map(initialStatesUnvalidated(system).map((state) => [canonicalText(state), state]));
  for (const state of states.values()) {
    for (const { next } of stepsFromUnvalidated(system, state)) states.set(canonicalText(next), next);
    if (states.size > MAX_STATES) return false;
  }
  return true;
}

const createSamples = (create: (seed: number) => AnySystem) =>
  SEEDS.map(create)
    .filter(isSmall)
    .map((system) => {
      const { distinctStates, transitions, found } = exploreByReference(system);
      return { system, expected: { distinctStates, transitions, found } };
    });

function summarize(report: Report) {
  const { distinctStates, transitions, reached } = report;
  const goals = reached.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]]));
  return { distinctStates, transitions, found: { ...lengthsOf(report), ...Object.fromEntries(goals) } };
}

const { observe, readAll } = prototypeOf(Tries) as Any;
const { write } = Observation.prototype;
const FAULTS: [string, object, string, (this: Any, ...args: Any[]) => unknown][] = [
  [
    'the last read of a run is missed',
    Tries,
    'observe',
    function (trie) {
      const result = observe.call(this, trie);
      const { log } = this.observation;
      if (!trie.isReadOnly && log.get(log.length - 1) >= 0) log.length = Math.max(0, log.length - 1);
      return result;
    },
  ],
  [
    'an assignment of the old value is taken for no write',
    Observation,
    'write',
    function (field, value) {
      if (value !== this.vector[field]) write.call(this, field, value);
    },
  ],
  [
    'a run without proxies reads nothing',
    Tries,
    'readAll',
    function (actor, trie) {
      const { length } = this.observation.log;
      const state = readAll.call(this, actor, trie);
      this.observation.log.length = length;
      return state;
    },
  ],
];

describe.each([
  ['the search by slots', createSamples(randomRecordsAlone), true],
  ['the general search with tries', createSamples(randomRecords), false],
])('%s', (_, samples, isBySlots) => {
  test('has the states, transitions and violations of the simple checker', async () => {
    const follow = vi.spyOn(Tries.prototype, 'follow');
    const learn = vi.spyOn(prototypeOf(Tries), 'learn');
    expect(samples.length).toBeGreaterThan(SEEDS.length / 2);
    let reuses = 0;
    for (const { system, expected } of samples) {
      const report = await checkTuned(system, ONLY_TRIES, TO_THE_END);
      expect(summarize(report), system.name).toEqual(expected);
      expect(usesSlots(report), system.name).toBe(isBySlots);
      reuses += follow.mock.calls.length - learn.mock.calls.length;
      vi.clearAllMocks();
    }
    expect(reuses).toBeGreaterThan(50 * samples.length);
  });

  test('has the counterexamples of the search without tries, and they replay', async () => {
    const refute = vi.spyOn(Reuse.prototype, 'refute');
    let violations = 0;
    for (const { system } of samples.filter((_, index) => index % 2 === 0)) {
      const report = await checkTuned(system, { runsBeforeReuse: 0 }, { paths: true, alwaysKeptStates: 8 });
      const { counterexample, distinctStates, deadEnds, warnings } = await checkTuned(system, NO_TRIES);
      expect(report, system.name).toMatchObject({ distinctStates, deadEnds });
      expect([report.counterexample, report.warnings], system.name).toEqual([counterexample, warnings]);
      // A fault of the slots would go unnoticed if the general search took over.
      expect(refute, system.name).not.toHaveBeenCalled();
      if (!counterexample) continue;
      expectReplay(system, report);
      violations++;
    }
    expect(violations).toBeGreaterThan(0);
  });

  test.each(FAULTS)('planted fault is detected: %s', async (_, owner, method, fault) => {
    vi.spyOn(prototypeOf(owner as Any), method).mockImplementation(fault);
    const compareAll = async () => {
      for (const { system, expected } of samples) {
        // The product notices many of these faults itself, and then refuses the system or leaves the slots.
        const report = await checkTuned(system, ONLY_TRIES, TO_THE_END).catch(() => undefined);
        expect([report && summarize(report), report && usesSlots(report)]).toEqual([expected, isBySlots]);
      }
    };
    await expect(compareAll()).rejects.toThrow(/^expected \[ .* to deeply equal \[ /);
  });
});

type Row = { count: number };

/** Returns a design with 3 ** rowCount states, whose handler reads one of that many counters. */
function counters(
  increment: (row: Row, self: { rows: Row[] }) => void,
  rowCount = 7,
  holds?: (state: Any) => boolean,
) {
  const state = { rows: range(rowCount).map(() => ({ count: 0 })), unread: 0 };
  return alone(
    { state, steps: { tick: (self) => increment(self.rows[choose(range(rowCount))], self) } },
    holds,
  );
}

function countToTwo(row: Row) {
  if (row.count < 2) row.count++;
}

test('the runs of a handler do not grow with the states', async () => {
  const learn = vi.spyOn(prototypeOf(Tries), 'learn');
  expect(await check(counters(countToTwo))).toMatchObject({ verdict: 'holds', distinctStates: 3 ** 7 });
  expect(learn.mock.calls.length).toBeGreaterThan(3 * 7);
  expect(learn.mock.calls.length).toBeLessThan(50);
});

test('an audit notices a missed read, and the general search takes over', async () => {
  vi.spyOn(prototypeOf(Tries), 'observe').mockImplementation(FAULTS[0]![3]);
  const report = await check(counters(countToTwo), { paths: true });
  expect(report).toMatchObject({ verdict: 'holds', distinctStates: 3 ** 7 });
  expect(usesSlots(report)).toBe(false);
});

test('a second check of a system does not use what the first has observed', async () => {
  let limit = 2;
  const design = counters((row) => {
    if (row.count < limit) row.count++;
  });
  expect((await check(design)).distinctStates).toBe(3 ** 7);
  limit = 1;
  expect(await check(design)).toMatchObject({ verdict: 'holds', distinctStates: 2 ** 7 });
});

test('a dependence on the order of keys is noticed in the few states in which it matters', async () => {
  // With sorted keys, the handler never reads the other rows, so these states share their leaf with all others.
  const design = counters((row, self) => {
    const isBlocked = Object.keys(self)[0] !== 'rows' && self.rows.slice(1).every(({ count }) => count === 2);
    if (row.count < 2 && !isBlocked) row.count++;
  });
  await expect(check(design)).rejects.toThrow("depends on the order of an object's keys");
  await expect(checkTuned(design, { ...ONLY_TRIES, usesSlotSearch: false })).rejects.toThrow(
    'depends on the order',
  );
});

test('a handler that reads a record is compared with its twin only while they make new runs', async () => {
  const follow = vi.spyOn(Tries.prototype, 'follow');
  const design = counters((row: Any, self: Any) => {
    if (Object.keys(self).length === 2) countToTwo(row);
  });
  expect(await check(design)).toMatchObject({ verdict: 'holds', distinctStates: 3 ** 7 });
  const twinCalls = follow.mock.calls.filter(([trie]) => trie.isReversed && !trie.isReadOnly);
  expect(twinCalls.length).toBeGreaterThan(0);
  expect(twinCalls.length).toBeLessThan(50);
});

test('a shape that changes late starts the search again, and keeps the violation that was found', async () => {
  const addField = (row: Any, self: Any) => {
    countToTwo(row);
    if (self.rows.every(({ count }: Row) => count === 2)) self.isFull = true;
  };
  const design = counters(addField, /* rowCount */ 4, ({ rows }) => rows[0].count + rows[1].count < 4);
  const report = await checkAll(design, { paths: true });
  expect([summarize(report), usesSlots(report)]).toEqual([
    summarize(await checkTuned(design, NO_TRIES, TO_THE_END)),
    true,
  ]);
  expect(report.counterexample?.length).toBe(4);
});

test('an exception late in the search is a violation with its shortest run', async () => {
  const design = counters((row, { rows }) => {
    if (rows.every(({ count }) => count === 2)) throw new Error('all rows are full');
    countToTwo(row);
  }, /* rowCount */ 5);
  expect((await check(design)).counterexample).toMatchObject({ property: 'no handler throws', length: 11 });
});

test('the search continues on disk', async () => {
  const onStart = vi.fn();
  const spill = { disk: new MemoryDisk(), memory: 1, onStart };
  const report = await checkTuned(
    counters(countToTwo, /* rowCount */ 8),
    { queueChunkStates: 64 },
    { spill, paths: true },
  );
  expect([report.distinctStates, usesSlots(report), onStart.mock.calls.length]).toEqual([3 ** 8, true, 1]);
});

test('with checkpoints, the slots finish a short search, and a search that stops is saved', async () => {
  const design = counters(countToTwo, /* rowCount */ 5);
  const save = vi.fn(copyOf);
  const options = { checkpoints: { every: 300, save }, paths: true };
  expect(usesSlots(await checkTuned(design, undefined, options))).toBe(true);
  expect(save).not.toHaveBeenCalled();
  await checkTuned(design, undefined, { ...options, maxStates: 20 });
  const resumed = await checkTuned(design, undefined, { resume: savedRun(save.mock.results[0]!.value) });
  expect(resumed).toMatchObject({ verdict: 'holds', distinctStates: 3 ** 5 });
});

test('a search that decides against the kernel goes on with the state that it was expanding', async () => {
  // Each state has one predecessor, so a wrong successor changes the count.
  const grow = (self: Any) => {
    if (self.path < 32) self.path = 2 * self.path + choose([0, 1]);
  };
  const tree = alone({ state: { path: 1 }, steps: { grow } });
  for (const handOverStates of range(20)) {
    const report = await checkTuned(tree, { handOverStates }, { paths: true });
    expect([report.distinctStates, usesSlots(report)], `${handOverStates}`).toEqual([63, true]);
  }
});

describe('a search by slots keeps its tries', () => {
  test('if its levels are narrow', async () => {
    const steps = {
      right: (self: Any) => (self.x = Math.min(self.x + 1, 60)),
      up: (self: Any) => (self.y = Math.min(self.y + 1, 60)),
    };
    const grid = alone({ state: { x: 0, y: 0 }, steps });
    const report = await checkTuned(grid, { handOverStates: 3000 }, { paths: true });
    expect([report.distinctStates, usesSlots(report)]).toEqual([61 ** 2, true]);
  });

  test('if it has freed states before it considers the kernel', async () => {
    // States are freed between batches, whose sizes depend on the time.
    const { run } = SlotSearch.prototype;
    vi.spyOn(prototypeOf(SlotSearch), 'run').mockImplementation(function (this: Any, count: Any) {
      return run.call(this, Math.min(count, 20));
    });
    const tuning = { handOverStates: 1000, queueChunkStates: 16 };
    const report = await checkTuned(counters(countToTwo), tuning, { paths: true, alwaysKeptStates: 8 });
    expect([report.distinctStates, usesSlots(report)]).toEqual([3 ** 7, true]);
  });

  test('if a shape changes in the level of a deadlock', async () => {
    const refute = vi.spyOn(Reuse.prototype, 'refute');
    const advance = (self: Any) => {
      if (self.phase === 0) self.phase = choose([1, 2]);
      else if (self.phase === 2) Object.assign(self, { phase: 3, job: null });
    };
    const worker = actor('worker', { state: { phase: 0, job: { id: 1 } }, steps: { advance } });
    const properties = [deadlockFree('ends well', [worker], ({ phase }) => phase === 3)];
    const { counterexample } = await check(system('s', { actors: [worker], properties }));
    expect(counterexample?.length).toBe(1);
    expect(refute).not.toHaveBeenCalled();
  });

  test('if it has freed states before it finds a deadlock', async () => {
    const fill = (self: Any) => self.digits.length < 4 && self.digits.push(choose([1, 2, 3]));
    const writer = actor('writer', { state: { digits: [] }, steps: { fill } });
    const properties = [deadlockFree('ends well', [writer], ({ digits }) => digits.join('') !== '3231')];
    const options = { paths: true, alwaysKeptStates: 8 };
    const report = await checkTuned(system('s', { actors: [writer], properties }), undefined, options);
    expect([report.counterexample?.length, usesSlots(report)]).toEqual([4, true]);
  });
});

test('many small actors are handed over to the kernel, but one large record is not', async () => {
  const tuning = { handOverStates: 1000 };
  const actors = range(8).map((index) =>
    actor(`row ${index}`, { state: { count: 0 }, steps: { countToTwo } }),
  );
  const rows = system('rows', {
    actors,
    properties: [always('small', [actors[0]!], ({ count }) => count < 3)],
  });
  const [ofRows, ofRecord] = [
    await checkTuned(rows, tuning, { paths: true }),
    await checkTuned(counters(countToTwo, /* rowCount */ 8), tuning, { paths: true }),
  ];
  expect([ofRows.distinctStates, ofRows.paths?.some(({ path }) => path === 'kernel')]).toEqual([
    3 ** 8,
    true,
  ]);
  expect([ofRecord.distinctStates, usesSlots(ofRecord)]).toEqual([3 ** 8, true]);
});

test('the review gets all states before it says that something never happens', async () => {
  const { actor, always, system, view } = protocol();
  const state = { rows: range(7).map(() => ({ count: 0 })) };
  const node = actor('node', { state, steps: { tick: (self) => countToTwo(self.rows[choose(range(7))]!) } });
  const isRare = view(node, ({ rows }) => rows.map(({ count }) => count).join('') === '0120121');
  const properties = [always('typed', [isRare], (value) => typeof value === 'boolean')];
  const design = system('rare', { actors: [node], properties, acceptedWarnings: ['never-false'] });
  expect((await check(design)).warnings).toBeUndefined();
});

test('the option reduce does not derive the only actor, which would be slower', async () => {
  const design = counters((row) => {
    if (row.count < 2) row.count++;
  });
  const { distinctStates, reductions } = await checkAll(design, { reduce: true });
  expect(distinctStates).toBe(3 ** 7);
  expect(reductions).toContainEqual({ name: 'receive-only', skipped: 'the system has only one actor' });
});

test.each([{}, NO_TRIES])(
  'the liveness check runs no step that the safety search has run: %j',
  async (tuning) => {
    const tick = vi.fn((self: Any) => {
      if (self.count < 600) self.count++;
    });
    const decide = vi.spyOn(LivenessSearch.prototype, 'decide');
    const node = actor('node', { state: { count: 0 }, steps: { tick } });
    const properties = [eventually('ends', [node], ({ count }) => count === 600)];
    const report = await checkTuned(
      system('counter', { actors: [node], fairness: { weak: ['tick'] }, properties }),
      tuning,
    );
    expect(report.verdict).toBe('holds');
    expect(tick.mock.invocationCallOrder.at(-1)).toBeLessThan(decide.mock.invocationCallOrder[0]!);
  },
);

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
  expect((await checkTuned(design, ONLY_TRIES)).verdict).toBe('violated');
});

test('with symmetry, the image of a step with a choice comes from the trie, and the counts stay the same', async () => {
  const names = ['a', 'b', 'c'];
  const table = actor('table', {
    state: { rows: Object.fromEntries(names.map((name) => [name, { count: 0 }])) },
    steps: { tick: (self: Any) => countToTwo(self.rows[choose(names)]) },
  });
  const design = system('table', {
    actors: [table, ...names.map((name) => actor(name, { state: {} }))],
    interchangeable: names,
    properties: [
      always('counts are small', [table], ({ rows }: Any) => names.every((n) => rows[n].count < 3)),
    ],
  });
  const runOnDrafts = vi.spyOn(prototypeOf(HandlerRuns), 'runOnDrafts');
  let searchRuns = 0;
  const onLevel = () => (searchRuns = runOnDrafts.mock.calls.length);
  const report = await checkTuned(design, ONLY_TRIES, { symmetry: true, onLevel });
  expect(report).toMatchObject({ verdict: 'holds', distinctStates: 10, symmetry: { represented: 3 ** 3 } });
  // The symmetry of the initial state is verified before the search, and so without a trie.
  expect(searchRuns).toBe(names.length);
  expect(summarize(report)).toEqual(summarize(await checkTuned(design, NO_TRIES, { symmetry: true })));
});
