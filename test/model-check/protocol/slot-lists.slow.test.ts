/** A run gets the objects of a list as guards. The simple checker gives each run copies. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { check, exploreByReference } from '../../../model-check/index.ts';
import { SuccessorFilter } from '../../../model-check/slot-search/successor-filter.ts';
import { Guard } from '../../../model-check/slots/guard.ts';
import { GuardedList } from '../../../model-check/slots/guarded-list.ts';
import { Tries } from '../../../model-check/slots/tries.ts';
import { budget } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { type Any, prototypeOf } from '../untyped.ts';
import { actor, alone, always, choose, createPicker, hashOf, lengthsOf, range, system } from './helpers.ts';

const TO_THE_END = { enough: () => false, paths: true };
/** An audit would hand a search with a wrong trie over to the general search, and so hide the fault. */
const ONLY_TRIES = { runsBeforeReuse: 0, auditsSlots: false };

afterEach(() => {
  vi.restoreAllMocks();
});

const createJob = (bit: number) => ({ bit, tag: { bit: 0 }, marks: null });

/** Each statement gets the state, and one job of its list. */
const STATEMENTS: ((self: Any, job: Any) => unknown)[] = [
  (_, job) => (job.bit ^= 1),
  (_, job) => (job.tag = { bit: job.bit }),
  (_, job) => (job.tag = null),
  (_, job) => job.tag && Object.assign(job.tag, { bit: 1 - job.tag.bit }),
  (_, job) => (job.marks = [job.bit]),
  (_, job) => job.marks?.push(job.bit),
  (_, job) => (job.isDone = true),
  (_, job) => delete job.marks,
  (_, job) => (job.marks = undefined),
  ({ jobs }, job) => (job.tag = jobs[0].tag),
  ({ jobs }) => (jobs[0].bit = 1 - jobs.at(-1).bit),
  ({ jobs }, job) => jobs.push(job),
  ({ jobs }, job) => jobs.unshift(createJob(job.bit)),
  ({ jobs }, job) => jobs.push({ ...job, tag: null }),
  ({ jobs }, job) => jobs.splice(jobs.indexOf(job), 1, createJob(1 - job.bit)),
  ({ jobs }) => jobs.reverse(),
  ({ jobs }) => jobs.sort((first: Any, second: Any) => first.bit - second.bit),
  (self, job) => (self.jobs = [job, ...self.jobs.filter((other: Any) => other !== job)]),
  (self) => (self.jobs = structuredClone(self.jobs)),
  (self, job) => (self.current = job),
  (self, job) => (self.current = job.marks ?? null),
  (self, job) => self.done.push(job),
  (self, job) => (self.current = Object.keys(job).length),
  (self, job) => (self.current = Object.hasOwn(job, 'marks') || 'isDone' in job),
  (self, job) => (self.current = inspect(job.tag).includes('1')),
  (self) => (self.current = JSON.stringify(self.jobs).length % 3),
];

function randomJobs(seed: number) {
  const pick = createPicker(seed);
  const createStep = () => {
    const statements = range(pick([1, 2])).map(() => pick(STATEMENTS));
    return (self: Any) => {
      if (self.fuel === 0) return;
      self.fuel--;
      // Unlike an index, `find` reads the whole list.
      const position = choose(range(self.jobs.length));
      const chosen = self.jobs.find((_: Any, index: number) => index === position);
      for (const statement of statements) statement(self, chosen);
    };
  };
  // Lists of different lengths make one slot.
  const initials = [[0], [0, 0], [0, 1, 0]].map((bits) => ({
    jobs: bits.map(createJob),
    done: [],
    current: null,
    fuel: 2,
  }));
  const queue = actor('queue', {
    state: initials[0],
    initials,
    steps: { first: createStep(), second: createStep(), third: createStep() },
  });
  const isCommon = ({ jobs }: Any) =>
    hashOf(seed, ...jobs.map(({ bit, tag }: Any) => [bit, tag?.bit ?? 2])) % 16 !== 0;
  return system(`jobs ${seed}`, { actors: [queue], properties: [always('common', [queue], isCommon)] });
}

