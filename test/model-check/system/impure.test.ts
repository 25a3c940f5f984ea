/**
 * Impure functions, which depend on more than their arguments or mutate them. Such a system must never pass.
 */

import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { asKnownPure, CallLog } from '../../../model-check/gateway/call-log.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type { Envelope, System } from '../../../model-check/system/system.ts';
import { SystemError } from '../../../model-check/system/system-error.ts';
import { simulate } from '../../../model-check/walks/simulate.ts';
import { byEngine, byOracleWithin } from '../compare.ts';
import { build, type Event, type Msg, type RandomSystem, Spec, type State } from '../random-system.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

type Any = (...args: never[]) => unknown;

/** Compiles in sloppy mode, like CommonJS, where a write to a frozen object is silently ignored. */
const sloppily = <F extends Any>(text: string, real: F): F =>
  new Function('real', `return ${text}`)(real) as F;

interface Count {
  readonly n: number;
  readonly log: readonly number[];
}
type Small = System<Count, Envelope, { readonly type: string }>;

/** Counts to 3, sends, crashes; every function that a system may have is called. */
function small(change: (name: string, real: Any) => Any = (_, real) => real): Small {
  const is = <F extends Any>(name: string, real: F) => change(name, real) as F;
  const fact = {
    name: 'n',
    of: ['a', 'b', 'seen'],
    view: is('view', ({ state }: { state: Count }) => ({ n: state.n })),
    combine: is('combine', (views: readonly unknown[]) => views),
  };
  return {
    name: 'small',
    covers: [],
    actors: ['a', 'b'].map((name) => ({
      name,
      role: 'counter',
      initial: { n: 0, log: [] },
      internal: is('internal', ({ n }: Count) => (n < 3 ? [{ type: 'count' }] : [])),
      transition: is('transition', ({ n, log }: Count, { type }: { type: string }) =>
        type === 'receive'
          ? { rule: null, state: { n, log }, send: [] }
          : { rule: 'count', state: { n: n + 1, log: [n] }, send: [{ from: name, to: ['b'] }] },
      ),
      accepts: is('accepts', () => true),
      restart: is('restart', () => ({ n: 0, log: [] })),
    })),
    actions: [
      {
        name: 'reset',
        of: ['b'],
        next: is('next', ([b]: readonly Count[]) => (b?.n === 2 ? [[{ n: 0, log: [] }]] : [])),
      },
    ],
    links: [{ from: 'a', to: 'b' }],
    crashes: { budget: 1 },
    jointSteps: [
      {
        name: 'peek',
        actor: 'a',
        of: ['b'],
        when: is('when', ({ state }: { state: Count }) => state.n === 1),
        view: is('what a joint step sees', ({ state }: { state: Count }) => ({ n: state.n })),
        events: is('events', (_self: unknown, [b]: readonly unknown[]) =>
          (b as Count).n === 2 ? [{ type: 'read' }] : [],
        ),
      },
    ],
    observers: [
      {
        name: 'seen',
        initial: { n: 0 },
        label: is('label', ({ event }: { event: { type: string } }) =>
          event.type === 'crash' ? { by: event.type } : undefined,
        ),
        observe: is('observe', () => ({ n: 1 })),
      },
    ],
    properties: [
      {
        name: 'p',
        kind: 'requirement',
        statement: '',
        clauses: [{ facts: [fact], check: is('check', (): undefined => undefined) }],
      },
      {
        name: 'q',
        kind: 'lemma',
        statement: '',
        step: is('a step of a property', (): undefined => undefined),
      },
      {
        name: 'r',
        kind: 'lemma',
        statement: '',
        alwaysReachable: { facts: [fact], holds: is('holds', () => true) },
      },
    ],
    coverageGoals: [
      {
        name: 's',
        statement: '',
        state: {
          facts: [fact],
          holds: is('a state of a situation', () => true),
          extra: is('extra', () => 2),
        },
      },
      { name: 't', statement: '', step: is('a step of a situation', () => true) },
    ],
  };
}

/** The names of the functions of that system. */
const names: string[] = [];
small((name, real) => {
  if (!names.includes(name)) names.push(name);
  return real;
});

const only = (changed: string, change: (real: Any) => Any) =>
  small((name, real) => (name === changed ? change(real) : real));

/** Writes to the first field that it finds, as deep as there is one. */
const WRITES = `function (...args) {
  const answer = real.apply(this, args);
  let part = args.find((arg) => typeof arg === 'object');
  for (;;) {
    const inner = Object.values(part).find((each) => each !== null && typeof each === 'object' && Object.keys(each).length > 0);
    if (!inner) break;
    part = inner;
  }
  part[Object.keys(part)[0]] = 'written';
  return answer;
}`;

describe('a system of pure functions', () => {
  test('is accepted and holds', async () => {
    expect(await check(small())).toMatchObject({ verdict: 'holds' });
  });
});

