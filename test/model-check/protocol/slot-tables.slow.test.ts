/** A run that is certain to list the keys of a table gets a plain record. The simple checker gives each run copies. */
import { afterEach, expect, test, vi } from 'vitest';
import { exploreByReference } from '../../../model-check/index.ts';
import { BranchHandle } from '../../../model-check/slots/branch-handle.ts';
import { Tries } from '../../../model-check/slots/tries.ts';
import { budget } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { type Any, prototypeOf } from '../untyped.ts';
import { actor, alone, always, choose, createPicker, hashOf, lengthsOf, range, system } from './helpers.ts';

/** An audit would hand a search with a wrong trie over to the general search, and so hide the fault. */
const ONLY_TRIES = { runsBeforeReuse: 0, auditsSlots: false };
const NAMES = ['a', 'b', 'c'];

afterEach(() => {
  vi.restoreAllMocks();
});

const sum = (numbers: number[]) => numbers.reduce((total, number) => total + number, 0);
const sumLoads = ({ loads }: Any) => sum(Object.values(loads));
const sumRows = ({ rows }: Any) => sum(Object.values<Any>(rows).map(({ bit }) => bit));

/** Each statement gets the state, and the key of one row. */
const STATEMENTS: ((self: Any, name: string) => unknown)[] = [
  (self, name) => (self.loads[name] = (sumLoads(self) + 1) % 3),
  (self, name) => (self.rows[name].bit = (sumRows(self) + 1) % 2),
  (self, name) => self.loads[name] === 1 && sumLoads(self) > 1 && self.loads[name]++,
  (self, name) => (self.rows[name] = { bit: sumRows(self) % 2, marks: [] }),
  (self, name) => sumRows(self) > 0 && self.rows[name].marks.push(1),
  (self, name) => (self.rows[name].bit = Object.keys(self.rows[name]).length % 2),
  (self, name) => (self.loads = { ...self.loads, [name]: 2 }),
  (self, name) => (self.rows = { ...self.rows, [name]: { ...self.rows.a, marks: [] } }),
  (self, name) => Object.assign(self.loads, { [name]: 0 }, sumLoads(self) > 2 && { a: 1 }),
  (self, name) => sumLoads(self) > 3 && delete self.loads[name],
  (self, name) => sumLoads(self) > 2 && Object.assign(self.loads, { d: self.rows[name].bit }),
  (self) => sumLoads(self) > 1 && Object.assign(self, { saved: self.loads }),
  (self) => (self.saved = Object.keys(self).length + sumRows(self)),
  (self) => sumRows(self) > 1 && Object.assign(self.rows, { a: self.rows.b, b: self.rows.a }),
];

function randomTables(seed: number) {
  const pick = createPicker(seed);
  const createStep = () => {
    const statements = range(pick([1, 2])).map(() => pick(STATEMENTS));
    return (self: Any) => {
      if (self.fuel === 0) return;
      self.fuel--;
      const name = choose(NAMES);
      for (const statement of statements) statement(self, name);
    };
  };
  const tabulate = (create: () => unknown) => Object.fromEntries(NAMES.map((name) => [name, create()]));
  const state = {
    loads: tabulate(() => 1),
    rows: tabulate(() => ({ bit: 0, marks: [] })),
    saved: null,
    fuel: 3,
  };
  const database = actor('database', { state, steps: { first: createStep(), second: createStep() } });
  const isCommon = (self: Any) => hashOf(seed, sumLoads(self), sumRows(self)) % 8 !== 0;
  return system(`tables ${seed}`, {
    actors: [database],
    properties: [always('common', [database], isCommon)],
  });
}

const samples = range(budget({ ci: 60, night: 1500 })).map((seed) => {
  const design = randomTables(seed);
  return { design, expected: exploreByReference(design) };
});

async function compareAll() {
  for (const { design, expected } of samples) {
    const report = await checkTuned(design, ONLY_TRIES, { enough: () => false, paths: true }).catch(
      () => undefined,
    );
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

test('random designs with tables have the states, transitions and violations of the simple checker', async () => {
  const lend = vi.spyOn(prototypeOf(BranchHandle), 'lend');
  await compareAll();
  expect(lend.mock.calls.length).toBeGreaterThan(20 * samples.length);
});

test('planted fault is detected: the assignments to a plain record are lost', async () => {
  const { collect } = BranchHandle.prototype;
  vi.spyOn(prototypeOf(BranchHandle), 'collect').mockImplementation(function (this: Any, value: unknown) {
    if (value !== this.lent) collect.call(this, value);
  });
  await expect(compareAll()).rejects.toThrow('to deeply equal');
});

/** Returns a design with 5 ** 4 states, and with one more step. */
function loads(step: (self: Any) => unknown) {
  const raise = (self: Any) => {
    const name = choose(['a', 'b', 'c', 'd']);
    if (self.loads[name] < 4) self.loads[name]++;
  };
  return alone({ state: { loads: { a: 0, b: 0, c: 0, d: 0 }, isSet: false }, steps: { raise, step } });
}

test('a dependence on the order of a plain record is refused', async () => {
  const step = (self: Any) => {
    if (sumLoads(self) === 15 && Object.values(self.loads)[0] === 3) self.isSet = true;
  };
  await expect(checkTuned(loads(step), ONLY_TRIES)).rejects.toThrow("the order of an object's keys");
});

test('the runs that do not list a table are still reused', async () => {
  const learn = vi.spyOn(prototypeOf(Tries), 'learn');
  const lend = vi.spyOn(prototypeOf(BranchHandle), 'lend');
  const step = (self: Any) => {
    if (self.loads.a === 0) self.isSet = sumLoads(self) > 20;
  };
  await checkTuned(loads(step), ONLY_TRIES);
  expect(lend).toHaveBeenCalled();
  const isOfStep = ([{ routine, isReversed }]: Any) => !isReversed && routine.place.includes('"step"');
  expect(learn.mock.calls.filter(isOfStep)).toHaveLength(5 ** 3 + 4);
});
