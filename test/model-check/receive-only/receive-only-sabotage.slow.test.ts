/** The tests of receive-only actors can fail: each fault must be seen on some of a fixed list of random systems. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { Tally } from '../../../model-check/properties/tally.ts';
import { ReceiveOnlyActor } from '../../../model-check/receive-only/receive-only-actor.ts';
import { ReceiveOnlyFacts } from '../../../model-check/receive-only/receive-only-facts.ts';
import type * as reduction from '../../../model-check/receive-only/reduction.ts';
import { byOracleWithin, type Counts } from '../compare.ts';
import type { RandomSystem } from '../random-system.ts';
import { buildQuiet, countsApart, lateNews, QuietSpec, unclaimed } from './receive-only-system.ts';

type Module = typeof reduction;
type Reduced = ReturnType<Module['reduceSystem']>;

/** The faults in `reduction.ts` at the moment. */
const faulty = vi.hoisted(() => ({
  actors: undefined as ((system: RandomSystem, names: readonly string[]) => RandomSystem) | undefined,
  reduced: undefined as ((system: RandomSystem) => RandomSystem) | undefined,
  exclusions: undefined as ((reasons: Map<string, string>) => Map<string, string>) | undefined,
}));

vi.mock('../../../model-check/receive-only/reduction.ts', async (original) => {
  const real = await original<Module>();
  return {
    ...real,
    findExclusionReasons: (system: RandomSystem) => {
      const reasons = real.findExclusionReasons(system);
      return faulty.exclusions ? faulty.exclusions(reasons) : reasons;
    },
    reduceSystem: (system: RandomSystem, names: readonly string[]): Reduced => {
      const found = real.reduceSystem(
        faulty.actors ? faulty.actors(system, names) : system,
        names,
      ) as unknown as Reduced;
      const reduced = found.system as unknown as RandomSystem;
      return faulty.reduced
        ? { ...found, system: faulty.reduced(reduced) as unknown as Reduced['system'] }
        : found;
    },
  };
});

function removeFaults(): void {
  vi.restoreAllMocks();
  faulty.actors = undefined;
  faulty.reduced = undefined;
  faulty.exclusions = undefined;
}

afterEach(removeFaults);

const random = (await fc.sample(QuietSpec, { seed: 2003, numRuns: 130 })).map((spec) =>
  unclaimed(buildQuiet(spec)),
);
const oracles = new Map<RandomSystem, Counts | undefined>();

/**
 * Yields the small enough systems with their brute-force counts. Lazy, since most faults show in the first
 * few.
 */
function* systems() {
  for (const system of [lateNews, ...random]) {
    if (!oracles.has(system)) oracles.set(system, byOracleWithin(system, 120));
    const oracle = oracles.get(system);
    if (!oracle) continue;
    const { transitions: _, ...expected } = oracle;
    yield { system, expected };
  }
}

async function differs(system: RandomSystem, expected: Omit<Counts, 'transitions'>): Promise<boolean> {
  try {
    expect((await countsApart(system)).counts).toEqual(expected);
    return false;
  } catch {
    return true;
  }
}

const { closure, distanceToMatchingStep } = ReceiveOnlyActor.prototype;
const { add } = Tally.prototype;
const { rewriteFacts } = ReceiveOnlyFacts.prototype;
type AnyActor = ReceiveOnlyActor<unknown, never, unknown>;

const faults: Record<string, () => void> = {
  'a closure that forgets one message': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'closure').mockImplementation(function (
      this: AnyActor,
      messages,
      crash,
    ) {
      return closure.call(this, messages.slice(1), crash);
    });
  },
  'crashes beyond the budget': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'closure').mockImplementation(function (this: AnyActor, messages) {
      return closure.call(this, messages, true);
    });
  },
  'crashes of receive-only actors that are not looked at': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'closure').mockImplementation(function (this: AnyActor, messages) {
      return closure.call(this, messages, false);
    });
  },
  'a crash may lead anywhere': () => {
    const unchecked = ReceiveOnlyActor.prototype as unknown as { checkRestart(): void };
    vi.spyOn(unchecked, 'checkRestart').mockImplementation(() => undefined);
  },
  'a step found in the initial state, wherever it is taken': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'distanceToMatchingStep').mockImplementation(function (
      this: AnyActor,
      ...args
    ) {
      return Math.min(1, distanceToMatchingStep.apply(this, args));
    });
  },
  'no step of a receive-only actor is found': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'distanceToMatchingStep').mockImplementation(() => -1);
  },
  'a crash step found where no crash is left': () => {
    vi.spyOn(ReceiveOnlyActor.prototype, 'distanceToMatchingStep').mockImplementation(function (
      this: AnyActor,
      of,
      from,
    ) {
      return distanceToMatchingStep.call(this, of, from, true);
    });
  },
  'one local state only of each receive-only actor': () => {
    vi.spyOn(ReceiveOnlyFacts.prototype, 'rewriteFacts').mockImplementation(function (
      this: ReceiveOnlyFacts<unknown, never, unknown>,
      facts,
    ) {
      const joint = rewriteFacts.call(this, facts);
      if (!joint) return joint;
      const each: typeof joint.forEachFullState = (values, visit) => {
        let first = true;
        joint.forEachFullState(values, (original, steps) => {
          if (first) visit(original, steps);
          first = false;
        });
      };
      return { ...joint, forEachFullState: each };
    });
  },
  'states of one kind counted once': () => {
    vi.spyOn(Tally.prototype, 'add').mockImplementation(function (this: Tally, locals, _times, depth) {
      add.call(this, locals, this.valueIdIn(locals) % 2, depth);
    });
  },
  'the way to a coverage goal that is far from the state of the others': () => {
    faulty.reduced = (system) => ({
      ...system,
      coverageGoals:
        system.coverageGoals?.map((goal) =>
          goal.state ? { ...goal, state: { ...goal.state, extra: () => 0 } } : goal,
        ) ?? [],
    });
  },
  'a stub whose crash does not count': () => {
    faulty.reduced = (system) => ({
      ...system,
      actors: system.actors.map((actor) => {
        const { restart: _, ...rest } = actor;
        return actor.stub ? rest : actor;
      }),
    });
  },
  'the farthest local states are forgotten': () => {
    faulty.reduced = (system) => {
      const { tally } = system;
      if (!tally) return system;
      const combine = (views: readonly unknown[]) => ({ ...(tally.combine(views) as object), farthest: 0 });
      return { ...system, tally: { ...tally, combine } };
    };
  },
  'an actor that sends is taken for receive-only': () => {
    faulty.actors = (system, names) => ({
      ...system,
      actors: system.actors.map((actor) =>
        names.includes(actor.name)
          ? { ...actor, transition: (state, event) => ({ ...actor.transition(state, event), send: [] }) }
          : actor,
      ),
    });
  },
  'actors are taken for receive-only that are read, or seen, or write behind': () => {
    faulty.exclusions = () => new Map();
  },
};

test.each(Object.entries(faults))('the comparison detects: %s', async (_name, plant) => {
  plant();
  for (const { system, expected } of systems()) {
    if (!(await differs(system, expected))) continue;
    removeFaults();
    expect(await differs(system, expected), 'without the fault').toBe(false);
    return;
  }
  expect.fail('no system shows it');
});

test('without a fault there is no difference', async () => {
  for (const { system, expected } of systems()) expect(await differs(system, expected)).toBe(false);
  expect([...systems()].length).toBeGreaterThan(60);
});
