/** The extensions of Raft with rival leaders and crashes, and in combination. */

import { expect, test } from 'vitest';
import { check, unreached } from '../../../model-check/index.ts';
import { raft, raftMutants } from '../../../spec/index.ts';
import { restrictRaftDeliveries } from '../../../spec/raft/mutants/mutant.ts';
import { budget, everyNth } from '../../budget.ts';

test.each([
  { servers: 2, campaigns: [1, 1], preVote: true, crashes: 1 },
  ...budget<object[]>({
    ci: [],
    night: [
      { campaigns: [1, 1, 0], entries: 2, memberships: 's1,s2/s1,s2,s3' },
      { campaigns: [1, 1, 0], entries: 2, memberships: 's1,s2,s3/s2,s3' },
      { campaigns: [2, 1, 0], snapshots: true, crashes: 1 },
      { campaigns: [1, 0, 0], entries: 2, snapshots: true, crashes: 1 },
      { campaigns: [2, 1, 0], preVote: true, crashes: 1 },
      { campaigns: [1, 1, 0], queries: 1, crashes: 1 },
      { campaigns: [1, 0, 0], entries: 2, memberships: 's1,s2/s1,s2,s3', snapshots: true },
      { servers: 2, entries: 2, snapshots: true, preVote: true, queries: 1, crashes: 1 },
    ],
  }),
])('%j holds', async (configuration) => {
  const report = await check(raft(configuration));
  expect([report.verdict, unreached(report)]).toEqual(['holds', []]);
});

test.each(
  everyNth(
    raftMutants.filter(({ hears }) => hears),
    8,
  ),
)('the correct server is safe in the runs that catch $name', async ({ smallest, hears }) => {
  const { frontier, properties } = await check(restrictRaftDeliveries(raft(smallest), hears));
  expect([frontier, properties.filter(({ verdict }) => verdict === 'violated')]).toEqual([0, []]);
});

test('a leader that changes the members after a commit in its term is safe in the scenario of 2015', async () => {
  const mutant = raftMutants.find(({ name }) => name === 'change-before-commit');
  // The mutant's single entry would leave the correct server no room for a change.
  const report = await check(
    restrictRaftDeliveries(raft({ ...mutant?.smallest, entries: 2 }), {
      s1: ['request-vote 2 from s2', 'append 2 with 1'],
      s2: ['request-vote 1', 'append 1 with 1', 'append 3'],
      s3: ['request-vote', 'append 1 with 1', 'append 2 with 1'],
      s4: ['request-vote 2 from s2', 'append 2 with'],
    }),
  );
  expect([report.frontier, report.properties.filter(({ verdict }) => verdict === 'violated')]).toEqual([
    0,
    [],
  ]);
  expect(unreached(report).join()).not.toContain('change-committed');
});
