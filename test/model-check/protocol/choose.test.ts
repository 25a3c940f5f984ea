import { describe, expect, test } from 'vitest';
import { simulate } from '../../../model-check/index.ts';
import type { Checkpoint } from '../../../model-check/internal.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { type Copy, copyOf, savedRun } from '../saved.ts';
import type { Any, AnySystem, Handler, Holds, Options } from '../untyped.ts';
import {
  action,
  actor,
  alone,
  always,
  checkAll,
  choose,
  expectReplay,
  lengthsOf,
  system,
  textsOf,
} from './helpers.ts';

const state = { value: 0 };
const ask: Record<string, Handler> = { ask: (_, send) => send('node', { type: 'ask' }) };

/** For each kind of handler: the steps that must precede it, and a system that has the handler. */
const places: [string, number, (handle: (self: Any) => void, holds: Holds) => AnySystem][] = [
  ['a step', 0, (handle, holds) => alone({ state, steps: { go: handle } }, holds)],
  ['a receive handler', 1, (handle, holds) => alone({ state, steps: ask, receive: { ask: handle } }, holds)],
  [
    'a gather handler',
    1,
    (handle, holds) => {
      const node = actor('node', { state, gather: { ask: { from: [['asker']], handle } } });
      const actors = [actor('asker', { state: {}, steps: ask }), node];
      return system('s', { actors, properties: [always('safe', [node], holds)] });
    },
  ],
  [
    'an action',
    0,
    (handle, holds) => {
      const node = actor('node', { state });
      const actions = [action('go', [node], handle)];
      return system('s', { actors: [node], actions, properties: [always('safe', [node], holds)] });
    },
  ],
];

describe.each(places)('in %s', (_, stepsBefore, build) => {
  const setOnce = (compute: () => unknown) => (self: Any) => {
    if (self.value === 0) self.value = compute();
  };
  const countResults = async (compute: () => unknown) =>
    (await searchSystem(build(setOnce(compute), () => true))).distinctStates - stepsBefore - 1;

  test('every option is explored, and a later choice may depend on an earlier one', async () => {
    expect(await countResults(() => choose([1, 2, 3]))).toBe(3);
    expect(await countResults(() => 10 * choose([1, 2]) + choose([1, 2, 3]))).toBe(6);
    expect(await countResults(() => choose(choose([[1], [], [2, 3]])))).toBe(3);
    expect(await countResults(() => (choose([true, false]) ? choose([1, 2]) : 3))).toBe(3);
    expect(await countResults(() => choose([null, false, '']))).toBe(3);
  });

  test('an empty list undoes what the handler has written', async () => {
    const handle = (self: Any) => {
      self.value = 1;
      choose([]);
    };
    expect((await searchSystem(build(handle, ({ value }) => value === 0))).verdict).toBe('holds');
  });

  test.each([
    ['goes on', (self: Any) => (self.value = 1)],
    ['chooses again', (self: Any) => (self.value = choose([1, 2]))],
    ['throws another error', () => JSON.parse('')],
  ])('an empty list disables a step whose catch block %s', async (_, recover) => {
    const handle = (self: Any) => {
      try {
        choose([]);
      } catch {
        recover(self);
      }
    };
    expect((await searchSystem(build(handle, ({ value }) => value === 0))).verdict).toBe('holds');
  });

  test('equal options are distinct objects', async () => {
    const compute = () => {
      const options = [{}, {}];
      return options.indexOf(choose(options)) + 1;
    };
    expect(await countResults(compute)).toBe(2);
  });

  test('a counterexample with choices is found by the search and by walks, and replays', async () => {
    const design = build(
      setOnce(() => 10 * choose([1, 2]) + choose([1, 2])),
      ({ value }) => value !== 21,
    );
    for (const report of [await searchSystem(design), await simulate(design, { walks: 100, steps: 5 })]) {
      expect(report.counterexample?.length).toBe(stepsBefore + 1);
      expectReplay(design, report);
    }
  });

  test.each([
    ['the handler', () => JSON.parse('{')],
    ['one alternative', () => (choose([1, 2, 3]) === 2 ? JSON.parse('{') : 1)],
  ])('an exception in %s is a violation that replays', async (_name, compute) => {
    const design = build(setOnce(compute), () => true);
    const report = await searchSystem(design);
    expect(report.counterexample).toMatchObject({
      property: 'no handler throws',
      length: stepsBefore + 1,
      facts: expect.stringContaining('node throws an exception: '),
    });
    expect(report.properties.find(({ name }) => name === 'safe')?.verdict).toBe('incomplete');
    expectReplay(design, report);
  });
});

