/** Actions, several initial states and ordered links in every mode of the checker, on random systems, against brute force. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  check,
  eventually,
  exploreByReference,
  inductive,
  refines,
  simulate,
} from '../../model-check/index.ts';
import { canonical } from '../../model-check/json/canonical.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from '../../model-check/reference/steps.ts';
import { budget } from '../budget.ts';
import { eventuallyByDefinition, inductiveByDefinition, refinesByDefinition } from './by-definition.ts';
import { byOracleWithin, explored, transitionsOf, withSymmetry } from './compare.ts';
import { compareCounterexamples } from './compare-counterexamples.ts';
import { Additions, build, extended, Spec } from './random-system.ts';
import { buildQuiet, countsApart, QuietSpec, unclaimed } from './receive-only/receive-only-system.ts';
import { bothWays } from './saved.ts';
import { exploreOrbits } from './symmetry/orbits.ts';
import {
  buildSymmetric,
  extendedSymmetric,
  permutationsAmong,
  SymmetricAdditions,
  SymmetricSpec,
} from './symmetry/symmetric-system.ts';
import type {
  Any,
  AnyActor,
  AnyFact,
  AnyLocal,
  AnyPredicate,
  AnyProperty,
  AnyStep,
  AnySystem,
} from './untyped.ts';
import { tallied, tallyByReference } from './walks/reference-walks.ts';

/** Removes the inert parts, which make brute force slow. */
const light = (spec: Spec) => ({ ...spec, ballast: { actors: 0, observers: 0 } });
const samples = async (seed: number, numRuns: number, change = (spec: Spec) => spec) =>
  (await fc.sample(fc.tuple(Spec, Additions), { seed, numRuns })).map(([spec, additions]) =>
    extended(build(change(light(spec))), additions),
  );
const withoutObservers = (spec: Spec) => ({ ...spec, observers: [] });

test('the random systems include several initial states, actions, link breaks, crashes and queues', async () => {
  const searches = (await samples(5, 150)).map((system) => explored(system, 240)).filter(({ done }) => done);
  const share = (isSuch: (search: (typeof searches)[number]) => boolean) =>
    searches.filter(isSuch).length / searches.length;
  const takes = (isSuch: (step: AnyStep, system: AnySystem) => unknown) =>
    share((search) => transitionsOf(search).some(({ step }) => isSuch(step, search.system)));
  const hasQueue = ({ link, records }: Any) =>
    link && records.values.some(({ sent }: AnyLocal) => sent.length > 1);
  expect(searches.length).toBeGreaterThan(90);
  expect(share(({ initials }) => initials.length > 1)).toBeGreaterThan(0.2);
  expect(takes(({ event }) => event.type === 'action')).toBeGreaterThan(0.4);
  expect(takes(({ event }) => event.way === 2)).toBeGreaterThan(0.1);
  expect(takes(({ event }) => event.type === 'break')).toBeGreaterThan(0.04);
  expect(takes(({ event }, { links }) => links && event.type === 'crash')).toBeGreaterThan(0.1);
  expect(share(({ observers }) => observers.some(hasQueue))).toBeGreaterThan(0.1);
});

test('an actor that only actions change needs no transition function', async () => {
  const variable = (name: string) => ({ name, role: 'variable', initial: 0 }) as AnyActor;
  const property: AnyProperty = { name: 'p', kind: 'lemma', statement: '', step: () => undefined };
  const system: AnySystem = {
    name: 'variables',
    covers: [],
    actors: [variable('x'), variable('y')],
    actions: [
      { name: 'count', of: ['x'], next: ([x]) => (x < 3 ? [[x + 1]] : []) },
      { name: 'swap', of: ['x', 'y'], next: ([x, y]) => [[y, x]] },
    ],
    properties: [property],
  };
  const report = await check(system);
  const { distinctStates, transitions, diameter } = exploreByReference(system);
  expect(report).toMatchObject({ verdict: 'holds', distinctStates, transitions, diameter });
  expect(distinctStates).toBe(16);
});

test('each counterexample is the first of the shortest runs, and replays', async () => {
  const lengths = [];
  for (const system of await samples(6, budget({ ci: 20, night: 90 })))
    if (byOracleWithin(system, 100)) lengths.push(await compareCounterexamples(system));
  expect(lengths.filter((length) => length > 0).length).toBeGreaterThan(budget({ ci: 4, night: 8 }));
});

test('a saved and resumed search ends like an uninterrupted search', async () => {
  const systems = (await samples(7, budget({ ci: 10, night: 60 }))).filter((system) =>
    byOracleWithin(system, 200),
  );
  for (const [at, system] of systems.entries()) {
    const saved = { build: () => system, symmetric: false };
    const { stopped, straight } = bothWays(saved, 10, (slice) => slice === 1 + (at % 9));
    expect(stopped).toEqual(straight);
  }
});

test('the counts match the reference checker when receive-only actors are derived', async () => {
  let derived = 0;
  const specs = await fc.sample(fc.tuple(QuietSpec, Additions), {
    seed: 13,
    numRuns: 120,
  });
  for (const [at, [spec, additions]] of specs.entries()) {
    // In a system with links, no actor is receive-only.
    const links = at % 3 === 0 ? additions.links : null;
    const system = extended(unclaimed(buildQuiet(spec)), { ...additions, links });
    const oracle = byOracleWithin(system, 150);
    if (!oracle) continue;
    const { transitions, ...expected } = oracle;
    const { counts, actors } = await countsApart(system);
    expect(counts).toEqual(expected);
    if (actors.length > 0) derived += 1;
  }
  expect(derived).toBeGreaterThan(3);
});

