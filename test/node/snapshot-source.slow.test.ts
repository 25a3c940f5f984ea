/** From which node does a node that is behind take its snapshot, if some nodes are outvoted? */
import { describe, expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { startCluster } from './simulated-cluster.ts';

const SEEDS = Array.from({ length: budget({ ci: 4, night: 40 }) }, (_, index) => index + 1);

/**
 * Outvotes as many nodes as possible, and lets the others fall behind, except `right`. The leader is outvoted, because
 * it gets most requests. At the end, all nodes that are behind are down.
 */
async function startWithNodesBehind(options: { size?: number; seed: number; protocol?: number }) {
  const warnings: string[] = [];
  const bonuses = new Map<string, number>();
  const cluster = await startCluster({
    ...options,
    settings: { keptSlots: 5 },
    machineOf: (id) => ({
      initial: 0,
      apply: (total, command) => ({
        state: command === 'bonus' ? (bonuses.get(id) ?? 1000) : total,
        reply: '',
      }),
    }),
    onWarning: (text, id) => warnings.push(`${id}: ${text}`),
  });
  const { hosts, leader, followers, start, send, settle, advance } = cluster;
  const outvoted = [leader, ...followers].slice(0, hosts.length >> 1);
  const [right, ...behind] = hosts.filter((host) => !outvoted.includes(host));
  for (const { id } of outvoted) bonuses.set(id, 1);
  await settle(send(leader, 'bonus'));
  advance(1000);
  expect(hosts.filter(({ runtime }) => runtime?.isOutvoted)).toHaveLength(outvoted.length);
  for (const host of behind) host.crash(1);
  for (let count = 0; count < 30; count++) await settle(send(leader, 'ping'));

  type Node = typeof leader;
  return {
    ...cluster,
    right: right!,
    behind: behind as [Node, ...Node[]],
    /** Returns the time that a node needs to catch up, and its state. */
    async catchUp(host: Node) {
      const { applied } = leader.runtime!.status();
      await start(host);
      let ms = 0;
      for (; ms < 120_000 && host.runtime!.status().applied < applied; ms += 100) advance(100);
      await new Promise(setImmediate);
      return { ms, total: host.runtime!.savedState.base.join('') };
    },
    listWarnersOfSpread: () =>
      warnings.filter((text) => text.includes('takes the state')).map((text) => text.split(':')[0]),
  };
}

const CLUSTERS = [{ size: 3 }, { size: 5 }].flatMap((cluster) => SEEDS.map((seed) => ({ ...cluster, seed })));

describe.each(CLUSTERS)('%j', (options) => {
  test.each([7, 6])('a node that agrees with the majority is preferred, in protocol %i', async (protocol) => {
    const cluster = await startWithNodesBehind({ ...options, protocol });
    for (const host of cluster.behind) expect(await cluster.catchUp(host)).toMatchObject({ total: '1000' });
    expect(cluster.listWarnersOfSpread()).toEqual([]);
  });

  test('a node on a slow link is still preferred', async () => {
    const { right, behind, network, catchUp } = await startWithNodesBehind(options);
    network.limitBandwidth(right.id, behind[0].id, 2);
    expect(await catchUp(behind[0])).toMatchObject({ total: '1000' });
  });

  test('a node that starts a moment too late is still preferred', async () => {
    const { right, behind, start, advance, catchUp } = await startWithNodesBehind(options);
    right.crash(1);
    await start(behind[0]);
    advance(2000);
    await start(right);
    expect(await catchUp(behind[0])).toMatchObject({ total: '1000' });
  });

  test('without such a node, an outvoted node gives its state, and both warn', async () => {
    const { right, behind, catchUp, listWarnersOfSpread } = await startWithNodesBehind(options);
    right.crash(1);
    const { ms, total } = await catchUp(behind[0]);
    expect(total).toBe('1');
    expect(ms).toBeLessThan(8000);
    expect(listWarnersOfSpread()).toEqual([expect.any(String), behind[0].id]);
  });

  test('a node that only the outvoted nodes can reach does not delay the snapshot for good', async () => {
    const { right, behind, network, catchUp } = await startWithNodesBehind(options);
    network.changeCutCount(behind[0].id, right.id, 1);
    const { ms, total } = await catchUp(behind[0]);
    expect(total).toBe('1');
    expect(ms).toBeGreaterThanOrEqual(15_000);
    expect(ms).toBeLessThan(25_000);
  });
});

test('a node that has taken an outvoted state is outvoted too, until a majority has that state', async () => {
  const { hosts, leader, behind, advance, catchUp } = await startWithNodesBehind({ size: 5, seed: 1 });
  const [first, second] = behind;
  for (const host of hosts) if (host !== leader) host.crash(1);
  await catchUp(first);
  advance(1000);
  expect(first.runtime?.isOutvoted).toBe(true);
  await catchUp(second!);
  advance(1000);
  expect([leader, first, second!].map(({ runtime }) => runtime?.isOutvoted)).toEqual([false, false, false]);
});
