/** What happens in every fair run, on random systems: decided by the engine, and from the definition. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { ComponentFinder } from '../../model-check/graph/components.ts';
import { Graph } from '../../model-check/graph/graph.ts';
import { eventually } from '../../model-check/index.ts';
import { budget } from '../budget.ts';
import { eventuallyByDefinition } from './by-definition.ts';
import { build, Spec } from './random-system.ts';
import type { Any, AnyPredicate, AnyStep, AnySystem } from './untyped.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

/** The goal that the first actor reaches the given state. */
const goalOf = ({ actors }: AnySystem, at: number): AnyPredicate => ({
  facts: [{ name: 'at', of: [actors[0]!.name], view: ({ state }) => state.at, combine: ([at]) => at }],
  holds: (value) => value === at,
});
const isDelivery = ({ event }: AnyStep) => event.type === 'receive';
const isStep = ({ event }: AnyStep) => event.type !== 'crash';

const systems = (await fc.sample(Spec, { seed: 3, numRuns: budget({ ci: 80, night: 200 }) })).flatMap(
  (spec) => {
    const system = { ...build({ ...spec, ballast: { actors: 0, observers: 0 } }), observers: [] };
    return [isDelivery, isStep].flatMap((isDue, at) => {
      const goal = goalOf(system, 1 + at);
      const expected = eventuallyByDefinition(system, goal, isDue);
      return expected ? [{ system, goal, isDue, ...expected }] : [];
    });
  },
);
const differing = () =>
  systems.filter(({ system, goal, isDue, verdict }) => eventually(system, goal, isDue).verdict !== verdict);

test('eventually() agrees with the definition on random systems', () => {
  const interesting = systems.filter(({ states }) => states > 1);
  for (const verdict of ['holds', 'violated'])
    expect(interesting.filter((each) => each.verdict === verdict).length).toBeGreaterThan(3);
  expect(differing()).toEqual([]);
});

test('a component that is not strongly connected yields no counterexample', () => {
  vi.spyOn(ComponentFinder.prototype, 'find').mockImplementation((nodes) =>
    nodes.length > 0 ? [[...nodes]] : [],
  );
  expect(differing).toThrow('a fair component has no fair cycle');
});

test('the comparison detects an omitted step', () => {
  const { listSteps } = Graph.prototype;
  vi.spyOn(Graph.prototype, 'listSteps').mockImplementation(function (this: Graph<Any, Any, Any>, state) {
    return listSteps.call(this, state).slice(1);
  });
  expect(differing()).not.toEqual([]);
});
