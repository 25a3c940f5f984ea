import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { AbstractConfiguration } from '../../../spec/abstract/bounds.ts';
import { lamportPaxos } from '../../../spec/abstract/lamport-paxos.ts';
import { PaxosConfiguration } from '../../../spec/model/configuration.ts';
import { paxos } from '../../../spec/model/system.ts';
import { budget } from '../../budget.ts';
import { explored } from '../compare.ts';
import { exploreOrbits } from './orbits.ts';
import { buildSymmetric, permutationsAmong, SymmetricSpec } from './symmetric-system.ts';

test.each([
  { ballots: 2, orbits: 443, represented: 3_921, diameter: 16 },
  ...budget({ ci: [], night: [{ ballots: 4, orbits: 710_709, represented: 8_220_065, diameter: 32 }] }),
])(
  'lamport-paxos, $ballots ballots: as many orbits as TLC finds with Permutations',
  async ({ ballots, orbits, represented, diameter }) => {
    const report = await check(lamportPaxos(AbstractConfiguration.parse({ ballots })), { symmetry: true });
    expect(report).toMatchObject({
      distinctStates: orbits,
      symmetry: { order: 12, represented },
      diameter,
      verdict: 'holds',
      frontier: 0,
    });
  },
);

test.each([
  [119_865, { ballots: [2, 1] }],
  ...budget<[number, object][]>({ ci: [], night: [[4_990_041, { ballots: 2 }]] }),
])('paxos: the orbits stand for %i states', async (represented, bounds) => {
  const report = await check(paxos(PaxosConfiguration.parse(bounds)), { symmetry: true });
  expect(report).toMatchObject({ symmetry: { order: 6, represented }, verdict: 'holds', frontier: 0 });
  expect(report.distinctStates).toBeLessThan(represented / 5);
});

test('symmetry reduction matches the reference canonicalizer on random systems', async () => {
  const runs = budget({ ci: 15, night: 250 });
  let compared = 0;
  await fc.assert(
    fc.property(SymmetricSpec, async (spec) => {
      const system = buildSymmetric(spec);
      if (explored(system, 300).states.size > 300) return;
      const group = permutationsAmong(Object.keys(system.symmetry?.permutations[0] ?? {}));
      const reference = exploreOrbits(system, group);
      const report = await check(system, { symmetry: true, enough: () => false });
      expect(report.distinctStates).toBe(reference?.orbits);
      expect(report.symmetry?.represented).toBe(reference?.states);
      expect(report.diameter).toBe(reference?.diameter);
      for (const { name, length } of [...report.properties, ...report.reached]) {
        expect([name, length]).toEqual([name, reference?.found[name]]);
      }
      compared += 1;
    }),
    { numRuns: runs },
  );
  expect(compared).toBeGreaterThan(0.25 * runs);
});
