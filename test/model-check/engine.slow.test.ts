import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { check } from '../../model-check/check.ts';
import { budget } from '../budget.ts';
import { counters } from './counters.ts';
import { Spec } from './random-system.ts';
import { statisticsOf } from './statistics.ts';

test('the random systems are not trivial', async () => {
  const { compared, shares } = await statisticsOf(
    await fc.sample(Spec, { seed: 20010401, numRuns: 150 }),
    240,
  );
  expect(compared).toBeGreaterThan(80);
  const least: Record<keyof typeof shares, number> = {
    'more than 20 states': 0.4,
    'more than 100 states': 0.07,
    'a property violated at a depth above 2': 0.1,
    'a state property violated at a depth above 1': 0.05,
    'a property that holds': 0.3,
    'a step property violated by a self-loop only': 0.02,
    'a crash that changes the counts': 0.25,
    'a group of several that crashes': 0.05,
    'a write lost in a crash': 0.03,
    'a write lost in a crash, and another kept': 0.01,
    'a joint step that is taken': 0.3,
    'observers that multiply the states': 0.1,
    'an observer that notices a self-loop': 0.05,
    'a message to its own sender': 0.4,
    'a layout that was widened in mid-run': 0.03,
    'a layout of three words or more': 0.02,
    'something reachable at first, and not always': 0.03,
    'something that is not at once, and always reachable': 0.02,
    'something out of reach, and all of it exempt': 0.02,
  };
  for (const [what, share] of Object.entries(least)) {
    expect(shares[what as keyof typeof shares], what).toBeGreaterThanOrEqual(share);
  }
});

test('an "eventually" property is incomplete beyond the state limit', async () => {
  // The long suite reaches the default limit.
  const options = budget<{ maxStates?: number }>({ ci: { maxStates: 5_000 }, night: {} });
  const system = counters([2_600, 2_000], 0);
  const [{ clauses, ...property } = {}] = system.properties;
  const facts = clauses?.[0]?.facts ?? [];
  const eventually = { facts, holds: () => false };
  const report = await check({ ...system, properties: [{ ...property, eventually }] } as never, options);
  expect(report).toMatchObject({ verdict: 'incomplete', properties: [{ verdict: 'incomplete' }] });
  expect(report.stopped).toMatch(new RegExp(`^the bound of ${options.maxStates ?? 5_000_000} states`));
});
