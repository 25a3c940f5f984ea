/** From which node does a node that is behind take its snapshot, if some nodes are outvoted? */
import { describe, expect, test } from 'vitest';
import { budget } from '../../../test/budget.ts';
import type { SavedState } from '../../src/node/embedded/saved-state.ts';
import { startCluster } from './simulated-cluster.ts';

/** More slots than even an outvoted node keeps. */
const PINGS = 120;
const SEEDS = Array.from({ length: budget({ ci: 4, night: 40 }) }, (_, index) => index + 1);

/**
 * Outvotes as many nodes as possible, and lets the others fall behind, except `right`. The leader is outvoted, because
 * it gets most requests. At the end, all nodes that are behind are down.
 */
async function startWithNodesBehind(options: { size?: number; seed: number }, padding = '') {
  const warnings: string[] = [];
  const bonuses = new Map<string, number>();
  const cluster = await startCluster({
    ...options,
    settings: { keptSlots: 5 },
    machineOf: (id) => ({
      initial: [0, ''],
      apply: (state, command) => ({
        state: command === 'bonus' ? [bonuses.get(id) ?? 1000, padding] : state,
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
  for (let count = 0; count < PINGS; count++) await settle(send(leader, 'ping'));

  type Node = typeof leader;
  return {
    ...cluster,
    right: right!,
    behind: behind as [Node, ...Node[]],
    /** Returns the time that a node needs to catch up, and its state. */
    async catchUp(host: Node) {
      const { applied } = leader.runtime!.status();
      if (!host.runtime) await start(host);
      let ms = 0;
      for (; ms < 120_000 && host.runtime!.status().applied < applied; ms += 100) advance(100);
      await new Promise(setImmediate);
      const { base } = host.runtime!.states().replica.machine as unknown as SavedState;
      return { ms, total: String(JSON.parse(base.join(''))[0]) };
    },
    listWarners: (phrase: string) =>
      warnings.filter((text) => text.includes(phrase)).map((text) => text.split(':')[0]),
  };
}

const CLUSTERS = [{ size: 3 }, { size: 5 }].flatMap((cluster) => SEEDS.map((seed) => ({ ...cluster, seed })));

describe.each(CLUSTERS)('%j', (options) => {
  test('a node that agrees with the majority is preferred', async () => {
    const cluster = await startWithNodesBehind(options);
    for (const host of cluster.behind) expect(await cluster.catchUp(host)).toMatchObject({ total: '1000' });
  });

  test('a node on a slow link is still preferred', async () => {
    const { right, behind, network, catchUp } = await startWithNodesBehind(options);
    network.limitBandwidth(right.id, behind[0].id, 2);
    expect(await catchUp(behind[0])).toMatchObject({ total: '1000' });
  });

  test.each(['crashed', 'blocked'])('a node that is %s for 9 s is still preferred', async (fault) => {
    const { right, behind, scheduler, start, advance, catchUp } = await startWithNodesBehind(options);
    if (fault === 'crashed') right.crash(1);
    else right.pause(scheduler.now + 9000);
    for (const host of behind) await start(host);
    advance(9000);
    if (fault === 'crashed') await start(right);
    expect(await catchUp(behind[0])).toMatchObject({ total: '1000' });
  });

  test('without such a node, the nodes that are behind warn, and wait for its return', async () => {
    const { right, behind, start, catchUp, listWarners } = await startWithNodesBehind(options);
    right.crash(1);
    for (const host of behind) await start(host);
    expect(await catchUp(behind[0])).toEqual({ ms: 120_000, total: '1000' });
    expect(listWarners('is behind')).toContain(behind[0].id);
    await start(right);
    const { ms, total } = await catchUp(behind[0]);
    expect([total, ms < 20_000]).toEqual(['1000', true]);
  });
});

test('a slow transfer of the right state survives the truncations of a busy log', async () => {
  const cluster = await startWithNodesBehind({ seed: 1 }, 'x'.repeat(2_000_000));
  const { leader, right, behind, network, start, advance, send, catchUp, listWarners } = cluster;
  network.limitBandwidth(right.id, behind[0].id, 100);
  await start(behind[0]);
  const { applied } = leader.runtime!.status();
  for (let ms = 0; ms < 60_000 && behind[0].runtime!.status().applied < applied; ms += 25) {
    void send(leader, 'ping');
    advance(25);
  }
  expect(behind[0].runtime!.status().applied).toBeGreaterThanOrEqual(applied);
  expect(await catchUp(behind[0])).toMatchObject({ total: '1000' });
  expect(listWarners('is behind')).toEqual([]);
});
