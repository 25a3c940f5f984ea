/** Maps Raft to Paxos: the correct mapping, the properties that mutants break in it, and a wrong mapping. */
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { type RaftMutant, raftDemonstration, raftMutants } from '../../../spec/raft/mutants/index.ts';
import { restrictRaftDeliveries } from '../../../spec/raft/mutants/mutant.ts';
import { ballotOfLastEntry, p2c, raftAsPaxos } from '../../../spec/verification/bounded/raft-as-paxos.ts';

test.each([{ campaigns: [1, 1, 0] }, { campaigns: [2, 1, 0] }, { servers: 2, campaigns: 2, entries: 2 }])(
  'each index of the log is an instance of Paxos: %o',
  async (configuration) => {
    expect(await check(raftAsPaxos(configuration))).toMatchObject({ verdict: 'holds' });
  },
);

test.each([
  ['votes-twice', 'one-value-per-ballot'],
  ['votes-for-any-log', 'votes-safe'],
  ['old-entry-committed', 'committed-is-chosen'],
  ['rolled-back-when-elected', 'agreement'],
])('%s breaks %s', async (name, property) => {
  const mutant = raftMutants.find((each) => each.name === name) as RaftMutant;
  const system = raftAsPaxos(mutant.smallest, raftDemonstration(mutant));
  const { properties } = await check(system, { properties: [property] });
  expect(properties).toMatchObject([{ name: property, verdict: 'violated' }]);
});

test('counting a stored old entry as a vote in its original ballot violates votes-safe', async () => {
  const { counterexample } = await check(raftAsPaxos({ campaigns: [2, 1, 0] }, undefined, ballotOfLastEntry));
  expect(counterexample).toMatchObject({ property: 'votes-safe', length: 17 });
  // s2 has voted for another entry, and receives the one of an older term from a new leader.
  expect(counterexample?.steps.at(-1)?.text).toBe('s2 changes its log to x@1 at the request of s1');
});

test('Raft violates P2c: a leader need not re-propose entries that its voters have beyond its log', async () => {
  const bounds = { campaigns: [2, 2, 0], entries: 2 };
  const system = restrictRaftDeliveries(raftAsPaxos(bounds), {
    s1: ['request-vote 2', 'request-vote 4'],
    s2: ['request-vote 1', 'request-vote 3', 'append 3'],
    s3: ['request-vote 2', 'request-vote 3'],
  });
  const properties = [...system.properties, p2c(['s1', 's2', 's3'])];
  const report = await check({ ...system, properties }, { enough: () => false });
  expect(report.properties.filter(({ verdict }) => verdict === 'violated')).toMatchObject([
    { name: 'P2c', length: 16 },
  ]);
  expect(report.counterexample?.facts).toBe(
    's2 votes for y@4 at index 2 in ballot 4, but in each majority the highest earlier vote is for another value',
  );
});
