/**
 * Every public function that takes a system, against brute force, on random systems written with classes, shared methods, getters and
 * keys in any order. Each fault planted in the way into the engine must be noticed.
 */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { ValidatingGateway } from '../../model-check/gateway/gateway.ts';
import { Graph } from '../../model-check/graph/graph.ts';
import { check, endless, eventually, inductive, refines, simulate } from '../../model-check/index.ts';
import { canonical } from '../../model-check/json/canonical.ts';
import { exploreByReferenceUnvalidated } from '../../model-check/reference/search.ts';
import { isOfKindUnvalidated } from '../../model-check/reference/state.ts';
import { initialStateUnvalidated, stepsFromUnvalidated } from '../../model-check/reference/steps.ts';
import { Interner } from '../../model-check/tables/interner.ts';
import { everyNth } from '../budget.ts';
import { asClasses, factsAsClass, kindAsClass, propertiesAsClass } from './as-classes.ts';
import { eventuallyByDefinition, inductiveByDefinition, refinesByDefinition } from './by-definition.ts';
import { byOracleWithin } from './compare.ts';
import { build, Spec } from './random-system.ts';
import type {
  Any,
  AnyFact,
  AnyLocal,
  AnyPredicate,
  AnyProperty,
  AnyState,
  AnyStep,
  AnySystem,
  IsDue,
} from './untyped.ts';
import { prototypeOf } from './untyped.ts';

afterEach(() => vi.restoreAllMocks());

const none = { actors: 0, observers: 0 };
const specs = (await fc.sample(Spec, { seed: 32, numRuns: 100 })).map((spec) => ({ ...spec, ballast: none }));
/** The functions on state graphs leave observers out. */
const graphs = specs.map((spec) => build({ ...spec, observers: [], reachable: [] }));

/** Facts of one actor each, so that they share a view and differ in what it reads by `this`. */
const at = (name: string, value: number): AnyFact => ({
  ...{ name: `${name} at ${value}`, of: [name] },
  view: ({ state }) => state.at === value,
  combine: ([is]) => is,
});
const kindOf = ({ actors: [first, second] }: AnySystem, value: number): AnyPredicate => ({
  facts: [at(first!.name, value), at(second!.name, value + 1)],
  holds: (one, other) => one || other,
});

type Case = { run: () => unknown; allowed: unknown[] };

