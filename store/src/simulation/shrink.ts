import type { SimulationPlan } from './plan.ts';

/**
 * Shrinks a failing plan, which lists the faults and requests of a simulation, by delta debugging (Zeller and
 * Hildebrandt, Simplifying and isolating failure-inducing input, 2002). It first tries to remove half of the
 * faults, then ever smaller chunks, down to single faults. It then shrinks the requests in the same way, and
 * finally the faults again.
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

  const shrinkList = async <K extends 'faults' | 'requests'>(list: K): Promise<void> => {
    for (
      let chunkSize = Math.ceil(best[list].length / 2);
      chunkSize >= 1;
      chunkSize = chunkSize === 1 ? 0 : Math.ceil(chunkSize / 2)
    ) {
      for (let start = 0; start < best[list].length && tried < maxTries;) {
        const candidate = { ...best, [list]: best[list].toSpliced(start, chunkSize) };
        tried += 1;
        if (await fails(candidate)) best = candidate;
        else start += chunkSize;
      }
    }
  };

  await shrinkList('faults');
  await shrinkList('requests');
  await shrinkList('faults');
  return { plan: best, tried };
}
