/** `synod cluster` counts only the nodes that are actually running, and reports those that fail. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { command, spawnSynod, start, temporaryFolder } from '../../../test/cli/run.ts';
import { freeClusterPort } from '../../../test/ports.ts';
import { fetchStatus } from '../../src/cli/survey.ts';
import { readConfig } from '../../src/key-value/node/config.ts';

/** Starts `synod cluster`, and waits for the line that counts its nodes. */
async function startCluster(args: readonly string[]) {
  const { child, ended } = start([...command, ...args]);
  onTestFinished(() => void child.kill('SIGTERM'));
  let printed = '';
  child.stdout?.on('data', (text) => {
    printed += text;
  });
  const findCounts = () => /^.*running.*$/m.exec(printed)?.[0];
  await vi.waitUntil(() => findCounts() || child.exitCode !== null, 60_000);
  const counts = findCounts() ?? expect.unreachable(`synod cluster has exited: ${(await ended).stderr}`);
  return { child, ended, counts };
}

test('synod cluster reports how many nodes are running', async () => {
  const folder = join(temporaryFolder(), 'cluster');
  const port = await freeClusterPort(3);
  const args = ['cluster', '--nodes', '3', '--port', String(port), '--folder', folder];
  const first = await startCluster(args);
  expect(first.counts).toMatch(/^3 nodes are running; /);

  const other = await spawnSynod([...args.slice(0, -1), `${folder}-2`]);
  expect(other).toEqual({
    status: 2,
    stdout: '',
    stderr: `synod: port ${port} is already in use: choose other ports with --port\n`,
  });
  const again = await spawnSynod(args);
  expect([again.status, again.stdout]).toEqual([1, '']);
  expect(again.stderr.match(/^synod: n\d has ended/gm)).toHaveLength(3);

  first.child.kill('SIGTERM');
  expect((await first.ended).status).toBe(0);

  rmSync(join(folder, 'n3'), { recursive: true });
  const second = await startCluster(args);
  expect(second.counts).toMatch(/^2 of 3 nodes are running; /);
  second.child.kill('SIGTERM');
  expect((await second.ended).stderr).toMatch(/^synod: n3 has ended \(exit status 2; /);

  for (const name of ['n1', 'n2', 'n1.log', 'n2.log', 'n3.log'])
    rmSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, 'n3'), 'not a folder');
  const third = await startCluster(args);
  expect(third.counts).toMatch(/^2 of 3 nodes are running: a new cluster needs all of its nodes once,/);
  third.child.kill('SIGTERM');
  await third.ended;
});

test.each([
  ['SIGKILL', 'SIGKILL', 1],
  ['SIGTERM', 'exit status 0', 0],
] as const)(
  'if its node gets %s, synod cluster reports %s and exits with %i',
  async (signal, cause, status) => {
    const folder = join(temporaryFolder(), 'cluster');
    const port = await freeClusterPort(1);
    const args = ['cluster', '--nodes', '1', '--port', String(port), '--folder', folder];
    const { ended, counts } = await startCluster(args);
    expect(counts).toMatch(/^1 node is running; /);

    const node = await vi.waitUntil(
      async () =>
        (await fetchStatus(readConfig(join(folder, 'n1.json')), 'n1', `127.0.0.1:${port + 200}`)).status,
      60_000,
    );
    process.kill(node.pid, signal);
    expect(await ended).toMatchObject({
      status,
      stderr: expect.stringContaining(`n1 has ended (${cause}; `),
    });
  },
);
