import { expect, test } from 'vitest';
import type { LeaderState } from '../../../../spec/multi-paxos/full/states.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { Cluster, set } from './cluster.ts';

test('long commands are proposed a few at a time, so that one message can report them all', async () => {
  const cluster = new Cluster(3);
  // With this heap, 2 MiB may be in flight.
  cluster.heapBytes = 256 * 2 ** 20;
  await cluster.startAll();
  cluster.until(() => cluster.nodes.every((id) => cluster.node(id).status().leader !== null));
  const length = 900_000;
  const answers: RequestResult[] = [];
  // A node sends two such commands at a time, so two nodes send them.
  for (const [index, key] of ['a', 'b', 'c', 'd'].entries())
    cluster
      .node(`n${1 + (index % 2)}`)
      .execute([set(key, 'x'.repeat(length))], (answer) => answers.push(answer));
  cluster.until(() => answers.length === 4);
  expect(answers).toEqual(answers.map(() => ({ replies: [{ ok: true }] })));
  const underWay = cluster.transitions
    .filter(({ actor }) => actor.startsWith('p'))
    .map(({ after }) => (after as LeaderState).proposed.length);
  expect(Math.max(...underWay)).toBe(3);
});
