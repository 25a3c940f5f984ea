/** Deadlock freedom, properties of steps, constraints, scripted runs and designs. */

import { describe, expect, test } from 'vitest';
import { design, simulate } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type {
  Any,
  AnyBehaviour,
  AnySystem,
  Claim,
  Handler,
  Holds,
  Options,
  ProtocolActor,
  SystemOptions,
} from '../untyped.ts';
import {
  action,
  actor,
  always,
  checkAll,
  constraint,
  counter,
  deadlockFree,
  everyStep,
  expectReplay,
  lengthsOf,
  possible,
  system,
  textsOf,
  view,
} from './helpers.ts';

type CreateClaim = (a: ProtocolActor, b: ProtocolActor) => Claim;

const WALKS = { walks: 50, steps: 10 };

/** Returns two counters, `a` and `b`, with the options that a function creates for them. */
function clocks(
  createOptions: (a: ProtocolActor, b: ProtocolActor) => Omit<SystemOptions, 'actors'>,
  limit = 2,
) {
  const actors = [counter('a', limit), counter('b', limit)] as const;
  return system('clocks', { actors, ...createOptions(...actors) });
}
const claiming = (createProperty: CreateClaim) => clocks((a, b) => ({ properties: [createProperty(a, b)] }));

/** Expects that the search and random walks both find a violation, and that both runs replay. */
async function expectViolation(built: AnySystem, length: number) {
  const report = await searchSystem(built);
  expect(report.counterexample?.length).toBe(length);
  expectReplay(built, report);
  const simulation = await simulate(built, WALKS);
  expect(simulation.verdict).toBe('violated');
  expectReplay(built, simulation);
}

async function expectNoViolation(built: AnySystem) {
  expect((await searchSystem(built)).verdict).toBe('holds');
  expect((await simulate(built, WALKS)).verdict).toBe('incomplete');
}

describe('deadlockFree', () => {
  test('is violated where the system stops, unless that state is final', async () => {
    await expectViolation(
      claiming(() => deadlockFree('p')),
      4,
    );
    await expectViolation(
      claiming((a) => deadlockFree('p', [a], ({ count }) => count === 1 || 'no')),
      4,
    );
    await expectNoViolation(claiming((a) => deadlockFree('p', [a], ({ count }) => count === 2)));
  });

  const stuck = (behaviour: AnyBehaviour, options: Options = {}) =>
    system('s', { actors: [actor('node', behaviour)], properties: [deadlockFree('p')], ...options });
  const ping: Handler = (_, send) => send('node', { type: 'ping' });

  test('a crash is not progress', async () => {
    await expectViolation(stuck({ state: { boots: 0 }, crash: (self) => self.boots++ }, { crashes: 1 }), 0);
  });

  test('a repeated send on the default network is not progress', async () => {
    await expectViolation(stuck({ state: {}, steps: { ping } }), 1);
  });

  test.each([{ lossy: true }, { breaks: 1 }, { ordered: false, lossy: true }])(
    'neither a loss nor a send into a full link is progress, with %j',
    async (settings) => {
      const links = { ...settings, capacity: 1 };
      await expectViolation(stuck({ state: {}, steps: { ping }, accepts: () => false }, { links }), 1);
    },
  );

  test('taking a message from a link is progress', async () => {
    await expectNoViolation(stuck({ state: {}, steps: { ping } }, { links: { capacity: 1 } }));
  });
});

describe('everyStep', () => {
  test('of one actor sees only the steps that change its view', async () => {
    const isTick: Holds = ([before], [after]) => after.count === before.count + 1;
    await expectNoViolation(claiming((a) => everyStep('p', [a], isTick)));
    const isFull = (a: ProtocolActor) => view(a, ({ count }) => count === 2);
    await expectNoViolation(
      claiming((a) => everyStep('p', [isFull(a)], ([before], [after]) => !before && after)),
    );
    await expectViolation(
      claiming((a) => everyStep('p', [isFull(a)], () => false)),
      2,
    );
  });

  test('of two actors sees the actor that does not move', async () => {
    const built = claiming((a, b) =>
      everyStep('p', [a, b], ([a1, b1], [a2]) => a1.count === a2.count || b1.count < 2 || 'a moves late'),
    );
    await expectViolation(built, 3);
    const report = await searchSystem(built);
    expect(textsOf(report)).toEqual(['b: tick', 'b: tick', 'a: tick']);
    expect(report.counterexample?.facts).toBe('a moves late');
  });

  test('sees an action as one step', async () => {
    const actors = [1, 0].map((coins) => actor(`purse ${coins}`, { state: { coins } }));
    const swap = action('swap', actors, (a, b) => {
      [a.coins, b.coins] = [b.coins, a.coins];
    });
    const total = ([a, b]: readonly Any[]) => a.coins + b.coins;
    const properties = [everyStep('p', actors, (before, after) => total(before) === total(after))];
    await expectNoViolation(system('s', { actors, actions: [swap], properties }));
  });

  test.each([1, 2])('of %i actors sees a crash that returns to a known state', async (count) => {
    const node = actor('node', {
      state: { term: 0 },
      steps: { elect: (self) => (self.term = 1) },
      crash: (self) => (self.term = 0),
    });
    const actors = [node, counter('clock', 1)];
    const properties = [everyStep('p', actors.slice(0, count), ([old], [now]) => now.term >= old.term)];
    await expectViolation(system('s', { actors, properties, crashes: 1 }), 2);
  });
});