describe('random designs with a list of records', () => {
  const samples = range(budget({ ci: 60, night: 1500 })).map((seed) => {
    const design = randomJobs(seed);
    return { design, expected: exploreByReference(design) };
  });

  async function compareAll() {
    for (const { design, expected } of samples) {
      const report = await checkTuned(design, ONLY_TRIES, TO_THE_END).catch(() => undefined);
      expect(
        report && [report.distinctStates, report.transitions, lengthsOf(report), report.paths?.[0]?.reason],
        design.name,
      ).toEqual([
        expected.distinctStates,
        expected.transitions,
        expected.found,
        'the states are vectors of slots',
      ]);
    }
  }

  test('have the states, transitions and violations of the simple checker', async () => {
    const close = vi.spyOn(GuardedList.prototype, 'close');
    await compareAll();
    expect(close.mock.calls.length).toBeGreaterThan(20 * samples.length);
  });

  const { open, close } = prototypeOf(GuardedList) as Any;
  test.each<[string, object, string, (this: Any, ...args: Any[]) => unknown]>([
    ['an assignment is lost', Guard.prototype, 'setField', () => {}],
    ['a part of a record is a new copy in each read', Guard.prototype, 'findField', () => undefined],
    [
      'an assignment is noticed only if the list changes too',
      GuardedList.prototype,
      'close',
      function (...args) {
        this.isTouched = false;
        return close.apply(this, args);
      },
    ],
    [
      'equal elements share a guard',
      GuardedList.prototype,
      'open',
      function (list) {
        const opened = open.call(this, list);
        if (isDeepStrictEqual(list[0], list[1]) && list.length > 1) opened[1] = opened[0];
        return opened;
      },
    ],
  ])('planted fault is detected: %s', async (_, owner, method, fault) => {
    vi.spyOn(owner as Any, method).mockImplementation(fault);
    await expect(compareAll()).rejects.toThrow('to deeply equal');
  });
});

/** Returns a design with 41 * 41 states, whose list grows in its first step. */
function grid(steps: Any, holds?: (state: Any) => boolean) {
  const move = (self: Any) => {
    const axis = choose(['x', 'y']);
    if (self.jobs.length === 0) self.jobs.push({ q: 1, p: 1 });
    if (self[axis] < 40) self[axis]++;
  };
  return alone({ state: { x: 0, y: 0, jobs: [], found: null }, steps: { move, ...steps } }, holds);
}

/** Reads the whole list. */
const isRare = ({ x, y, jobs }: Any) => jobs.some(({ p }: Any) => p === 1) && x === 30 && y === 23;

describe('a mistake with a guard in one state is refused', () => {
  const ORDER = "depends on the order of an object's keys";

  test('a handler that depends on the order of keys', async () => {
    const look = (self: Any) => {
      if (isRare(self) && Object.keys(self.jobs[0])[0] === 'q') self.x = 0;
    };
    await expect(check(grid({ look }))).rejects.toThrow(ORDER);
  });

  test('an invariant that compares texts in the order in which a record was written', async () => {
    const grant = { role: 'admin', user: 'eve', level: 1 };
    const add = (self: Any) => {
      if (self.x === 1 && self.jobs.length === 1) self.jobs.push({ ...grant });
    };
    const holds = (self: Any) =>
      !isRare(self) || self.jobs.every((job: Any) => JSON.stringify(job) !== JSON.stringify(grant));
    await expect(check(grid({ add }, holds))).rejects.toThrow(ORDER);
  });

  test.each<[string, (jobs: Any[]) => unknown]>([
    ['the list', (jobs) => jobs.pop()],
    ['an element', (jobs) => jobs[0].q++],
  ])('an invariant that changes %s', async (_, change) => {
    const holds = (self: Any) => !isRare(self) || change(self.jobs) !== undefined;
    await expect(check(grid({}, holds))).rejects.toThrow(/modif|read.only|Cannot/);
  });

  test('a named field in the list', async () => {
    const name = (self: Any) => {
      if (isRare(self)) self.jobs.first = 1;
    };
    await expect(check(grid({ name }))).rejects.toThrow('is a named field in a list');
  });
});

test('a handler that only reads and assigns the fields of the elements needs no twin', async () => {
  const follow = vi.spyOn(Tries.prototype, 'follow');
  const mark = (self: Any) => {
    if (isRare(self)) self.jobs[0].q = 2;
  };
  expect((await check(grid({ mark }))).distinctStates).toBe(41 * 41 + 11 * 18);
  const isTwinOfMark = ([{ routine, isReversed }]: Any) => isReversed && routine.place.includes('mark');
  expect(follow.mock.calls.filter(isTwinOfMark)).toEqual([]);
});

