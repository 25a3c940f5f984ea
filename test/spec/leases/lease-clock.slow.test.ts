import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { leaseClockModel } from '../../../spec/leases/lease-clock/model.ts';
import { leaseClockMutants } from '../../../spec/leases/lease-clock/mutants.ts';
import { leaseClockBounds } from '../../../src/suite/statements.ts';
import { budget } from '../../budget.ts';

const VIOLATED_PROPERTY: Readonly<Record<string, string>> = {
  'starts-at-the-checkpoint': 'never-early',
  'passes-the-horizon': 'never-early',
  'keeps-its-own-reading': 'ttl-is-kept',
  'counts-from-zero': 'checkpoint-is-kept',
  'accepts-a-stale-expiry': 'ttl-is-kept',
  'accepts-a-stale-checkpoint': 'ttl-is-kept',
  'trusts-a-stale-report': 'ttl-is-kept',
};

// `npm run check` checks the correct rules with a lease of one tick.
test('no key expires early with a longer lease', async () => {
  const report = await check(
    leaseClockModel({ ...leaseClockBounds, time: budget({ ci: 2, night: 3 }), lease: 2, horizon: 2 }),
  );
  expect(report.verdict).toBe('holds');
  expect(report.reached.map(({ reached }) => reached)).toEqual([true]);
});

test.each(leaseClockMutants)('the mutant $name violates a property', async ({ name, rules }) => {
  const { properties } = await check(leaseClockModel({ ...leaseClockBounds, time: 1 }, rules));
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  expect(violated.map((property) => property.name)).toContain(VIOLATED_PROPERTY[name]);
});
