/** A handler lists the keys of a table through a proxy. The simple checker gives each run copies. */
import { afterEach, expect, test, vi } from 'vitest';
import { check, exploreByReference } from '../../../model-check/index.ts';
import { BranchHandle } from '../../../model-check/slots/branch-handle.ts';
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
  const listKeys = vi.spyOn(BranchHandle.prototype, 'listKeys');
  await compareAll();
  expect(listKeys.mock.calls.length).toBeGreaterThan(20 * samples.length);
});

test('planted fault is detected: a listing lacks a key', async () => {
  const { listKeys } = BranchHandle.prototype;
  vi.spyOn(prototypeOf(BranchHandle), 'listKeys').mockImplementation(function (this: Any) {
    return listKeys.call(this).filter((key) => key !== 'c');
  });
  await expect(compareAll()).rejects.toThrow('to deeply equal');
});

test('the review finds a misspelt field that a handler reads in one state, after it has listed the record', async () => {
  const raise = (self: Any) => {
    const isRare = sumLoads(self) === 34 && self.loads.first === 23;
    const name = choose(['first', 'second']);
    if (isRare && self.loads.secnod > 3) self.isSet = true;
    if (self.loads[name] < 60) self.loads[name]++;
  };
  const { warnings } = await check(
    alone({ state: { loads: { first: 0, second: 0 }, isSet: false }, steps: { raise } }),
  );
  expect(warnings).toEqual([expect.stringContaining('secnod')]);
});
