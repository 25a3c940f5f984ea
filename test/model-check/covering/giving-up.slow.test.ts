/** Systems on which the covering search is slow, never ends, or meets an exception. */
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { formatRepresentedStates } from '../../../src/report/reductions.ts';
import { checkTuned } from '../compare.ts';

const load = (name: string) => import(`../../fixtures/designs/${name}.mjs`);

test('an unbounded retry ends at the state limit', async () => {
  const report = await check((await load('covering-ignores-limits')).default, {
    reduce: true,
    maxStates: 50_000,
  });
  expect(report.verdict).toBe('incomplete');
  expect(report.reductions?.at(-1)?.skipped).toBe('one state leads to too many messages');
});

test('a retry that gets ever longer is given up before it fills the memory', async () => {
  const { build } = await load('covering-ignores-limits');
  let longest = 0;
  const system = build((attempt: string) => {
    longest = Math.max(longest, `${attempt}`.length);
    return attempt + 'x'.repeat(100);
  });
  const report = await check(system, { reduce: true, maxStates: 50_000 });
  expect(report.reductions?.at(-1)?.skipped).toBe('one state leads to too many messages');
  expect(longest).toBeLessThan(50_000);
});

test('an unfinished covering search does not claim to cover all states', async () => {
  const system = (await load('covering-is-quadratic')).build({ writes: 7, values: ['x', 'y', 'z'] });
  const report = await checkTuned(system, { minCoveringStates: 500 }, { reduce: true, maxStates: 3000 });
  expect(formatRepresentedStates(report)[0]).toContain('cover all others found so far');
});

test.each([
  [2 ** 16, 'too few states cover others'],
  [2 ** 11, 'too few states cover others'],
  [2 ** 30, undefined],
])('the searches take turns, starting with %i states', async (firstTurnStates, skipped) => {
  const system = (await load('covering-is-quadratic')).build({ writes: 7, values: ['x', 'y', 'z'] });
  const report = await checkTuned(system, { firstTurnStates, minCoveringStates: 500 }, { reduce: true });
  expect(report.verdict).toBe('holds');
  expect(report.reductions?.at(-1)?.skipped).toBe(skipped);
});

test('the run to an exception is found with the reductions', async () => {
  const report = await check((await load('assertion-loses-reductions')).default, {
    reduce: true,
    maxStates: 50_000,
  });
  expect(report.verdict).toBe('violated');
  expect(report.counterexample?.facts).toContain('a request has been overtaken');
});
