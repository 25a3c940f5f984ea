/**
 * A node connects its roles as the checker does with reconfiguration and with every replica counting votes.
 */
import { describe, expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../../spec/index.ts';
import { logTopologyOf } from '../../../../spec/multi-paxos/model/configuration.ts';
import {
  acceptorContext,
  leaderContext,
  replicaContext,
} from '../../../../spec/multi-paxos/model/contexts.ts';
import { correctEntries } from '../../../../src/suite/entries.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { clusterActors } from '../../../src/node/runtime/actors.ts';
import { HostedRoles } from '../../../src/node/runtime/roles.ts';

/** Each node has a leader and a replica, which counts votes; and acceptors change. */
const asNodes = correctEntries.filter(
  ({ configuration: { learning = 'all', leaders = 2, replicas, reconfigure } }) =>
    reconfigure !== undefined && learning === 'all' && leaders === replicas,
);

describe('the roles of a node', () => {
  test('match at least one configuration of the model-checking suite', () => {
    expect(asNodes.length).toBeGreaterThan(0);
  });

  test.each(asNodes)('get the same contexts as in the model checker: $configuration', ({ configuration }) => {
    const cast = logTopologyOf(
      MultiPaxosConfiguration.parse({ ...configuration, election: 'asynchronous', clients: 'w' }),
    );
    const nodes = cast.replicas.map((id) => `n${id.slice(1)}`);
    const first = cast.first.map((id) => `n${id.slice(1)}`);
    const settings = { window: cast.window, changesAfter: cast.window };
    for (const [at, id] of nodes.entries()) {
      const { acceptor, leader, replica } = new HostedRoles(
        nodeRoles,
        { id, nodes: first, settings },
        clusterActors(id, nodes),
        null,
        () => {},
      );
      const [a, p, r] = [cast.acceptors[at], cast.leaders[at], cast.replicas[at]] as [string, string, string];
      expect(acceptor.context).toEqual(acceptorContext(cast, true, a));
      const checked = leaderContext(cast, p);
      // The checker has no notion of time, so the leader's back-off is not compared.
      const election = { ...checked.election, backOff: leader.context.election?.backOff };
      expect(leader.context).toEqual({ ...checked, election });
      // In the checker a replica tells all acceptors to truncate. Messages may be lost, so this covers
      // telling only its own. The checker sets `snapshots` in its check of recovery.
      const { acceptors, ...rest } = replicaContext(cast, r);
      expect(replica.context).toEqual({ ...rest, acceptors: [a], snapshots: true });
      expect(acceptors).toContain(a);
    }
  });
});
