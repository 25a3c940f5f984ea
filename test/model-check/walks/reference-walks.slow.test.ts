/** Compares the engine's random walks with brute-force walks that use the same random numbers. */

import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { canonical } from '../../../model-check/json/canonical.ts';
import { CheckSets } from '../../../model-check/properties/check-sets.ts';
import { PropertyChecker } from '../../../model-check/properties/property-checker.ts';
import type { ReferenceState } from '../../../model-check/reference/state.ts';
import { initialStateUnvalidated } from '../../../model-check/reference/steps.ts';
import { SystemTables } from '../../../model-check/search/system-tables.ts';
import type { Envelope, LocalStep, System } from '../../../model-check/system/system.ts';
import { ObserverTable } from '../../../model-check/tables/observers.ts';
import { RandomStream } from '../../../model-check/walks/random.ts';
import { simulate } from '../../../model-check/walks/simulate.ts';
import { Walker } from '../../../model-check/walks/walk.ts';
import type { Message } from '../../../spec/message.ts';
import { PaxosConfiguration } from '../../../spec/model/configuration.ts';
import { paxos } from '../../../spec/model/system.ts';
import { demonstration, findMutant, type Mutant } from '../../../spec/mutants/index.ts';
import { budget } from '../../budget.ts';
import { byOracleWithin } from '../compare.ts';
import { build, Spec } from '../random-system.ts';
import { flaw } from '../shortest.ts';
import { isUniform } from './chi-square.ts';
import { choicesFrom, tallied, tallyByReference } from './reference-walks.ts';

type AnyWalker = Walker<unknown, Envelope, unknown>;

const asked = fc.record({
  seed: fc.oneof(fc.nat({ max: 9 }), fc.maxSafeNat()),
  walks: fc.integer({ min: 1, max: 12 }),
  steps: fc.integer({ min: 1, max: 25 }),
});
/** Without the inert parts, which the reference walk writes out at every step. */
const light = Spec.map((spec) => ({ ...spec, ballast: { actors: 0, observers: 0 } }));

/** The number of distinct states that some walks pass: a state is identified by the numbers of its parts. */
function statesPassed<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { seed, walks, steps }: { seed: number; walks: number; steps: number },
): number {
  const tables = new SystemTables(system);
  const walker = new Walker(tables, seed);
  const passed = new Set([walker.locals.join()]);
  for (let walk = 0; walk < walks; walk++) {
    walker.start(walk);
    let state = walker.locals;
    while (walker.depth < steps) {
      const taken = walker.step();
      if (!taken) break;
      state = tables.successor(state, taken);
      passed.add(state.join());
    }
  }
  return passed.size;
}

