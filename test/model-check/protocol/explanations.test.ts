/** A report says what did not happen, which choices an action has made, and how a goal is reached. */
import { describe, expect, test } from 'vitest';
import { type CheckOptions, check, protocol, type System } from '../../../model-check/index.ts';
import { replayCounterexample } from '../../../src/runs/confirm.ts';

const {
  action,
  actor,
  always,
  choose,
  deadlockFree,
  eventually,
  eventuallyAlways,
  possible,
  sometimes,
  system,
} = protocol();

/** Returns the counterexample, after the simple checker has described the same run in the same words. */
// biome-ignore lint/suspicious/noExplicitAny: any system
async function findCounterexample(design: System<any, any, any>) {
  const counterexample = (await check(design)).counterexample!;
  expect(replayCounterexample(design, counterexample, String)).toEqual(counterexample);
  return counterexample;
}

describe('the end of a run', () => {
  const createDesk = (name: string) =>
    actor(name, {
      state: { open: ['a', 'b'] },
      steps: {
        close(self) {
          self.open = self.open.filter((ticket) => ticket !== 'a');
        },
        reopen(self) {
          if (self.open.length === 0) self.open = ['a'];
        },
      },
    });
  const desk = createDesk('desk');
  const annex = createDesk('annex');
  const archive = action('archive', [desk, annex], (first, second) => {
    if (first.open.length === 0) second.open = [];
  });
  const parts = { actors: [desk, annex], actions: [archive] };
  const isDone = ({ open }: { open: readonly string[] }) => open.length === 0 || `still waiting for ${open}`;

  test('a violation of liveness has the text of the goal, and the fair steps without effect', async () => {
    const properties = [eventually('all closed', [desk], isDone)];
    const fairness = { weak: ['close'], strong: ['desk: archive'] };
    expect((await findCounterexample(system('tickets', { ...parts, fairness, properties }))).facts).toBe(
      'the goal has not been reached (still waiting for b), and the run may end here, because fairness requires no further step. Fair steps without effect: desk, annex: close; desk: archive',
    );
  });

  test('a deadlock has the text of the final states, and all steps', async () => {
    const properties = [deadlockFree('no deadlock', [desk], isDone)];
    expect((await findCounterexample(system('tickets', { ...parts, properties }))).facts).toBe(
      'deadlock: no step changes the state, and it is not a final state (still waiting for b): desk is {"open":["b"]}, annex is {"open":["b"]}. Steps without effect: desk, annex: close; desk, annex: reopen; desk: archive',
    );
  });

  test('a step of the cycle is not called ineffective, and the text is that of a state without the goal', async () => {
    const lamp = actor('lamp', {
      state: { isOn: true },
      steps: {
        toggle(self) {
          self.isOn = !self.isOn;
        },
      },
    });
    const properties = [eventuallyAlways('stays on', [lamp], ({ isOn }) => isOn || 'the lamp is off')];
    const design = system('lamp', { actors: [lamp], fairness: { weak: ['toggle'] }, properties });
    expect((await findCounterexample(design)).facts).toBe(
      'the goal does not stay true (the lamp is off), and the last 2 steps repeat forever',
    );
  });
});

describe('an action', () => {
  const menu = actor('menu', { state: { sizes: [1, 2] } });
  const cart = actor('cart', { state: { total: 0 } });
  const add = action('add', [menu, cart], ({ sizes }, self) => {
    if (self.total === 0) self.total = choose(sizes) * choose([10, 100]);
  });
  const parts = { actors: [menu, cart], actions: [add] };
  const textsOf = async (...args: Parameters<typeof system>) =>
    (await findCounterexample(system(...args))).steps.map(({ text }) => text);

  test.each([
    always('cheap', [cart], ({ total }) => total !== 20),
    eventually('bought', [cart], ({ total }) => total > 0 && total !== 20, { weak: ['add'] }),
  ])('shows its choices, which depend on an actor that it only reads: $name', async (property) => {
    expect(await textsOf('shop', { ...parts, properties: [property] })).toEqual([
      'menu: add, choosing 2, 10',
    ]);
  });

  test('shows the choice with which it throws', async () => {
    const fail = action('fail', [cart], (self) => {
      self.total = choose([1, 2]);
      if (self.total === 2) throw new Error('too much');
    });
    const properties = [always('small', [cart], ({ total }) => total < 2)];
    expect(await textsOf('shop', { actors: [cart], actions: [fail], properties })).toEqual([
      'cart: fail, choosing 2',
    ]);
  });

  test('may still choose among functions', async () => {
    const apply = action('apply', [cart], (self) => {
      self.total = choose([Math.cos, Math.sin])(0);
    });
    const properties = [always('empty', [cart], ({ total }) => total === 0)];
    expect(await textsOf('shop', { actors: [cart], actions: [apply], properties })).toEqual(['cart: apply']);
  });

  test.each([
    ['menu: add', 'holds'],
    ['menu: add, choosing 2, 10', 'holds'],
    ['menu: add, choosing 1, 10', 'violated'],
  ])('is matched by the script "%s": %s', async (step, verdict) => {
    const properties = [possible('twenty', [step], [cart], ({ total }) => total === 20)];
    expect((await check(system('shop', { ...parts, properties }))).properties[0]?.verdict).toBe(verdict);
  });
});

describe('a reached goal', () => {
  const createLifts = (top: number) => {
    const lifts = ['left', 'right'].map((name) =>
      actor(name, {
        state: { floor: 0 },
        initials: [{ floor: 0 }, { floor: 1 }],
        steps: {
          ascend(self) {
            if (self.floor < top) self.floor++;
          },
        },
      }),
    );
    const properties = [
      always('in the shaft', lifts, (...all) => all.every(({ floor }) => floor <= top)),
      sometimes('third floor', lifts, (...all) => all.some(({ floor }) => floor === 3)),
      sometimes('roof', lifts, (...all) => all.some(({ floor }) => floor > top)),
    ];
    return system('lifts', { actors: lifts, interchangeable: ['left', 'right'], properties });
  };
  const findRuns = async (top: number, options: CheckOptions = {}) =>
    (await check(createLifts(top), options)).reached.map(({ run }) => run);

  test.each([{}, { symmetry: true }, { reduce: true }])('has a shortest run: %j', async (options) => {
    const [run, unreached] = await findRuns(4, options);
    const { actor: name } = run!.steps[0]!;
    expect(run?.initial?.[name]).toEqual({ floor: 1 });
    expect(run?.steps.map(({ text }) => text)).toEqual([`${name}: ascend`, `${name}: ascend`]);
    expect(unreached).toBeUndefined();
  });

  test('has a run in a large search only on request', async () => {
    expect(await findRuns(100)).toEqual([undefined, undefined]);
    expect((await findRuns(100, { goals: ['third floor'] }))[0]?.steps).toHaveLength(2);
  });

  test('an unknown name is refused', async () => {
    await expect(findRuns(4, { goals: ['cellar'] })).rejects.toThrow(
      'lifts has no coverage goal "cellar": expected one of third floor, roof',
    );
  });
});