describe('constraint', () => {
  const bounded = (createProperty: CreateClaim, isWithin: Holds = (a, b) => a.count + b.count <= 2) =>
    clocks(
      (a, b) => ({
        properties: [createProperty(a, b)],
        constraints: [constraint('small', [a, b], isWithin)],
        interchangeable: ['a', 'b'],
      }),
      Infinity,
    );
  const atMost =
    (limit: number): CreateClaim =>
    (a, b) =>
      always('p', [a, b], (x, y) => x.count + y.count <= limit);

  test('bounds an infinite system, and the verdict says so', async () => {
    await expectNoViolation(bounded(atMost(3)));
    const report = await searchSystem(bounded(atMost(3)));
    expect(report).toMatchObject({ distinctStates: 6, beyondConstraints: 4, deadEnds: { states: 0 } });
    expect(report.covers).toContain('only runs within the constraint: small');
    expect(await searchSystem(bounded(atMost(3)), { symmetry: true })).toMatchObject({
      distinctStates: 4,
      symmetry: { represented: 6 },
    });
  });

  test('the first state beyond it is checked, but is not a deadlock', async () => {
    await expectViolation(bounded(atMost(2)), 3);
    await expectNoViolation(bounded(() => deadlockFree('p')));
  });

  test('is refused with checkpoints', async () => {
    const checkpoints = { every: 1000, save() {} };
    await expect(searchSystem(bounded(atMost(3)), { checkpoints })).rejects.toThrow('state constraints');
  });

  test('is refused with symmetry if it favours an actor', async () => {
    const lopsided: Holds[] = [
      (a, b) => a.count <= 1 && b.count <= 2,
      (a, b) => a.count <= 2 && b.count <= 1,
    ];
    for (const isWithin of lopsided)
      await expect(searchSystem(bounded(atMost(9), isWithin), { symmetry: true })).rejects.toThrow(/symmetr/);
  });
});

test.each([0, 1])('a step property that favours actor %i is refused with symmetry', async (index) => {
  const built = clocks((a, b) => ({
    interchangeable: ['a', 'b'],
    properties: [everyStep('p', [a, b], (before, after) => after[index].count === before[index].count)],
  }));
  await expect(checkAll(built, { symmetry: true })).rejects.toThrow(/symmetr/);
});

describe('possible', () => {
  const script = (steps: string[], count?: number) =>
    claiming((a) =>
      count === undefined ? possible('p', steps) : possible('p', steps, [a], (self) => self.count === count),
    );

  test('holds if a run starts with the steps, and ends as expected', async () => {
    expect((await searchSystem(script(['a: tick', 'b', 'a'], 2))).verdict).toBe('holds');
  });

  test.each([
    [['a: tick', 'a: tick', 'a: tick'], undefined, 2, /step 3 of the script.*Possible steps: b: tick$/],
    [['a: ti'], undefined, 0, /step 1 of the script/],
    [['a: tick', 'b: tick'], 2, 2, /does not end in the expected state/],
  ])('is violated by %j', async (steps, count, length, facts) => {
    const built = script(steps, count);
    const report = await searchSystem(built);
    expect(report.counterexample).toMatchObject({ length, facts: expect.stringMatching(facts) });
    expectReplay(built, report);
  });

  test('cannot be decided by random walks', async () => {
    await expect(simulate(script(['a']), { ...WALKS, properties: ['p'] })).rejects.toThrow('cannot decide');
  });
});

describe('design', () => {
  const declaration = {
    parameters: { limit: 1, label: 'low' },
    system: ({ limit, label }: { limit: number; label: string }) =>
      clocks((a) => ({ properties: [always(label, [a], ({ count }) => count < 2)] }), limit),
  };

  test('is the system with the defaults, and builds the others', async () => {
    const family = design({
      ...declaration,
      variants: { high: { parameters: { limit: 2 }, violates: 'low' } },
    });
    expect(await searchSystem(family)).toMatchObject({ verdict: 'holds', distinctStates: 4 });
    expect(lengthsOf(await searchSystem(family.with(family.variants['high']!.parameters)))).toEqual({
      low: 2,
    });
  });

  const declare: (declaration: object) => Any = design as Any;
  test.each([
    ['unknown parameter "limt"', () => declare(declaration).with({ limt: 2 })],
    ['limit: "2": expected a number', () => declare(declaration).with({ limit: '2' })],
    [
      'unknown parameter "size"',
      () => declare({ ...declaration, variants: { v: { parameters: { size: 1 } } } }),
    ],
    ['unknown field "limit"', () => declare({ ...declaration, variants: { v: { limit: 2 } } })],
    ['expected the result of system()', () => declare({ ...declaration, system() {} })],
  ])('refuses a mistake: %s', (message, create) => {
    expect(create).toThrow(message);
  });
});