test('random walks match the brute-force walks step by step', async () => {
  const options = { seed: 4, walks: 6, steps: 15 };
  for (const system of await samples(8, budget({ ci: 20, night: 60 })))
    expect(tallied(await simulate(system, options))).toEqual(tallyByReference(system, options));
});

describe('compared with a direct evaluation of the definition', () => {
  const goalOf = ({ actors }: AnySystem, at: number): AnyPredicate => ({
    facts: [{ name: 'at', of: [actors[0]!.name], view: ({ state }) => state.at, combine: ([seen]) => seen }],
    holds: (seen) => seen === at,
  });
  const isDue = ({ event }: AnyStep) => event.type === 'receive' || event.type === 'action';

  test('eventually() gives the same verdict', async () => {
    const answers = (await samples(9, 700, withoutObservers)).flatMap((system, k) => {
      const goal = goalOf(system, 1 + (k % 2));
      const expected = eventuallyByDefinition(system, goal, isDue);
      if (!expected || expected.states < 2) return [];
      const { verdict } = eventually(system, goal, isDue);
      expect(verdict).toBe(expected.verdict);
      return [verdict];
    });
    for (const verdict of ['holds', 'violated'])
      expect(answers.filter((each) => each === verdict).length).toBeGreaterThan(3);
  });

  test('refines() gives the same verdict', async () => {
    const bare = (system: AnySystem) => ({ ...system, observers: [], properties: [], coverageGoals: [] });
    const without = (spec: Spec) => ({ ...spec, crashes: 0, observers: [] });
    const answers = (await samples(10, 150, without)).flatMap((system, k) => {
      const { links, ...unlinked } = bare(system);
      const { actions = [] } = unlinked;
      const level = { ...unlinked, actions: k % 3 === 0 ? actions.slice(1) : actions };
      const expected = refinesByDefinition(unlinked, level, 60);
      if (expected === undefined) return [];
      const mapping = level.actors.map(
        ({ name }): AnyFact => ({
          name,
          of: [name],
          view: (local) => local,
          combine: ([local]) => local,
        }),
      );
      expect(refines(unlinked, level, mapping).verdict === 'holds').toBe(expected);
      return [expected];
    });
    for (const answer of [true, false])
      expect(answers.filter((each) => each === answer).length).toBeGreaterThan(3);
  });

  test('inductive() gives the same verdict', async () => {
    const few = (spec: Spec) => ({
      ...spec,
      observers: [],
      reachable: [],
      clauses: spec.clauses.slice(0, 1),
    });
    const answers = (await samples(11, budget({ ci: 125, night: 250 }), few)).flatMap((system, k) => {
      const states = new Map(initialStatesUnvalidated(system).map((state) => [canonical(state), state]));
      for (const state of states.values()) {
        if (states.size > 30) return [];
        for (const { next } of stepsFromUnvalidated(system, state)) states.set(canonical(next), next);
      }
      const places = [...states.values()].map(({ actors, links }) => ({ ...actors, ...links }));
      const all = k % 3 === 0 && places.length > 3 ? places.slice(0, -1) : places;
      const plain = ({ state, sent }: AnyLocal) => ({ state, sent });
      const locals = Object.fromEntries(
        Object.keys(all[0]!).map((name) => {
          const each = all.map((place) => plain(place[name]!));
          return [name, [...new Map(each.map((local) => [canonical(local), local])).values()]];
        }),
      );
      const textOf = (each: Any) => canonical(Object.keys(locals).map((name) => plain(each[name])));
      const known = new Set(places.map(textOf));
      const fact: AnyFact = {
        name: 'all',
        of: Object.keys(locals),
        view: plain,
        combine: (seen) => canonical(seen),
      };
      const check = (text: string) => (known.has(text) ? undefined : 'not among them');
      const invariant: AnyProperty[] = [
        { name: 'within', kind: 'lemma', statement: '', clauses: [{ facts: [fact], check }] },
      ];
      const expected = inductiveByDefinition(system, locals, invariant);
      if (!expected) return [];
      expect(inductive(system, locals, invariant).verdict).toBe(expected);
      return [expected];
    });
    for (const verdict of ['holds', 'violated'])
      expect(answers.filter((each) => each === verdict).length).toBeGreaterThan(3);
  });
});

test('symmetry finds the orbits that brute force finds', async () => {
  let [compared, linked] = [0, 0];
  for (const [spec, additions] of await fc.sample(fc.tuple(SymmetricSpec, SymmetricAdditions), {
    seed: 12,
    numRuns: budget({ ci: 115, night: 150 }),
  })) {
    const system = extendedSymmetric(buildSymmetric(spec), additions);
    if (explored(system, 150).states.size > 150) continue;
    const group = permutationsAmong(Object.keys(system.symmetry!.permutations[0]!));
    const { largest, ...expected } = exploreOrbits(system, group)!;
    expect(await withSymmetry(system)).toEqual(expected);
    if (largest === group.length) compared += 1;
    if (system.links && largest > 1) linked += 1;
  }
  expect(compared).toBeGreaterThan(20);
  expect(linked).toBeGreaterThan(10);
});
