import type { Plan } from './plan.ts';

/**
 * Shrinks a failing plan by delta debugging (Zeller and Hildebrandt, Simplifying and isolating failure-inducing input, 2002): leaves out half
 * of the faults at first, then smaller parts, down to single ones; then operations likewise.
 *
 * @param most plans tried at most
 * @returns a plan that still fails, and the number of plans tried
 */
export async function shrink(
  plan: Plan,
  fails: (plan: Plan) => Promise<boolean>,
  most = 300,
): Promise<{ readonly plan: Plan; readonly tried: number }> {
  let best = plan;
  let tried = 0;
  const without = async <K extends 'faults' | 'requests'>(part: K): Promise<void> => {
    for (
      let size = Math.ceil(best[part].length / 2);
      size >= 1;
      size = size === 1 ? 0 : Math.ceil(size / 2)
    ) {
      for (let at = 0; at < best[part].length && tried < most; ) {
        const smaller = { ...best, [part]: best[part].toSpliced(at, size) };
        tried += 1;
        if (await fails(smaller)) best = smaller;
        else at += size;
      }
    }
  };
  await without('faults');
  await without('requests');
  await without('faults');
  return { plan: best, tried };
}
