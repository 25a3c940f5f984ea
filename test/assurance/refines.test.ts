/** Refinement, decided by the engine and by brute force, on random systems and levels that differ in some transitions. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { Graph } from '../../model-check/graph/graph.ts';
import { refines } from '../../model-check/index.ts';
import { budget } from '../budget.ts';
import { refinesByDefinition } from '../model-check/by-definition.ts';
import { build, Spec } from '../model-check/random-system.ts';
import type { Any, AnyFact, AnySystem } from '../model-check/untyped.ts';

afterEach(() => vi.restoreAllMocks());

const plain = (spec: Spec) => ({
  ...build({ ...spec, crashes: 0 }),
  observers: [],
  properties: [],
  coverageGoals: [],
});

/** A system and a level that lacks one column of an actor's table. */
const Pair = fc.tuple(Spec, fc.nat({ max: 2 })).map(([spec, column]) => {
  const [first, ...others] = spec.actors;
  const receive = first!.receive.map((row) => row.with(column, null));
  return { system: plain(spec), level: plain({ ...spec, actors: [{ ...first!, receive }, ...others] }) };
});

const identity = ({ actors }: AnySystem) =>
  actors.map(
    ({ name }): AnyFact => ({ name, of: [name], view: (local) => local, combine: ([local]) => local }),
  );

const pairs = (await fc.sample(Pair, { seed: 11, numRuns: budget({ ci: 25, night: 60 }) })).map((pair) => ({
  pair,
  expected: refinesByDefinition(pair.system, pair.level),
}));
const decided = pairs.filter(({ expected }) => expected !== undefined);
const verdict = ({ system, level }: { system: AnySystem; level: AnySystem }) =>
  refines(system, level, identity(level)).verdict === 'holds';

test('agrees with brute force', () => {
  for (const answer of [true, false])
    expect(decided.filter(({ expected }) => expected === answer).length).toBeGreaterThan(
      budget({ ci: 2, night: 5 }),
    );
  for (const { pair, expected } of decided) expect(verdict(pair)).toBe(expected);
});

test('the comparison detects an omitted step', () => {
  const { moves } = Graph.prototype;
  vi.spyOn(Graph.prototype, 'moves').mockImplementation(function (this: Graph<Any, Any, Any>, state) {
    return moves.call(this, state).slice(1);
  });
  expect(decided.some(({ pair, expected }) => verdict(pair) !== expected)).toBe(true);
});

test('rejects a mapping that omits an actor of the abstract level', () => {
  const { pair } = decided[0]!;
  expect(() => refines(pair.system, pair.level, identity(pair.system).slice(1))).toThrow(
    'needs one fact for each actor',
  );
});
