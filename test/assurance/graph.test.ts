/** The graph of a system has the states and steps that the reference checker finds. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Exploration } from '../../model-check/graph/exploration.ts';
import { Graph } from '../../model-check/graph/graph.ts';
import { exploreByReferenceUnvalidated } from '../../model-check/internal.ts';
import { paxos } from '../../spec/index.ts';
import { budget } from '../budget.ts';
import { build, Spec } from '../model-check/random-system.ts';
import type { AnySystem } from '../model-check/untyped.ts';

/** Builds a system without the parts that the graph does not track. */
const plain = (spec: Spec) => ({
  ...build({ ...spec, ballast: { actors: 0, observers: 0 } }),
  observers: [],
  properties: [],
  coverageGoals: [],
});

const counts = (system: AnySystem) => {
  const exploration = new Exploration(new Graph(system), 200);
  const transitions = [...exploration].flat().length;
  return exploration.isTruncated ? undefined : { distinctStates: exploration.states.length, transitions };
};

test('the graph of a random system has the counts of the reference checker', async () => {
  let compared = 0;
  await fc.assert(
    fc.property(Spec, (spec) => {
      const system = plain(spec);
      const ours = counts(system);
      if (!ours) return;
      compared += 1;
      const { distinctStates, transitions } = exploreByReferenceUnvalidated(system);
      expect(ours).toEqual({ distinctStates, transitions });
    }),
    { numRuns: budget({ ci: 20, night: 50 }), seed: 7 },
  );
  expect(compared).toBeGreaterThan(budget({ ci: 6, night: 15 }));
});

test('Paxos has the states and steps that the checker counts', () => {
  const system = paxos({ acceptors: 2, ballots: 1 });
  expect(counts(system)).toEqual({ distinctStates: 169, transitions: 352 });
});
