import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { clusterOf } from './cluster.ts';

test('a node warns when it replaces a slow leader, but not when it merely loses its leader', async () => {
  const { peers, startPeer } = await clusterOf(3);
  const ids = Object.keys(peers);
  let slowNode: string | null = null;
  /** Returns the address of a proxy that passes on only 10 kB/s while its caller is the slow node. */
  async function startProxy(from: string, to: string): Promise<string> {
    const proxy = createServer((caller) => {
      const called = connect(Number(peers[to]?.split(':')[1]), '127.0.0.1').on('error', () =>
        caller.destroy(),
      );
      called.pipe(caller.on('error', () => called.destroy()));
      caller.on('data', async (chunk: Buffer) => {
        caller.pause();
        for (let start = 0; start < chunk.length && !called.destroyed; start += 1000) {
          const piece = chunk.subarray(start, start + 1000);
          if (from === slowNode) await sleep(piece.length / 10);
          called.write(piece);
        }
        caller.resume();
      });
      caller.on('close', () => called.destroy());
    });
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  }
  const startBehindProxies = async (id: string) => {
    const addresses = ids.map(async (to) => [to, to === id ? peers[id] : await startProxy(id, to)]);
    return startPeer(id, { peers: Object.fromEntries(await Promise.all(addresses)) });
  };
  const nodes = await Promise.all(ids.map(startBehindProxies));
  for (const node of nodes) await node.submit('warm up');
  const listLogged = () => nodes.flatMap(({ logged }) => logged).join();

  slowNode = await vi.waitUntil(() => nodes[0]?.status().leader, 60_000);
  await nodes.find((node) => node.status().id !== slowNode)?.submit('x'.repeat(800_000));
  expect(listLogged()).toContain('the link to the leader is slow');
  expect(listLogged()).not.toContain('no leader is known');
});
