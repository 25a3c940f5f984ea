/** Older copies of a disk in the simulation, and in a cluster whose peers cannot notice them. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { OlderCopyGuard } from '../../../src/node/runtime/older-copy.ts';
import { generatePlan } from '../../../src/simulation/plan.ts';
import { simulatePlan } from '../../../src/simulation/simulate.ts';
import { Cluster, get, set } from './cluster.ts';

const plan = {
  ...generatePlan(2, { operations: 60 }),
  faults: [{ type: 'older-disk', at: 800, lasts: 500, node: 'n3' }] as const,
};

test('a node on an older disk stops before it votes', async () => {
  const { failure, effects } = await simulatePlan(plan);
  expect([failure, effects.outdated]).toEqual([null, 1]);
});

test.each(['merge', 'awaitPeers'] as const)('the simulation notices a guard without %s', async (method) => {
  const spy = vi.spyOn(OlderCopyGuard.prototype, method).mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  const failures = [];
  for (const seed of [2, 4, 6, 8]) failures.push((await simulatePlan({ ...plan, seed })).failure?.told[0]);
  expect(failures).toContainEqual(expect.stringContaining('takes part although its disk is an older copy'));
});

test.each([1, 2, 3, 4])(
  'a command never gets the reply of another, even if no peer can tell, with seed %i',
  async (seed) => {
    // The nodes of this cluster exchange no marks.
    const cluster = new Cluster(3, {}, seed, nodeRoles);
    await cluster.startAll();
    cluster.ask('n1', set('colour', 'red'));
    const { id } = cluster.hosts.find(({ runtime }) => !runtime?.status().leads)!;
    cluster.crash(id);
    const putBack = cluster.host(id).disk.takeSnapshot();
    await cluster.start(id);
    expect(cluster.ask(id, set('colour', 'green'))).toEqual([{ ok: true }]);
    cluster.crash(id);
    putBack();
    await cluster.start(id);
    cluster.advance(1000);
    expect(cluster.ask(id, { op: 'incr', key: 'count' })).toEqual(['1']);
    expect(cluster.ask(cluster.leader()!.id, get('count'))).toEqual(['1']);
  },
);

test('a peer still proves a forgotten vote after it has heard of a vote in a higher ballot', () => {
  const roles = {
    acceptor: { state: { promised: { round: 2, proposer: 'l2' }, accepted: [], truncated: 0 } },
    leader: { state: { ballot: null } },
  } as never;
  const forgotten = { ballot: { round: 1, proposer: 'l1' }, slot: 1 };
  const newer = { ballot: { round: 2, proposer: 'l2' }, slot: 5 };
  const older = new OlderCopyGuard('n2', roles, undefined);
  older.noteProposal(newer);
  older.merge({ n2: { vote: newer } });
  expect(older.isOlderCopy).toBe(false);

  const witness = new OlderCopyGuard('n1', roles, { n2: { vote: forgotten } });
  witness.merge(older.marks!);
  older.merge(witness.marks!);
  expect(older.isOlderCopy).toBe(true);
});
