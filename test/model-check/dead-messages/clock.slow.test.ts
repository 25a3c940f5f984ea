/** The size of a batch depends on the clock, and each pass builds on the transitions that earlier passes have found. */
import { expect, test, vi } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { budget } from '../../budget.ts';
import type { AnySystem } from '../untyped.ts';
import { FAMILIES } from './samples.ts';

const SIZE = budget({ ci: { count: 18, maxStates: 200 }, night: { count: 120, maxStates: 600 } });
const families = budget({ ci: ['plain', 'protocols'], night: Object.keys(FAMILIES) });

async function checkWithClock(system: AnySystem, millisecondsPerReading: number) {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += millisecondsPerReading));
  const options = { reduce: true, passive: false, enough: () => false };
  const report = await check(system, options).finally(() => clock.mockRestore());
  // The search for goals ends after any batch, so the length of the run to a goal may differ.
  const reached = report.reached.map(({ name, reached }) => [name, reached]);
  return { ...report, reached, seconds: 0, statesPerSecond: 0 };
}

test.each(families)('a slow machine gives the same reports as a fast one, on %s systems', async (family) => {
  let reducedCount = 0;
  for (const { name, system } of await FAMILIES[family]!(SIZE)) {
    const fast = await checkWithClock(system, 0);
    expect(await checkWithClock(system, 50), name).toEqual(fast);
    if (fast.deadMessages) reducedCount += 1;
  }
  expect(reducedCount).toBeGreaterThan(5);
});
