import { expect, test } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { PaxosConfiguration } from '../../../spec/model/configuration.ts';
import { paxos } from '../../../spec/model/system.ts';
import { budget } from '../../budget.ts';
import { compareApart } from './receive-only-system.ts';

test.each([
  { ballots: 1, explored: 2_158, represented: 45_634 },
  ...budget({ ci: [], night: [{ ballots: 2, explored: 3_018_526, represented: 337_628_866 }] }),
])(
  '3 acceptors, 2 proposers with $ballots ballots each, a learner, a crash: $explored of $represented states are explored',
  async ({ ballots, explored, represented }) => {
    const system = paxos(PaxosConfiguration.parse({ learners: 1, crashes: 1, ballots }));
    const report = await check(system, { passive: true, symmetry: true });
    expect(report).toMatchObject({ verdict: 'holds', frontier: 0, distinctStates: explored });
    expect(report.passive).toMatchObject({ actors: ['l1'], represented });
  },
);

test('deriving receive-only actors matches the reference checker on random systems', async () => {
  const runs = budget({ ci: 12, night: 200 });
  const { systems } = await compareApart(runs, 300);
  expect(systems).toBeGreaterThan(0.5 * runs);
});