describe('the purity check', () => {
  test.each(names)('rejects %s that mutates its arguments in sloppy mode', async (name) => {
    const system = only(name, (real) => sloppily(WRITES, real));
    await expect(check(system)).rejects.toThrow(/: the function modifies its arguments; it must be pure/);
  });

  test.each(names)('rejects %s that responds differently to a repeated call', async (name) => {
    let late = false;
    const { repeat } = CallLog.prototype;
    vi.spyOn(CallLog.prototype, 'repeat').mockImplementation(function* (this: CallLog) {
      late = true;
      yield* repeat.call(this);
    });
    const system = only(name, (real) => (...args) => {
      const answer = real(...args);
      if (!late) return answer;
      if (answer === undefined) return 'another';
      if (typeof answer === 'boolean') return !answer;
      if (typeof answer === 'number') return answer + 1;
      return Array.isArray(answer)
        ? [...answer, { type: 'another' }]
        : { ...(answer as object), rule: 'another', n: 7 };
    });
    await expect(check(system)).rejects.toThrow(
      /: a repeated call returned a different result; the function must be pure/,
    );
  });

  /** The functions that receive an object with several fields. */
  const given = names.filter(
    (name) => !['combine', 'observe', 'check', 'holds', 'extra', 'next'].includes(name),
  );
  test.each(given.filter((name) => name !== 'a state of a situation'))(
    'rejects %s that depends on key order',
    async (name) => {
      const system = only(name, (real) => (...args) => {
        const answer = real(...args);
        const [first = ''] = Object.keys((args as readonly unknown[])[0] as object);
        if (['n', 'state', 'actor'].includes(first)) return answer;
        return answer === undefined ? 'wrong' : typeof answer === 'boolean' ? !answer : { n: 7 };
      });
      await expect(check(system)).rejects.toThrow(/: the result depends on the order of an object's keys; /);
    },
  );

  test('allows key order to affect the wording of a violation or the order of events', async () => {
    const other = (name: string, change: (real: Any) => Any) =>
      check(only(name, change), { enough: () => false });
    const { verdict } = await other('a step of a property', () => (step: never) => Object.keys(step)[0]);
    expect(verdict).toBe('violated');
    const twice: Any = (state: Count) =>
      state.n < 3 ? Object.keys(state).map((key) => ({ type: key === 'n' ? 'count' : 'also' })) : [];
    expect((await other('internal', () => twice)).verdict).toBe('holds');
  });

  test('repeats only a sample of the calls of a system that is known to be pure', async () => {
    const countCalls = async (mark: (system: Small) => Small) => {
      let calls = 0;
      const transition = ({ n }: Count) => {
        calls += 1;
        return { rule: 'count', state: { n: (n + 1) % 2000, log: [] }, send: [] };
      };
      const initial = { n: 0, log: [] };
      const actors = [{ name: 'a', role: 'a', initial, internal: () => [{ type: 'count' }], transition }];
      await searchSystem(mark({ name: 'counter', covers: [], actors, properties: [] }));
      return calls;
    };
    expect(await countCalls((system) => system)).toBe(2 * 2000);
    expect(await countCalls(asKnownPure)).toBeLessThan(1.5 * 2000);
  });

  test('rejects a frequently called function whose responses change only for late calls', () => {
    const log = new CallLog();
    let late = false;
    const callee = {
      describeCall: ([at]: readonly unknown[]) => `call ${at}`,
      call: ([at]: readonly unknown[]) => late && Number(at) > 90_000,
      isSampled: true,
    };
    const record = log.createRecorder(callee);
    for (let at = 1; at < 100_000;) at = record(at, [at], false);
    late = true;
    expect(() => [...log.repeat()]).toThrow(/^call 9\d{4}: a repeated call returned a different result/);
  });

  const transition = (real: Any) => sloppily(WRITES, real);
  const { observers: _, jointSteps: _none, ...plain } = only('transition', transition);
  const alone: Small = {
    ...plain,
    properties: [plain.properties[1] as Small['properties'][number]],
    coverageGoals: [],
  };
  test.each<[string, () => Promise<unknown>]>([
    ['random walks', () => simulate(only('transition', transition), { walks: 3 })],
    [
      'checkpoints',
      () => searchSystem(only('transition', transition), { checkpoints: { every: 1, save: () => {} } }),
    ],
    ['a limit', () => check(only('transition', transition), { maxStates: 3 })],
    ['passive actors apart', () => check(alone, { passive: true })],
    [
      'symmetry',
      () =>
        check(
          { ...alone, symmetry: { permutations: [{ a: 'a' }], rename: (value) => value } },
          { symmetry: true },
        ),
    ],
  ])('also rejects a mutating transition with %s', async (_way, run) => {
    await expect(run()).rejects.toThrow(/^[ab] on .*: the function modifies its arguments/);
  });
});

/** Rewrites a system to mutate its states in place, which the reference checker tolerates. */
function inPlace(system: RandomSystem): RandomSystem {
  const text = `function (state, event) {
    const answer = real({ at: state.at }, event);
    state.at = answer.state.at;
    return { rule: answer.rule, state, send: answer.send };
  }`;
  return {
    ...system,
    actors: system.actors.map((actor) => ({ ...actor, transition: sloppily(text, actor.transition) })),
  };
}

describe('random systems that change their states in place', async () => {
  const systems = (await fc.sample(Spec, { seed: 2001, numRuns: 40 })).flatMap((spec) => {
    const system = inPlace(build({ ...spec, ballast: { actors: 0, observers: 0 } }));
    const expected = byOracleWithin<State, Msg, Event>(system, 100);
    return expected && expected.distinctStates > 1 ? [{ system, expected }] : [];
  });

  /** The number of systems that are accepted with counts that differ from the reference checker's. */
  async function misjudged(): Promise<number> {
    let wrong = 0;
    for (const { system, expected } of systems) {
      const counts = await byEngine(system).catch((error: unknown) => {
        if (!(error instanceof SystemError)) throw error;
      });
      if (counts && JSON.stringify(counts) !== JSON.stringify(expected)) wrong += 1;
    }
    return wrong;
  }

  test('are refused, or counted as the reference checker counts them', async () => {
    expect(systems.length).toBeGreaterThan(10);
    expect(await misjudged()).toBe(0);
  });

  test('would be miscounted if calls were not repeated', async () => {
    vi.spyOn(CallLog.prototype, 'repeat').mockImplementation(function* () {});
    expect(await misjudged()).toBeGreaterThan(5);
  });
});
