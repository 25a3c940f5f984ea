import { shrinkList } from '../../../src/simulation/shrink.ts';
import type { SimulationPlan } from './plan.ts';

/**
 * Shrinks the faults of a failing plan, then its requests, and then its faults again.
 *
 * @param fails simulates a plan and returns whether it still fails
 * @param maxTries the maximum number of plans to try, in all three passes together
 * @returns a plan that still fails, and the number of plans tried
 */
export async function shrinkPlan(
  plan: SimulationPlan,
  fails: (plan: SimulationPlan) => Promise<boolean>,
  maxTries = 300,
): Promise<{ readonly plan: SimulationPlan; readonly tried: number }> {
  let best = plan;
  let tried = 0;
  for (const list of ['faults', 'requests', 'faults'] as const) {
    const attempt = async (items: readonly unknown[]) => {
      const candidate = { ...best, [list]: items };
      tried += 1;
      if (!(await fails(candidate))) return undefined;
      best = candidate;
      return items;
    };
    await shrinkList(best[list], attempt, () => tried < maxTries);
  }
  return { plan: best, tried };
}