test('a guard throws nothing that a cache could take for a result', async () => {
  const cache = new Map();
  const isValid = (job: Any) =>
    cache.getOrInsertComputed(job.count, () => {
      try {
        return JSON.stringify([job, job]) !== '';
      } catch {
        return false;
      }
    });
  const work = (self: Any) => {
    const job = self.jobs.find(() => true);
    if (!job) self.jobs.push({ count: 0 });
    else if (!isValid(job)) self.isBad = true;
    else if (job.count < 40) job.count++;
  };
  const design = alone({ state: { jobs: [], isBad: false }, steps: { work } }, ({ isBad }) => !isBad);
  const { counterexample, distinctStates } = await check(design);
  expect([counterexample, distinctStates]).toEqual([undefined, 42]);
});

test.each<[string, (self: Any) => unknown]>([
  ['a method of a list', ({ jobs }) => jobs.includes(1) || jobs.length < 9],
  ['the third element of a list', ({ jobs }) => (jobs[0] ?? 0) + (jobs[1] ?? 0) + (jobs[2] ?? 0) < 9],
  ['the keys of a list', ({ jobs }) => Object.keys(jobs).length === jobs.length],
  ['a new field of a record', ({ limits }) => Object.assign(limits, { spare: 1 }) && delete limits.spare],
  ['a longer tuple', ({ pair }) => pair.push(2) === 3 && pair.pop() === 2 && pair[1] === 1],
])('a cache does not keep the result of a catch around %s', async (_, use) => {
  const cache = new Map();
  const isValid = (self: Any) =>
    cache.getOrInsertComputed(self.count, () => {
      try {
        return use(self);
      } catch {
        return false;
      }
    });
  const work = (self: Any) => {
    if (self.jobs.length < 3) self.jobs.push(1);
    else if (!isValid(self)) self.isBad = true;
    else if (self.count < 400) self.count++;
  };
  const state = { jobs: [], limits: { most: 1 }, pair: [0, 1], count: 0, isBad: false };
  const design = alone({ state, steps: { work } }, ({ isBad }) => !isBad);
  const { counterexample, distinctStates } = await checkTuned(design, ONLY_TRIES);
  expect([counterexample, distinctStates]).toEqual([undefined, 404]);
});

test.each([true, false])('inspect sees the values of a run, with customInspect %s', async (customInspect) => {
  const step = (self: Any) => {
    if (self.row.count < 40) self.row.count++;
    else if (self.list.length < 40) self.list.push(1);
    self.size = inspect(self.row, { customInspect }).length + inspect(self.list, { customInspect }).length;
  };
  const design = alone(
    { state: { row: { count: 0 }, list: [], size: 0 }, steps: { step } },
    ({ size }) => size !== 21,
  );
  const report = await checkTuned(design, ONLY_TRIES, TO_THE_END);
  expect(lengthsOf(report)).toEqual(exploreByReference(design).found);
  expect(report.counterexample?.length).toBe(42);
});

test('a guard that a cache has kept can be stored in a later state', async () => {
  const cache = new Map();
  const find = (self: Any) => {
    if (isRare(self)) self.found = cache.getOrInsert('first', self.jobs[0]);
  };
  expect((await check(grid({ find }))).distinctStates).toBe(41 * 41 + 11 * 18);
});

describe('states of more than two words', () => {
  // Each token passes 40 flags, so the later states of the second token differ only in the last words.
  const pass = (flags: boolean[]) => {
    const index = flags.indexOf(false);
    if (index !== -1) flags[index] = true;
  };
  const createFlags = () => range(40).map(() => false);
  const design = alone({
    state: { first: createFlags(), second: createFlags() },
    steps: { pass: (self: Any) => pass(self[choose(['first', 'second'])]) },
  });

  test('are all found', async () => {
    expect(await checkTuned(design, ONLY_TRIES)).toMatchObject({
      distinctStates: 41 * 41,
      transitions: 2 * 40 * 41,
    });
  });

  test('planted fault is detected: the filter of successors compares two words', async () => {
    const { offer } = SuccessorFilter.prototype;
    const seen = new Set();
    vi.spyOn(prototypeOf(SuccessorFilter), 'offer').mockImplementation(function (this: Any, ...args: Any) {
      const result = offer.apply(this, args);
      return result === 'packed' && seen.size === seen.add(this.record.subarray(0, 2).join()).size
        ? 'known'
        : result;
    });
    expect((await checkTuned(design, ONLY_TRIES)).distinctStates).toBeLessThan(41 * 41);
  });
});