test('an exception in a crash handler is a violation, whatever is thrown', async () => {
  const crash = (self: Any) => {
    if (self.value === 1) throw 'torn write';
  };
  const design = alone({ state, steps: { write: (self) => (self.value = 1) }, crash }, undefined, {
    crashes: 1,
  });
  const report = await searchSystem(design);
  expect(textsOf(report)).toEqual(['node: write', 'node crashes']);
  expect(report.counterexample?.facts).toBe('node throws an exception: torn write');
  expectReplay(design, report);
});

test('a counterexample shows the choices', async () => {
  const go = (self: Any) => (self.value = `${choose(['a', 'b'])}${choose([1, 2])}`);
  const report = await searchSystem(alone({ state, steps: { go } }, ({ value }) => value !== 'b1'));
  expect(textsOf(report)).toEqual(['node: go, choosing "b", 1']);
});

test('one alternative of an action does not change the result of another', async () => {
  const source = actor('source', { state: { data: { version: 0 } } });
  const backup = actor('backup', { state: { data: null } });
  const step = action('step', [source, backup], (from, to) => {
    if (choose(['copy', 'write']) === 'copy') to.data = from.data;
    else from.data.version = 1;
  });
  const properties = [always('no old backup', [backup], ({ data }) => data?.version !== 0)];
  const report = await searchSystem(system('s', { actors: [source, backup], actions: [step], properties }));
  expect(lengthsOf(report)).toEqual({ 'no old backup': 1 });
});

describe('a dealer who chooses a player, who chooses a card', () => {
  type Rules = Options & { players?: string[]; cardsOf?: (name: string) => number[]; highest?: number };
  const names = ['p', 'q'];
  function game({ players = names, cardsOf = () => [1, 2], highest = 2, ...options }: Rules = {}) {
    const dealer = actor('dealer', {
      state: { hasDealt: false },
      steps: {
        deal(self, send) {
          if (!self.hasDealt) send(choose(players), { type: 'deal' });
          self.hasDealt = true;
        },
      },
    });
    const actors = names.map((name) =>
      actor(name, { state: { card: 0 }, receive: { deal: (self) => (self.card ||= choose(cardsOf(name))) } }),
    );
    const properties = [always('low', actors, (...all) => all.every(({ card }) => card <= highest))];
    return system('game', { actors: [dealer, ...actors], interchangeable: names, properties, ...options });
  }

  describe.each<Options>([{}, { links: 'ordered' }])('with %j', (network) => {
    test('symmetry halves the states after the first', async () => {
      expect(await searchSystem(game(network), { symmetry: true })).toMatchObject({
        verdict: 'holds',
        distinctStates: 4,
        symmetry: { represented: 7 },
      });
    });

    test.each(names)('symmetry is refused if a choice favours %s', async (favourite) => {
      const asymmetries: Rules[] = [
        { players: [favourite] },
        { cardsOf: (name) => (name === favourite ? [1, 2] : [1]) },
        { cardsOf: (name) => (name === favourite ? [1, 2] : []) },
      ];
      for (const asymmetry of asymmetries)
        await expect(searchSystem(game({ ...network, ...asymmetry }), { symmetry: true })).rejects.toThrow(
          /symmetr/,
        );
    });

    test('a check that is resumed from a checkpoint has the same result', async () => {
      let saved!: Copy;
      const checkpoints = { every: 1000, save: (checkpoint: Checkpoint) => (saved = copyOf(checkpoint)) };
      expect((await searchSystem(game(network), { maxStates: 4, checkpoints })).verdict).toBe('incomplete');
      expect(await searchSystem(game(network), { resume: savedRun(saved) })).toMatchObject({
        verdict: 'holds',
        distinctStates: 7,
        transitions: 6,
      });
    });
  });

  test('the reduction of receive-only actors keeps their choices', async () => {
    expect(await searchSystem(game(), { passive: true })).toMatchObject({
      verdict: 'holds',
      distinctStates: 7,
    });
    expect(lengthsOf(await checkAll(game({ highest: 1 }), { passive: true }))).toEqual({ low: 2 });
  });
});