describe('walks on random systems', () => {
  test('match the brute-force walks step by step', async () => {
    await fc.assert(
      fc.property(light, asked, async (spec, options) => {
        const system = build(spec);
        expect(tallied(await simulate(system, options))).toEqual(tallyByReference(system, options));
      }),
      { numRuns: budget({ ci: 20, night: 60 }) },
    );
  }, 60_000);

  test('give a counterexample that replays and has the reported length', async () => {
    let shown = 0;
    await fc.assert(
      fc.property(light, asked, async (spec, options) => {
        const system = build(spec);
        const { counterexample, properties, verdict } = await simulate(system, options);
        expect(verdict).toBe(properties.some(({ first }) => first) ? 'violated' : 'incomplete');
        expect(counterexample !== undefined).toBe(verdict === 'violated');
        if (!counterexample) return;
        shown += 1;
        const property = properties.find(({ name }) => name === counterexample.property);
        expect(property?.first?.length).toBe(counterexample.length);
        expect(flaw(system, counterexample)).toBeUndefined();
        const lesser = properties.filter(
          ({ kind, first }) => first && kind === property?.kind && first.walk < (property.first?.walk ?? 0),
        );
        expect(lesser).toEqual([]);
      }),
      { numRuns: budget({ ci: 50, night: 100 }) },
    );
    expect(shown).toBeGreaterThan(25);
  }, 60_000);

  test('find only what the reference checker finds, and never at a smaller depth', async () => {
    await fc.assert(
      fc.property(light, asked, async (spec, options) => {
        const system = build(spec);
        const known = byOracleWithin(system, 120);
        if (!known) return;
        const { properties, reached } = await simulate(system, options);
        for (const { name, first } of properties) {
          if (first) expect(first.length).toBeGreaterThanOrEqual(known.found[name] ?? Infinity);
        }
        for (const { name, walks } of reached) if (walks > 0) expect(known.found).toHaveProperty([name]);
      }),
      { numRuns: budget({ ci: 20, night: 60 }) },
    );
  }, 60_000);

  test('visit every state and reach every finding of a tiny system, given enough walks', async () => {
    const tiny = (await fc.sample(light, { seed: 1959, numRuns: 140 })).flatMap((spec) => {
      const system = build(spec);
      const known = byOracleWithin(system, 24);
      return known && known.distinctStates > 4 ? [{ system, known }] : [];
    });
    expect(tiny.length).toBeGreaterThan(15);
    for (const { system, known } of tiny) {
      const options = { seed: 3, walks: 400, steps: 40 };
      expect(statesPassed(system, options)).toBe(known.distinctStates);
      const { properties, reached } = await simulate(system, options);
      const found = [...properties, ...reached].filter(({ walks }) => walks > 0).map(({ name }) => name);
      // No walk shows that something is out of reach.
      const expected = Object.keys(known.found).filter((name) => !name.startsWith('reachable'));
      expect(found.sort()).toEqual(expected.sort());
    }
  }, 60_000);
});

describe('the choice of a step', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });
  const system = paxos(PaxosConfiguration.parse({ acceptors: 2, proposers: 2, crashes: 1 }));

  /** By number of steps to choose from: how often the first, the second, ... of them is taken. */
  function timesTaken(walks: number): Map<number, number[]> {
    const tables = new SystemTables(system);
    const walker = new Walker(tables, 77);
    const times = new Map<number, number[]>();
    const choices = new Map<string, ReturnType<typeof choicesFrom<unknown, Message, unknown>>>();
    for (let walk = 0; walk < walks; walk++) {
      walker.start(walk);
      let state = initialStateUnvalidated(system) as ReferenceState<unknown, Message>;
      for (let taken = walker.step(); taken; taken = walker.step()) {
        const { step } = tables.tabulation.transitionOf(taken[0] as number) as {
          step: LocalStep<unknown, Message, unknown>;
        };
        const text = canonical(state);
        const known = choices.get(text) ?? choicesFrom(system as never, state);
        choices.set(text, known);
        const at = known.findIndex(
          ({ steps: [first] }) =>
            first?.actor === step.actor && canonical(first.event) === canonical(step.event),
        );
        const counts = times.get(known.length) ?? new Array<number>(known.length).fill(0);
        times.set(known.length, counts);
        counts[at]! += 1;
        state = known[at]?.next as typeof state;
      }
    }
    return times;
  }

  const largest = (times: ReturnType<typeof timesTaken>) =>
    [...times.values()].filter(
      (counts) => counts.length > 1 && counts.reduce((sum, count) => sum + count) > 300,
    );

  test('is uniform over the enabled steps that change the state, wherever the walk is', () => {
    const groups = largest(timesTaken(500));
    expect(groups.length).toBeGreaterThan(3);
    for (const counts of groups)
      expect({ counts, uniform: isUniform(counts) }).toMatchObject({ uniform: true });
  });

  test('fails the uniformity check with a biased generator', () => {
    const { nextIntBelow } = RandomStream.prototype;
    vi.spyOn(RandomStream.prototype, 'nextIntBelow').mockImplementation(function (this: RandomStream, count) {
      return Math.min(nextIntBelow.call(this, count), nextIntBelow.call(this, 2 * count));
    });
    expect(largest(timesTaken(500)).every(isUniform)).toBe(false);
  });
});

