import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { searchSystem } from '../../model-check/internal.ts';
import type { Envelope, System } from '../../model-check/system/system.ts';
import { PaxosConfiguration } from '../../spec/model/configuration.ts';
import { findMutant, mutated } from '../../spec/mutants/index.ts';
import { budget } from '../budget.ts';
import { byEngine, explored } from './compare.ts';
import { build, Spec } from './random-system.ts';

/** A report without what depends on the clock. */
async function timeless<S, M extends Envelope, E>(system: System<S, M, E>) {
  const { seconds, statesPerSecond, ...rest } = await searchSystem(system);
  expect(seconds).toBeGreaterThanOrEqual(0);
  expect(statesPerSecond).toBeGreaterThanOrEqual(0);
  return rest;
}

const small = Spec.filter((spec) => explored(build(spec), 500).done);

describe('a report', () => {
  test('is the same for every check of a system, apart from timings', async () => {
    await fc.assert(
      fc.property(small, async (spec) => {
        expect(await timeless(build(spec))).toEqual(await timeless(build(spec)));
      }),
      { numRuns: budget({ ci: 6, night: 40 }) },
    );
  });

  test('is byte-identical for two checks of a Paxos mutant, apart from timings', async () => {
    const mutant = findMutant('promise-not-durable');
    if (!mutant) throw new Error('no such mutant');
    const configuration = PaxosConfiguration.parse({ acceptors: 2, proposers: 2, crashes: 1 });
    const run = async () => JSON.stringify(await timeless(mutated(configuration, mutant)));
    expect(await run()).toBe(await run());
  });
});

describe('the order of declarations in a system', () => {
  test('does not affect the counts: actors, joint steps, observers, crash groups, properties and coverage goals', async () => {
    await fc.assert(
      fc.property(small, fc.iterator(fc.nat(), { minLength: Infinity }), async (spec, rolls) => {
        const shuffled = <T>(items: readonly T[]): T[] =>
          items
            .map((item) => ({ item, roll: rolls.next().value! }))
            .sort((a, b) => a.roll - b.roll)
            .map(({ item }) => item);
        const system = build(spec);
        const { budget = 0, groups } = system.crashes ?? {};
        const other = {
          ...system,
          actors: shuffled(system.actors),
          jointSteps: shuffled(system.jointSteps ?? []),
          observers: shuffled(system.observers ?? []),
          crashes: groups ? { budget, groups: shuffled(groups) } : { budget },
          properties: shuffled(system.properties),
          coverageGoals: shuffled(system.coverageGoals ?? []),
        };
        expect(await byEngine(other)).toEqual(await byEngine(system));
      }),
      { numRuns: budget({ ci: 8, night: 60 }) },
    );
  });

  test('does not affect the verdict or the counterexample length of a Paxos mutant', async () => {
    const mutant = findMutant('half-is-a-quorum');
    if (!mutant) throw new Error('no such mutant');
    const system = mutated(PaxosConfiguration.parse({ acceptors: 2, proposers: 2 }), mutant);
    const forwards = await timeless(system);
    const backwards = await timeless({ ...system, actors: [...system.actors].reverse() });
    expect(backwards.counterexample?.length).toBe(forwards.counterexample?.length);
    expect({ ...backwards, counterexample: undefined, rules: [] }).toEqual({
      ...forwards,
      counterexample: undefined,
      rules: [],
      peakMemoryBytes: backwards.peakMemoryBytes,
    });
  });
});
