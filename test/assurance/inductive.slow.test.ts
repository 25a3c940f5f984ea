/** Induction: the invariant of Paxos, why each conjunct is there, and a comparison with brute force. */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Graph } from '../../model-check/graph/graph.ts';
import {
  canonical,
  inductive,
  initialStateUnvalidated,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';
import { PaxosConfiguration, paxosRoles, type Topology, topologyOf } from '../../spec/index.ts';
import { findMutant } from '../../spec/mutants/index.ts';
import {
  createInductiveInvariant,
  enumerateLocalStates,
  leadersAndAcceptors,
} from '../../spec/verification/bounded/induction.ts';
import { build, Spec } from '../model-check/random-system.ts';
import type { Any, AnyFact, AnyProperty, AnyState, AnySystem } from '../model-check/untyped.ts';

/** One acceptor decides, and another may accept what it has never promised. */
const topology = topologyOf(
  PaxosConfiguration.parse({
    acceptors: 2,
    proposers: 2,
    quorums: { phase1: [['a1']], phase2: [['a1', 'a2']] },
  }),
);
const one = topologyOf({ acceptors: 1, proposers: 2 });
const decided = (topology: Topology, invariant: readonly AnyProperty[], roles = paxosRoles) =>
  inductive(leadersAndAcceptors(topology, roles), enumerateLocalStates(topology), invariant);

describe('the invariant of Paxos', () => {
  test('is inductive, and implies agreement', () => {
    expect(decided(topology, createInductiveInvariant(topology))).toEqual({
      verdict: 'holds',
      distinctStates: 2180,
    });
  });

  type Row = [name: string, topology: Topology, broken: string, rule: string | undefined];
  test.each<Row>([
    ['remembers-highest', one, 'promise-reports-truly', '1b'],
    ['accepted-is-promised', topology, 'promise-reports-truly', '1b'],
    ['promise-binds', one, 'promise-reports-truly', '2b'],
    ['promise-reports-truly', one, 'P2c', '2a'],
    ['accepted-is-issued', one, 'one-value-per-ballot', '2a'],
    ['P2c', one, 'agreement', undefined],
    ['one-value-per-ballot', one, 'remembers-highest', '2b'],
  ])('needs %s', (name, topology, broken, rule) => {
    const others = createInductiveInvariant(topology).filter((conjunct) => conjunct.name !== name);
    const { verdict, counterexample } = decided(topology, others);
    expect([verdict, counterexample?.broken, counterexample?.steps[0]?.rule]).toEqual([
      'violated',
      broken,
      rule,
    ]);
  });

  test.each([
    ['own-value', 'P2c'],
    ['accepts-lower', 'promise-binds'],
    ['promise-not-durable', 'promise-binds'],
    ['accepted-not-durable', 'remembers-highest'],
    ['reports-first-accepted', 'remembers-highest'],
  ])('is broken by the mutant %s', (name, broken) => {
    const roles = findMutant(name)!.roles!(paxosRoles, one);
    expect(decided(one, createInductiveInvariant(one), roles).counterexample?.broken).toBe(broken);
  });
});

test('ignores an "eventually" property of the system', () => {
  const system = leadersAndAcceptors(one);
  const nothing = { name: 'nothing', of: ['p1'], view: () => 0, combine: () => 0 };
  const comes: AnyProperty = {
    name: 'comes',
    kind: 'requirement',
    statement: '',
    eventually: { facts: [nothing], holds: () => false },
  };
  const more = { ...system, properties: [...system.properties, comes] };
  expect(inductive(more, enumerateLocalStates(one), createInductiveInvariant(one)).verdict).toBe('holds');
});

test('rejects an actor without local states, and a conjunct without clauses', () => {
  const { p1: _, ...others } = enumerateLocalStates(one);
  expect(() => inductive(leadersAndAcceptors(one), others, createInductiveInvariant(one))).toThrow(
    'the local states given for p1 must include its initial state',
  );
  const steps: AnyProperty[] = [{ name: 'steps', kind: 'lemma', statement: '', step: () => undefined }];
  expect(() => decided(one, steps)).toThrow('the conjunct steps needs at least one clause');
});

/** The reachable states, which form an inductive invariant. Undefined if there are more than 100. */
function reachable(system: AnySystem) {
  const states = new Map([
    [canonical(initialStateUnvalidated(system).actors), initialStateUnvalidated(system)],
  ]);
  for (const state of states.values()) {
    if (states.size > 100) return undefined;
    for (const { next } of stepsFromUnvalidated(system, state)) states.set(canonical(next.actors), next);
  }
  return states;
}

const all = (system: AnySystem): AnyFact => ({
  name: 'all',
  of: system.actors.map(({ name }) => name),
  view: ({ state, sent }) => ({ state, sent }),
  combine: (views) => Object.fromEntries(views.map((view, at) => [system.actors[at]!.name, view])),
});
const within = (system: AnySystem, states: Map<string, AnyState>): AnyProperty => {
  const check = (actors: unknown) => (states.has(canonical(actors)) ? undefined : 'not among them');
  return { name: 'within', kind: 'lemma', statement: '', clauses: [{ facts: [all(system)], check }] };
};

/** By brute force: how many states there are, and whether a step leads out of them. */
function byBruteForce(system: AnySystem, states: Map<string, AnyState>) {
  const leaves = [...states.values()].some((state) =>
    stepsFromUnvalidated(system, state).some(({ next }) => !states.has(canonical(next.actors))),
  );
  const begins = states.has(canonical(initialStateUnvalidated(system).actors));
  return { verdict: begins && !leaves ? 'holds' : 'violated', distinctStates: states.size };
}

const systems = (await fc.sample(Spec, { seed: 5, numRuns: 60 })).flatMap((spec) => {
  const actors = spec.actors.slice(0, 3).map((actor) => ({ ...actor, writeBehind: false }));
  const plain = { ...spec, actors, crashes: 0, ballast: { actors: 0, observers: 0 } };
  const system = { ...build(plain), observers: [], properties: [], coverageGoals: [] };
  const states = reachable(system);
  if (!states || states.size < 3) return [];
  const fewer = new Map([...states].toSpliced(Math.floor(states.size / 2), 1));
  return [states, fewer].map((some) => ({ system, states: some, expected: byBruteForce(system, some) }));
});
const byEngine = ({ system, states }: (typeof systems)[number]) => {
  const each = [...states.values()].map(({ actors }) => actors);
  const locals = Object.fromEntries(
    system.actors.map(({ name }) => [
      name,
      [...new Map(each.map((actors) => [canonical(actors[name]), actors[name]!])).values()],
    ]),
  );
  const { verdict, distinctStates } = inductive(system, locals, [within(system, states)]);
  return { verdict, distinctStates };
};

describe('induction on random systems', () => {
  afterEach(() => vi.restoreAllMocks());

  test('agrees with brute force', () => {
    for (const verdict of ['holds', 'violated'])
      expect(systems.filter(({ expected }) => expected.verdict === verdict).length).toBeGreaterThan(5);
    for (const each of systems) expect(byEngine(each)).toEqual(each.expected);
  });

  test('the comparison detects an omitted step', () => {
    const { moves } = Graph.prototype;
    vi.spyOn(Graph.prototype, 'moves').mockImplementation(function (this: Graph<Any, Any, Any>, state) {
      return moves.call(this, state).slice(1);
    });
    expect(systems.some((each) => byEngine(each).verdict !== each.expected.verdict)).toBe(true);
  });
});