describe('the comparison with brute-force walks', async () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });
  const options = { seed: 5, walks: 6, steps: 15 };
  const systems = (await fc.sample(light, { seed: 1998, numRuns: 40 })).map((spec) => {
    const system = build(spec);
    return { system, expected: tallyByReference(system, options) };
  });

  async function differing(): Promise<number> {
    let count = 0;
    for (const { system, expected } of systems) {
      const seen = await simulate(system, options).then(tallied, (error: Error) => error.message);
      if (canonical(seen) !== canonical(expected)) count += 1;
    }
    return count;
  }

  test('finds no difference without a fault', async () => {
    expect(await differing()).toBe(0);
  });

  function startOtherwise(how: (walker: AnyWalker, start: () => void) => void): void {
    const { start } = Walker.prototype;
    vi.spyOn(Walker.prototype, 'start').mockImplementation(function (this: AnyWalker, walk) {
      how(this, () => start.call(this, walk));
    });
  }

  const faults: Record<string, () => unknown> = {
    'crashes are never taken': () =>
      vi.spyOn(Walker.prototype, 'visitMultiActorStep').mockImplementation(() => {}),
    'a step that changes an observer only is not taken': () => {
      const { visitLocalStep } = Walker.prototype;
      vi.spyOn(Walker.prototype, 'visitLocalStep').mockImplementation(function (this: never, transition) {
        const { tables, locals } = this as unknown as {
          tables: SystemTables<unknown, never, unknown>;
          locals: Int32Array;
        };
        const { actorIndexes: by, targetLocals: to } = tables.tabulation;
        if (to.data[transition] !== locals[by.data[transition] as number])
          visitLocalStep.call(this, transition);
      });
    },
    'observers see nothing': () =>
      vi.spyOn(ObserverTable.prototype, 'afterTransition').mockImplementation((record) => record),
    'results of step predicates are overlooked': () =>
      vi.spyOn(PropertyChecker.prototype, 'testStep').mockReturnValue([]),
    'states are not looked at after a step': () =>
      vi.spyOn(CheckSets.prototype, 'dueAfter').mockReturnValue(0),
    'of two property checks in the crash of a group one is forgotten': () =>
      vi.spyOn(CheckSets.prototype, 'union').mockImplementation((one, other) => Math.min(one, other)),
    'all walks have one stream': () => {
      const { start } = Walker.prototype;
      vi.spyOn(Walker.prototype, 'start').mockImplementation(function (this: AnyWalker) {
        start.call(this, 0);
      });
    },
    'what was found is not forgotten at the next walk': () =>
      startOtherwise((walker, start) => {
        const before = walker.firstMatchDepths.slice();
        start();
        before.forEach((length, at) => {
          if (length !== -1) walker.firstMatchDepths[at] = length;
        });
      }),
    'the steps to choose from are in the order in which they were met': () =>
      startOtherwise((walker, start) => {
        Object.assign(walker, { compareChoices: () => 0 });
        start();
      }),
  };
  test.each(Object.entries(faults))('detects: %s', async (_name, plant) => {
    plant();
    const count = await differing();
    vi.restoreAllMocks();
    expect(count).toBeGreaterThan(0);
  });
});

describe('the gallery of broken variants', () => {
  const few = [
    'own-value',
    'old-promises-counted',
    'half-is-a-quorum',
    'one-is-asked',
    'learner-believes-one',
  ];

  test.each(few)('%s is caught by 300 walks', async (name) => {
    const system = demonstration(findMutant(name) as Mutant);
    const { verdict, properties, counterexample } = await simulate(system, { walks: 300 });
    expect(verdict).toBe('violated');
    expect(properties.some(({ kind, first }) => kind === 'requirement' && first)).toBe(true);
    expect(counterexample && flaw(system, counterexample)).toBeUndefined();
  });

  test('a harmless mutant violates no requirement', async () => {
    const system = demonstration(findMutant('shared-ballots-addressed') as Mutant);
    const { properties } = await simulate(system, { walks: 300 });
    expect(properties.filter(({ kind, first }) => kind === 'requirement' && first)).toEqual([]);
  });
});
