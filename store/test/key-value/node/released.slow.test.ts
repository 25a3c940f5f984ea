/**
 * What an earlier release has stored opens whole. `fixtures/format-2.tar.gz` has the folders of three nodes of format 2, one of which was away and took over a snapshot, and all
 * that clients had stored.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createClient } from '@redis/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../test/cli/run.ts';
import { freePorts } from '../../../../test/ports.ts';
import { NodeConfig } from '../../../src/key-value/node/config.ts';
import { type RunningNode, runNode } from '../../../src/key-value/server.ts';

const NODES = ['n1', 'n2', 'n3'];

/** The released data in a folder of its own, and a function that starts a node on it. */
async function released() {
  const folder = temporaryFolder();
  const archive = fileURLToPath(new URL('../../fixtures/format-2.tar.gz', import.meta.url));
  expect(spawnSync('tar', ['-xzf', archive, '-C', folder]).status).toBe(0);
  const read = (name: string) => JSON.parse(readFileSync(join(folder, 'data', name), 'utf8'));
  const ports = await freePorts(6);
  const at = (port: number) => `127.0.0.1:${ports[port]}`;
  const nodes = Object.fromEntries(
    NODES.map((id, place) => [id, { peer: at(2 * place), client: at(2 * place + 1) }]),
  );
  const running: RunningNode[] = [];
  onTestFinished(async () => {
    for (const node of running) await node.stop();
  });
  const dataOf = (id: string) => join(folder, 'data', id);
  const start = async (id: string, firstStart = false) => {
    const config = NodeConfig.parse({ ...read(`${id}.json`), data: dataOf(id), nodes });
    const node = await runNode(config, { firstStart });
    running.push(node);
    return node;
  };
  return { nodes, read, start, dataOf };
}

const leaderIsKnown = (running: readonly RunningNode[]) =>
  vi.waitUntil(() => running.every(({ runtime }) => runtime.status().leader !== null), 20_000);

test('every node serves all keys from data of format 2', async () => {
  const { nodes, read, start } = await released();
  await leaderIsKnown(await Promise.all(NODES.map((id) => start(id))));

  const { values, absent } = read('expected.json') as { values: Record<string, string>; absent: string[] };
  const keys = Object.keys(values);
  expect(keys.length).toBe(200);
  for (const { client: address } of Object.values(nodes)) {
    const client = createClient({ url: `redis://${address}` });
    await client.connect();
    expect(await client.dbSize()).toBe(keys.length);
    expect(await client.mGet(absent)).toEqual(absent.map(() => null));
    const stored = await client.withTypeMapping({ 36: Buffer }).mGet(keys);
    expect(stored.map((value) => value?.toString('base64'))).toEqual(Object.values(values));
    await client.close();
  }
});

test('a node that lost its data before the upgrade is refused by its peers', async () => {
  const { start, dataOf } = await released();
  rmSync(dataOf('n3'), { recursive: true });
  const upgraded = await Promise.all(['n1', 'n2'].map((id) => start(id)));
  const { stopped } = await start('n3', true);
  expect((await stopped)?.message).toMatch(/refuses this node: n3 has already taken part with other data/);
  await leaderIsKnown(upgraded);
});
