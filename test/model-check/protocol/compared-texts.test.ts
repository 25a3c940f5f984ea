/** A stored record and a handler's copy of it differ in the order of their keys, which must not decide a verdict. */
import assert from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { Any } from '../untyped.ts';
import { actor, alone, always, choose, eventually, everyStep, sometimes, system, view } from './helpers.ts';

const ORDER = "depends on the order of an object's keys";
const createEntry = () => ({ term: 1, command: 'x' });
const haveSameText = (first: unknown, second: unknown) => JSON.stringify(first) === JSON.stringify(second);

type Comparison = (original: unknown, copy: unknown) => boolean;

/** The entry is copied after `delay` steps, so that only a few late calls of the property see both. */
function inOneActor(delay: number, holds: Comparison, createClaim: Any = always) {
  const step = (self: Any) => {
    if (self.time < delay) self.time++;
    else if (self.log.length === 0) self.log.push(createEntry());
    else if (self.backup.length === 0) self.backup.push({ ...self.log[0] });
  };
  const node = actor('node', { state: { time: 0, log: [], backup: [] }, steps: { step } });
  const compare = ({ time, log, backup }: Any) => time < delay || !backup[0] || holds(log[0], backup[0]);
  return system('backup', { actors: [node], properties: [createClaim('entries', [node], compare)] });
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
  ['without messages', inOneActor],
  ['with messages', inTwoActors],
])('in a design %s', (_, createDesign) => {
  test.each([0, 3000])('texts that differ are refused instead of reported, after %i steps', async (delay) => {
    await expect(check(createDesign(delay, haveSameText))).rejects.toThrow(ORDER);
  });

  test.each([0, 3000])('a property does not hold because the texts differ, after %i steps', async (delay) => {
    const design = createDesign(delay, (original, copy) => !haveSameText(original, copy));
    await expect(check(design)).rejects.toThrow(ORDER);
  });

  test('a comparison of values gets its verdict', async () => {
    expect((await check(createDesign(0, isDeepStrictEqual))).verdict).toBe('holds');
    const design = createDesign(0, (original, copy) => !isDeepStrictEqual(original, copy));
    expect((await check(design)).verdict).toBe('violated');
  });
});

test('a design without messages is also refused if the texts decide a liveness property', async () => {
  const createClaim = (name: string, actors: Any) =>
    eventually(name, actors, ({ log, backup }: Any) => log.length > 0 && haveSameText(log, backup));
  await expect(check(inOneActor(3000, haveSameText, createClaim))).rejects.toThrow(ORDER);
});

test('a design without messages is also refused if the texts hide a rare duplicate', async () => {
  const append = ({ log }: Any) => {
    if (log.length < 6) log.push({ term: log.length, command: choose(['x', 'y', 'z']) });
    else if (log.length === 6 && log.every(({ command }: Any) => command === 'y')) log.push({ ...log[5] });
  };
  const hasNoDuplicate = ({ log }: Any) =>
    new Set(log.map((entry: Any) => JSON.stringify(entry))).size === log.length;
  await expect(check(alone({ state: { log: [] }, steps: { append } }, hasNoDuplicate))).rejects.toThrow(
    ORDER,
  );
});

describe('a design with messages is refused if the texts differ in one late call', () => {
  /** The leader's entry comes back as a sorted copy after 3,000 steps, and then has a duplicate for one step. */
  function withEcho(createClaim: (leader: Any) => Any) {
    const step = (self: Any, send: Any) => {
      if (self.time === 3000) {
        self.log.push(createEntry());
        send('leader', { type: 'echo', entry: self.log[0] });
      }
      if (self.time <= 3000) self.time++;
    };
    const echo = (self: Any, { entry }: Any) => {
      if (self.log.length === 1) self.log.push(entry);
    };
    const leader = actor('leader', { state: { time: 0, log: [] }, steps: { step }, receive: { echo } });
    return system('echo', { actors: [leader], properties: [createClaim(leader)] });
  }
  const hasDuplicate = ({ log }: Any) => log.length === 2 && haveSameText(log[0], log[1]);

  test.each<[string, (leader: Any) => Any]>([
    ['an invariant', (leader) => always('unique', [leader], (self: Any) => !hasDuplicate(self))],
    ['a view', (leader) => always('unique', [view(leader, hasDuplicate)], (isBad: Any) => !isBad)],
    [
      'a property of steps',
      (leader) => everyStep('unique', [leader], (_: Any, [self]: Any) => !hasDuplicate(self)),
    ],
    [
      'a goal that returns a record',
      (leader) => sometimes('duplicate', [leader], (self: Any) => self.log.find(() => hasDuplicate(self))),
    ],
    [
      'an assertion',
      (leader) => always('unique', [leader], (self: Any) => assert(!hasDuplicate(self)) ?? true),
    ],
    [
      'an invariant that returns the duplicate',
      (leader) => always('unique', [leader], (self: Any) => !hasDuplicate(self) || self.log[1]),
    ],
    ['a coverage goal', (leader) => sometimes('duplicate', [leader], hasDuplicate)],
  ])('of %s', async (_, createClaim) => {
    await expect(check(withEcho(createClaim))).rejects.toThrow(ORDER);
  });
});

test('records keyed by interchangeable names have equal texts with symmetry', async () => {
  const names = ['a', 'b', 'c'];
  const actors = names.map((name) => {
    const vote = (self: Any, send: Any) => {
      if (!self.hasVoted) send(names, { type: 'vote' });
      self.hasVoted = true;
    };
    const state = { hasVoted: false, votes: { a: 0, b: 0, c: 0 } };
    const count = ({ votes }: Any, { from }: Any) => {
      votes[from] = 1;
    };
    return actor(name, { state, steps: { vote }, receive: { vote: count } });
  });
  const agree = (...states: Any[]) =>
    states.some(({ votes }) => Object.values(votes).includes(0)) ||
    states.every(({ votes }) => haveSameText(votes, states[0].votes));
  const design = system('votes', {
    actors,
    interchangeable: names,
    properties: [always('agree', actors, agree)],
  });
  const { counterexample, distinctStates } = await check(design, { symmetry: true });
  expect(counterexample).toBeUndefined();
  expect(distinctStates).toBeLessThan((await check(design)).distinctStates);
});

describe('an unsorted record is not blamed', () => {
  const state = { slots: [{ state: 'free', owner: null }] };

  test('if accepts returns it', async () => {
    const ask = (self: Any, send: Any) => {
      if (!self.hasAsked) send('server', { type: 'request' });
      self.hasAsked = true;
    };
    const client = actor('client', { state: { hasAsked: false }, steps: { ask } });
    const request = ({ slots }: Any, { from }: Any) => {
      slots[0] = { state: 'taken', owner: from };
    };
    const accepts = ({ slots }: Any) => slots.find((slot: Any) => slot.state === 'free');
    const server = actor('server', { state, accepts, receive: { request } });
    const properties = [sometimes('taken', [server], ({ slots }: Any) => slots[0].owner !== null)];
    const report = await check(system('slots', { actors: [client, server], links: 'ordered', properties }));
    expect(report.distinctStates).toBe(3);
  });

  test('if a view returns a set of such records', async () => {
    const server = actor('server', { state });
    const members = view(server, ({ slots }: Any) => new Set(slots));
    const properties = [always('small', [members], ({ size }: Any) => size < 2)];
    await expect(check(system('slots', { actors: [server], properties }))).rejects.toThrow(
      'an object as a member',
    );
  });
});
