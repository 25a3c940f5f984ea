/** A handler gets sorted copies of records, which must not make a claim that compares texts tell equal records apart. */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { check, exploreByReference } from '../../../model-check/index.ts';
import { StoredOrders } from '../../../model-check/json/key-order.ts';
import { checkTuned } from '../compare.ts';
import type { Any } from '../untyped.ts';
import { actor, alone, always, choose, eventually, lengthsOf, range, system } from './helpers.ts';

const ORDER = "depends on the order of an object's keys";
const createEntry = () => ({ term: 1, command: 'x' });
const haveSameText = (first: unknown, second: unknown) => JSON.stringify(first) === JSON.stringify(second);

type Comparison = (original: unknown, copy: unknown) => boolean;

/** The entry is copied after `delay` steps, so that only a few late calls of the property see both. */
function inOneActor(delay: number, holds: Comparison) {
  const step = (self: Any) => {
    if (self.time < delay) self.time++;
    else if (self.log.length === 0) self.log.push(createEntry());
    else if (self.backup.length === 0) self.backup.push({ ...self.log[0] });
  };
  const node = actor('node', { state: { time: 0, log: [], backup: [] }, steps: { step } });
  const compare = ({ time, log, backup }: Any) => time < delay || !backup[0] || holds(log[0], backup[0]);
  return system('backup', { actors: [node], properties: [always('entries', [node], compare)] });
}

function inInitialState(delay: number, holds: Comparison) {
  const step = (self: Any) => {
    if (self.time < delay) self.time++;
    else if (self.backup.length === 0) self.backup.push({ ...self.entry });
  };
  const state = { time: 0, entry: createEntry(), backup: [] };
  return alone({ state, steps: { step } }, ({ entry, backup }: Any) => !backup[0] || holds(entry, backup[0]));
}

function inTwoActors(delay: number, holds: Comparison) {
  const step = (self: Any, send: Any) => {
    if (self.time < delay) self.time++;
    else if (self.log.length === 0) {
      self.log.push(createEntry());
      send('follower', { type: 'append', entry: self.log[0] });
    }
  };
  const leader = actor('leader', { state: { time: 0, log: [] }, steps: { step } });
  const append = (self: Any, { entry }: Any) => {
    self.log = [entry];
  };
  const follower = actor('follower', { state: { log: [] }, receive: { append } });
  const compare = (first: Any, second: Any) => !second.log[0] || holds(first.log[0], second.log[0]);
  const actors = [leader, follower];
  return system('replication', { actors, properties: [always('entries', actors, compare)] });
}

describe.each([
  ['a list', inOneActor],
  ['the initial state', inInitialState],
  ['a message', inTwoActors],
])('a copy of a record from %s', (_, createDesign) => {
  const differInText: Comparison = (original, copy) => !haveSameText(original, copy);

  test.each([0, 3000])('has the text of the original, after %i steps', async (delay) => {
    expect((await check(createDesign(delay, haveSameText))).verdict).toBe('holds');
    expect((await check(createDesign(delay, differInText))).verdict).toBe('violated');
  });

  test('has that text in the tries of the general search, and in the simple checker', async () => {
    const design = createDesign(3, differInText);
    const expected = exploreByReference(createDesign(3, (...pair) => !isDeepStrictEqual(...pair))).found;
    expect(Object.keys(expected)).toHaveLength(1);
    expect(exploreByReference(design).found).toEqual(expected);
    expect(lengthsOf(await checkTuned(design, { runsBeforeReuse: 0, usesSlotSearch: false }))).toEqual(
      expected,
    );
  });

  test('must not be compared with the text of a constant', async () => {
    const design = createDesign(0, (_, copy) => haveSameText(copy, createEntry()));
    await expect(check(design)).rejects.toThrow(ORDER);
  });
});

test('the texts of equal records let a run reach a goal', async () => {
  const step = ({ log, backup }: Any) => {
    if (log.length === 0) log.push(createEntry());
    else if (backup.length === 0) backup.push({ ...log[0] });
  };
  const node = actor('node', { state: { log: [], backup: [] }, steps: { step } });
  const goal = eventually(
    'copied',
    [node],
    ({ log, backup }: Any) => log.length > 0 && haveSameText(log, backup),
  );
  const design = system('backup', { actors: [node], fairness: { weak: ['step'] }, properties: [goal] });
  expect((await check(design)).verdict).toBe('holds');
});

test('the texts of equal records show a rare duplicate', async () => {
  const append = ({ log }: Any) => {
    if (log.length < 6) log.push({ term: log.length, command: choose(['x', 'y', 'z']) });
    else if (log.length === 6 && log.every(({ command }: Any) => command === 'y')) log.push({ ...log[5] });
  };
  const hasNoDuplicate = ({ log }: Any) =>
    new Set(log.map((entry: Any) => JSON.stringify(entry))).size === log.length;
  const { counterexample } = await check(alone({ state: { log: [] }, steps: { append } }, hasNoDuplicate));
  expect(counterexample?.length).toBe(7);
});

test.each([
  ['a record', { table: { second: 2, first: 1 } }],
  ['a record whose keys vary', { table: null }],
])('a claim that relies on the stored order of %s in one late state is refused', async (_, fields) => {
  const step = (self: Any) => {
    self.table ??= { second: 2, first: 1 };
    if (self.time < 3000) self.time++;
  };
  const holds = ({ time, table }: Any) => time !== 2777 || Object.values(table)[0] === 2;
  await expect(check(alone({ state: { time: 0, ...fields }, steps: { step } }, holds))).rejects.toThrow(
    ORDER,
  );
});

test('a set of keys keeps its order when there are too many sets to remember', () => {
  const orders = new StoredOrders();
  expect(orders.arrange(['early', 'before'])).toEqual(['early', 'before']);
  for (const index of range(40_000)) orders.arrange([`key ${index}`]);
  expect(orders.arrange(['before', 'early'])).toEqual(['early', 'before']);
  expect(orders.arrange(['late', 'after'])).toEqual(['after', 'late']);
});