/** For each function, its cases: a call on some system, and the results that brute force allows. */
const cases: Record<string, Case[]> = {
  check: everyNth(specs, 2).flatMap((spec) => {
    const plain = build(spec);
    if (!byOracleWithin(plain, 40)) return [];
    const system = asClasses(plain);
    const { found, outOfReach, ...counts } = exploreByReferenceUnvalidated(system);
    const run = async () => {
      const report = await check(system, { enough: () => false, timeLimit: 30 });
      const { distinctStates, transitions, diameter } = report;
      const lengths = [...report.properties, ...report.reached].flatMap(({ name, length }) =>
        length === undefined ? [] : [[name, length]],
      );
      return { distinctStates, transitions, diameter, found: Object.fromEntries(lengths) };
    };
    return [{ run, allowed: [{ ...counts, found }] }];
  }),
  simulate: specs.flatMap((spec) => {
    const plain = build({ ...spec, reachable: [] });
    if (!byOracleWithin(plain, 12)) return [];
    const system = asClasses(plain);
    const { found } = exploreByReferenceUnvalidated(system);
    // With so few states, these walks find everything.
    const run = async () => {
      const report = await simulate(system, { walks: 150, steps: 30 });
      return [...report.properties, ...report.reached]
        .flatMap(({ name, walks }) => (walks > 0 ? [name] : []))
        .sort();
    };
    return [{ run, allowed: [Object.keys(found).sort()] }];
  }),
  eventually: graphs.flatMap((plain, k) => {
    const system = asClasses(plain);
    const kind = kindAsClass(kindOf(plain, 1 + (k % 2)));
    const isDue: IsDue | undefined = k % 3 > 0 ? ({ event }) => event.type !== 'crash' : undefined;
    const expected = eventuallyByDefinition(system, kind, isDue);
    if (!expected || expected.states < 2) return [];
    return [{ run: () => eventually(system, kind, isDue).verdict, allowed: [expected.verdict] }];
  }),
  refines: specs.flatMap((spec, k) => {
    const plain = (each: Spec) => ({
      ...build({ ...each, crashes: 0 }),
      observers: [],
      properties: [],
      coverageGoals: [],
    });
    const [first, ...others] = spec.actors;
    const receive = first!.receive.map((row) => row.with(k % 3, null));
    const system = asClasses(plain(spec));
    const level = asClasses(plain({ ...spec, actors: [{ ...first!, receive }, ...others] }));
    const expected = refinesByDefinition(system, level, 60);
    const locals = system.actors.map(
      ({ name }): AnyFact => ({
        name,
        of: [name],
        view: (local) => ({ [name]: local }),
        combine: ([seen]) => seen[name],
      }),
    );
    const run = () => refines(system, level, factsAsClass(locals)).verdict === 'holds';
    return expected === undefined ? [] : [{ run, allowed: [expected] }];
  }),
  inductive: specs.flatMap((spec, k) => {
    const system = asClasses(inductionOf(spec, k));
    const states = reachable(system, k % 4 > 0);
    if (!states) return [];
    const locals = localsOf(system, k % 5 === 0 ? states.slice(0, -1) : states);
    const invariant = propertiesAsClass([within(system, states, k % 3 === 0)]);
    const expected = inductiveByDefinition(system, locals, invariant);
    return expected ? [{ run: () => inductive(system, locals, invariant).verdict, allowed: [expected] }] : [];
  }),
  endless: graphs.map((plain, k) => {
    const system = asClasses(plain);
    const kind = kindAsClass(kindOf(plain, 1 + (k % 2)));
    const run = () => {
      const found = endless(system, kind, (value) => value, 300);
      if (!found) return 'none';
      return avoids(system, kind, [...found.steps, ...found.cycle]) ? 'avoids it' : 'comes to it';
    };
    return { run, allowed: ['none', 'avoids it'] };
  }),
};

/** A system with few properties. In every fourth system, actors can lose their last write in a crash. */
function inductionOf(spec: Spec, k: number) {
  const behind = { writeBehind: true, restart: [0, 1, 2, 3] };
  const actors = spec.actors.map((actor) => (k % 4 === 0 ? { ...actor, ...behind } : actor));
  const crashes = k % 4 === 0 ? 1 : spec.crashes;
  const plain = build({ ...spec, actors, crashes, groups: null, observers: [], reachable: [] });
  return { ...plain, properties: k % 2 === 0 ? [] : plain.properties.slice(0, 1) };
}

/** Whether the run is possible and never reaches a state of the given kind. */
function avoids(system: AnySystem, kind: AnyPredicate, run: readonly AnyStep[]) {
  let state = initialStateUnvalidated(system);
  for (const { actor, event } of run) {
    if (isOfKindUnvalidated(kind, state)) return false;
    const text = canonical([actor, event]);
    const taken = stepsFromUnvalidated(system, state).find(({ steps }) =>
      steps.some((step) => canonical([step.actor, step.event]) === text),
    );
    if (!taken) return false;
    state = taken.next;
  }
  return !isOfKindUnvalidated(kind, state);
}

/** The reachable states, or undefined if there are too many. `loses` includes crashes that undo a write. */
function reachable(system: AnySystem, loses: boolean) {
  const states = new Map([[canonical(initialStateUnvalidated(system)), initialStateUnvalidated(system)]]);
  for (const state of states.values()) {
    if (states.size > 40) return undefined;
    for (const { steps, next } of stepsFromUnvalidated(system, state))
      if (loses || !steps[0]?.event.lost) states.set(canonical(next), next);
  }
  return [...states.values()];
}

function plainLocal({ state, sent }: AnyLocal) {
  return { state, sent };
}

