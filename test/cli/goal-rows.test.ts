/** A reduced check searches for its coverage goals after it has finished with the properties. */
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { concludeCheck } from '../../model-check/internal.ts';
import { buildCoverageRows } from '../../src/report/rows.ts';
import { actor, always, sometimes, system } from '../model-check/protocol/helpers.ts';

function createCounter(limit: number, isGoal: (count: number) => boolean) {
  const counter = actor('counter', {
    state: { count: 0 },
    steps: { count: (self) => (self.count = Math.min(self.count + 1, limit)) },
  });
  const properties = [
    always('not negative', [counter], ({ count }) => count >= 0),
    sometimes('top', [counter], ({ count }) => isGoal(count)),
  ];
  return system('counter', { actors: [counter], properties });
}

test('a goal whose search is interrupted is not reached so far', async () => {
  const controller = new AbortController();
  const counter = createCounter(10_000, (count) => {
    if (count === 100) controller.abort();
    return count === 10_000;
  });
  const report = await check(counter, { reduce: true, signal: controller.signal });
  expect(report.frontier).toBe(0);
  expect(buildCoverageRows(report)).toMatchObject([{ text: 'not reached so far: top' }]);
});

test('a goal whose search has finished is not reached, even if that fails a strict check', async () => {
  const counter = createCounter(3, (count) => count === 4);
  const report = await check(counter, { reduce: true });
  expect(report.deadMessages).toBeDefined();
  for (const each of [report, concludeCheck(report, {})])
    expect(buildCoverageRows(each)).toMatchObject([{ text: 'not reached: top' }]);
});
