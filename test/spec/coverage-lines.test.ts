import { expect, test } from 'vitest';
import { PaxosConfiguration, paxos, topologyOf } from '../../spec/index.ts';
import { describePaxosCoverage } from '../../spec/model/coverage.ts';

test('the coverage record of Paxos has the lines of the system, in the published order', () => {
  const configuration = PaxosConfiguration.parse({ crashes: 1 });
  const { bounds, quorums, network, crashes, nacks } = describePaxosCoverage(
    configuration,
    topologyOf(configuration),
  );
  expect(crashes).toMatch(/^up to 1 crash/);
  expect(paxos(configuration).covers).toEqual([bounds, quorums, network, crashes, nacks]);
});