function localsOf({ actors }: AnySystem, states: AnyState[]) {
  return Object.fromEntries(
    actors.map(({ name }) => {
      const each = states.map((state) => plainLocal(state.actors[name]!));
      return [name, [...new Map(each.map((local) => [canonical(local), local])).values()]];
    }),
  );
}

/** The invariant that the state is one of `states`. With `counts`, the number of crashes must match too. */
function within({ actors }: AnySystem, states: AnyState[], counts: boolean): AnyProperty {
  const names = [...actors.map(({ name }) => name), ...(counts ? ['#crashes'] : [])];
  const textOf = (state: AnyState) =>
    canonical(names.map((name) => plainLocal(state.actors[name] ?? { state: state.crashes, sent: [] })));
  const known = new Set(states.map(textOf));
  const all: AnyFact = { name: 'all', of: names, view: plainLocal, combine: (views) => canonical(views) };
  const check = (text: string) => (known.has(text) ? undefined : 'not among them');
  return { name: 'within', kind: 'lemma', statement: '', clauses: [{ facts: [all], check }] };
}

const isRight = ({ allowed }: Case, found: unknown) =>
  allowed.some((each) => canonical(each) === canonical(found));

/** Whether a function differs from brute force in some case, or refuses a system. */
async function isNoticed(name: string) {
  for (const each of cases[name]!) {
    const found = await Promise.resolve()
      .then(each.run)
      .catch((error) => error.message);
    if (!isRight(each, found)) return true;
  }
  return false;
}

describe.each(Object.keys(cases))('%s', (name) => {
  test('agrees with brute force', async () => {
    const answers = new Map();
    for (const each of cases[name]!) {
      const found = await each.run();
      expect(isRight(each, found), canonical([found, each.allowed])).toBe(true);
      answers.set(canonical(found), (answers.get(canonical(found)) ?? 0) + 1);
    }
    const [most] = [...answers.values()].sort((a, b) => b - a);
    expect(cases[name]!.length - most!).toBeGreaterThan(3);
  });

  test('the comparison detects facts that wrongly share the results of a shared method', async () => {
    vi.spyOn(ValidatingGateway.prototype, 'wrapFunctionOnce').mockImplementation(function (
      this: ValidatingGateway,
      method,
      make,
    ) {
      return this.wrapOnce(method, make);
    });
    expect(await isNoticed(name)).toBe(true);
  });

  test('the comparison detects a gateway that drops the methods and getters of classes', async () => {
    const { wrapPart } = ValidatingGateway.prototype;
    vi.spyOn(ValidatingGateway.prototype, 'wrapPart').mockImplementation(function (
      this: ValidatingGateway,
      own,
      ...rest
    ) {
      return wrapPart.call(this, { ...own }, ...rest);
    });
    expect(await isNoticed(name)).toBe(true);
  });

  test('the comparison detects an interner that depends on key order', async () => {
    const { id } = prototypeOf(Interner);
    vi.spyOn(prototypeOf(Interner), 'id').mockImplementation(function (this: unknown, value) {
      const isObject = value !== null && typeof value === 'object' && !Array.isArray(value);
      return id!.call(this, isObject ? { ...value, order: Object.keys(value) } : value);
    });
    expect(await isNoticed(name)).toBe(true);
  });
});

type Moves = ReturnType<Graph<Any, Any, Any>['moves']>;
test.each<[string, (state: readonly number[], moves: Moves) => Moves]>([
  ['a crash', (state, moves) => moves.filter(({ next }) => next.at(-1) === state.at(-1))],
  ['a last write that is lost', (_state, moves) => moves.filter(({ steps }) => !steps[0]?.event.lost)],
])('the comparison detects that inductive omits %s', async (_what, left) => {
  const { moves } = Graph.prototype;
  vi.spyOn(Graph.prototype, 'moves').mockImplementation(function (this: Graph<Any, Any, Any>, state) {
    return left(state, moves.call(this, state));
  });
  expect(await isNoticed('inductive')).toBe(true);
});
