import { createEffectCounts } from '../../src/simulation/effects.ts';
import type { RuntimeMutant } from '../../src/simulation/mutants.ts';
import { generatePlan } from '../../src/simulation/plan.ts';
import { type SimulationResult, simulatePlan, UNDECIDED } from '../../src/simulation/simulate.ts';

/** The number of seeds, from seed 1 on, within which each mutant is caught: measured, with some margin. */
const CAUGHT_WITHIN: Readonly<Record<string, number>> = {
  'send-before-sync': 120,
  'skip-the-sync': 10,
  'reads-without-a-quorum': 40,
  'apply-over-a-gap': 10,
  'forget-sessions': 10,
  'discard-at-once': 10,
  'forget-changes': 10,
  'end-any-lease': 180,
};

/** Seeds that have caught a mutant. They are tried first, which only saves time. */
const LIKELY: Readonly<Record<string, number>> = {
  'send-before-sync': 77,
  'reads-without-a-quorum': 28,
  'forget-sessions': 5,
  'discard-at-once': 3,
  'end-any-lease': 66,
};

/** The seeds from 1 to `count`. */
const firstSeeds = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

/** The failures in some seeds, and the effects of their faults. */
export async function cleanSeeds(seeds: readonly number[]) {
  const wrong: { seed: number; wrong: SimulationResult['failure'] }[] = [];
  let effects = createEffectCounts(() => 0);
  for (const seed of seeds) {
    const outcome = await simulatePlan(generatePlan(seed, { operations: 100 }));
    if (outcome.failure) wrong.push({ seed, wrong: outcome.failure });
    const before = effects;
    effects = createEffectCounts((effect) => before[effect] + outcome.effects[effect]);
  }
  return { wrong, effects };
}

/** A seed in which a mutant is caught; null if there is none. An undecided history does not count. */
export async function catchingSeed(mutant: RuntimeMutant): Promise<number | null> {
  for (const seed of new Set([LIKELY[mutant.name] ?? 1, ...firstSeeds(CAUGHT_WITHIN[mutant.name]!)])) {
    const { failure: wrong } = await simulatePlan(generatePlan(seed, { operations: 100 }), mutant);
    if (wrong && wrong.what !== UNDECIDED) return seed;
  }
  return null;
}
