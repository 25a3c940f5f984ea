/** Crash handlers that meet an empty `choose`, that change nothing, or whose actor writes behind or crashes in a group. */

import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { ChangedSystem, type Checkpoint } from '../../../model-check/search/checkpoint.ts';
import { type Copy, copyOf, savedRun } from '../saved.ts';
import type { Any, AnySystem, Options } from '../untyped.ts';
import { actor, alone, choose, everyStep, expectReplay, system } from './helpers.ts';

type Crash = (self: Any) => unknown;

function build(crash: Crash, options: Options = {}): AnySystem {
  const node = actor('node', {
    state: { term: 0, log: [] },
    steps: { campaign: (self) => self.term < 2 && self.term++ },
    crash,
  });
  const peer = actor('peer', { state: {}, crash() {} });
  const grows = everyStep('grows', [node], ([before], [after]) => after.term >= before.term);
  return system('terms', { actors: [peer, node], crashes: 1, properties: [grows], ...options });
}

const warningsOf = async (design: AnySystem, reduce = false) =>
  ((await check(design, { reduce })).namedWarnings ?? []).map(({ name }) => name);

describe('an empty choose in a crash handler', () => {
  const OMITTED = 'no crash whose handler calls choose with an empty list: node';
  const forget: Crash = (self) => (self.term = choose(self.term > 0 ? [] : [0]));
  const forgetAndCatch: Crash = (self) => {
    try {
      forget(self);
    } catch {
      self.term = 0;
    }
  };

  test.each<[string, Crash, Options]>([
    ['as the first call', forget, {}],
    ['after another call', (self) => choose([1, 2]) && forget(self), {}],
    ['that is caught', forgetAndCatch, {}],
    ['of an actor that may stay down', forget, { restarts: 'sometimes' }],
  ])('%s gets a warning', async (_, crash, options) => {
    for (const reduce of [false, true])
      expect(await warningsOf(build(crash, options), reduce)).toContain('disabled-crash');
  });

  test.each<[string, Crash, Options]>([
    ['the warning is accepted', forget, { acceptedWarnings: ['disabled-crash'] }],
    ['another alternative remains', (self) => choose([true, false]) && forget(self), {}],
  ])('is stated in the verdict if %s', async (_, crash, options) => {
    const { verdict, covers } = await check(build(crash, options), { strict: true });
    expect([verdict, covers.at(-1)]).toEqual(['holds', OMITTED]);
  });

  test('still gets its warning if the search has met it before a checkpoint', async () => {
    const create = () =>
      alone(
        {
          state: { n: 0 },
          steps: { count: (self) => self.n < 500 && self.n++ },
          crash: (self) => (self.n = choose(self.n > 0 ? [1] : [])),
        },
        ({ n }) => n >= 0,
        { crashes: 1 },
      );
    let saved!: Copy;
    const checkpoints = { every: 1000, save: (checkpoint: Checkpoint) => (saved = copyOf(checkpoint)) };
    expect((await searchSystem(create(), { maxStates: 50, checkpoints })).verdict).toBe('incomplete');
    const { namedWarnings } = await searchSystem(create(), { resume: savedRun(saved) });
    expect(namedWarnings).toMatchObject([{ name: 'disabled-crash' }]);
  });

  test('does not matter once the crashes are used up, or the actor is down', async () => {
    const once: Crash = (self) => self.log.push(choose(self.log.length > 0 ? [] : [1]));
    expect(await warningsOf(build(once))).toEqual([]);
    expect((await check(build(once))).covers).not.toContain(OMITTED);
    expect(await warningsOf(build(once, { crashes: 2, restarts: 'never' }))).toEqual([]);
    expect(await warningsOf(build(once, { crashes: 2 }))).toEqual(['disabled-crash']);
  });
});

describe('a crash handler that changes nothing', () => {
  const parameters = { forgets: false };
  const reset = (self: Any) => Object.assign(self, { term: 0 });
  const recover = (self: Any) => parameters.forgets && reset(self);

  test.each<Crash>([
    (self) => {
      if (parameters.forgets) self.term = 0;
    },
    (self) => parameters.forgets && reset(self),
    ({ log }) => parameters.forgets && log.pop(),
    (self) => (self.term = parameters.forgets ? 0 : self.term),
    (self) => (self.log = []),
    (self) => recover(self),
  ])('gets no warning if it can write: %s', async (crash) => {
    expect(await warningsOf(build(crash))).toEqual([]);
  });

  test.each<Crash>([
    (self) => void (self.term > 0 && self.log.slice(1)),
    (self) => void (self.term > 0 && reset({ ...self })),
    (self) => self.term > 0 && self.term === 0,
    (self) => void Object.assign({}, self, { term: 0 }),
  ])('gets a warning if it cannot write: %s', async (crash) => {
    expect(await warningsOf(build(crash))).toEqual(['idle-crash-handler']);
  });
});

describe('writeBehind and crash groups', () => {
  const writingBehind = (base: AnySystem) => ({
    ...base,
    actors: base.actors.map((each) => ({ ...each, writeBehind: true })),
  });
  const inGroup = (base: AnySystem) => ({ ...base, crashes: { budget: 1, groups: [['peer', 'node']] } });

  test.each([false, true])('work with a handler that does not choose (reduce: %s)', async (reduce) => {
    for (const design of [writingBehind(build(() => {})), inGroup(build((self) => (self.term = 0)))]) {
      const report = await check(design, { reduce });
      expect(report.counterexample).toMatchObject({ property: 'grows', length: 2 });
      expectReplay(design, report);
    }
  });

  test.each([[[]], [[1, 2]]])('are refused with a handler that chooses from %j', async (options) => {
    for (const extend of [writingBehind, inGroup])
      await expect(check(extend(build(() => choose(options))))).rejects.toThrow(
        'does not support together with writeBehind or a crash group',
      );
  });
});

test.each([1, 2])(
  'a checkpoint is refused if a crash with %i alternatives has gained another',
  async (count) => {
    const create = (alternatives: number) =>
      alone(
        {
          state: { n: 0, lost: 0 },
          steps: { count: (self) => self.n < 100 && self.n++ },
          crash(self) {
            if (self.n === 0 && alternatives > 1) self.lost = choose([0, 1, 2].slice(0, alternatives));
          },
        },
        ({ lost }) => lost < count,
        { crashes: 1 },
      );
    let saved!: Copy;
    const checkpoints = { every: 1000, save: (checkpoint: Checkpoint) => (saved = copyOf(checkpoint)) };
    await searchSystem(create(count), { maxStates: 50, checkpoints });
    expect((await searchSystem(create(count), { resume: savedRun(saved) })).verdict).toBe('holds');
    await expect(searchSystem(create(count + 1), { resume: savedRun(saved) })).rejects.toThrow(ChangedSystem);
  },
);
