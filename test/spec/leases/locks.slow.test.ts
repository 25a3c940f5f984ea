import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { lockMutants } from '../../../spec/leases/locks/mutants.ts';
import { LocksConfiguration, locks } from '../../../spec/leases/locks/system.ts';

/** The property that each mutant breaks, and in how many steps. */
const expected = {
  'holds-until-the-end': ['one-holder', 12],
  'counts-from-the-reply': ['one-holder', 12],
  'ends-any-lease': ['one-holder', 16],
  'releases-any-lock': ['one-holder', 19],
  'reuses-its-value': ['one-holder', 19],
  'keeps-the-timer': ['one-holder', 16],
  'forgets-the-last-token': ['fencing', 11],
};

describe('locks', () => {
  test('have at most one holder when leases outlast the belief of their holders', async () => {
    const report = await check(locks({ attempts: [2, 1], time: 1 }));
    expect(report.verdict).toBe('holds');
    expect(report.reached.filter(({ reached }) => !reached)).toEqual([]);
  });

  test.each(lockMutants)(
    'violate the expected property with the mutant $name',
    async ({ name, rules, smallest }) => {
      const { properties, counterexample } = await check(locks(smallest, rules));
      const violated = properties.filter(({ verdict }) => verdict === 'violated');
      expect(violated.map((property) => [property.name, property.length])).toEqual([
        expected[name as keyof typeof expected],
      ]);
      expect(counterexample?.steps.length).toBe(violated[0]?.length);
    },
  );

  test('accept one attempt count for all clients and reject a count of zero', () => {
    expect(LocksConfiguration.safeParse({ attempts: [1, 0] }).error?.issues).toHaveLength(1);
    expect(LocksConfiguration.parse({ attempts: 2 }).attempts).toBe(2);
  });
});
