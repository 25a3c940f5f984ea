/** The tests depend neither on the user's shell, nor on the ports that other processes of the tests draw. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { start } from '../cli/run.ts';
import { freeClusterPort, freePorts } from '../ports.ts';

test('tests of printed text pass with FORCE_COLOR', async () => {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', 'test/cli/missing-values.test.ts'];
  const ended = await start([process.execPath, ...vitest], { env: { FORCE_COLOR: '1' } }).ended;
  expect(ended.status, ended.stderr).toBe(0);
});

test('another process never gets the unused ports of this process', async () => {
  const own = await freePorts(200);
  const program = "import('./test/ports.ts').then(async (m) => console.log(String(await m.freePorts(200))))";
  const { stdout } = await start([process.execPath, '--import', './register.mjs', '--eval', program]).ended;
  expect(new Set([...own, ...stdout.split(',').map(Number)]).size).toBe(400);
});

test('all ports of a cluster are free ports of this process', async () => {
  const server = createServer().listen((await freeClusterPort(3)) + 202, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  // Earlier tests of this process may have taken any number of ports.
  const ownPorts = [...(await freePorts(150)), ...(await freePorts(150))];
  const port = await freeClusterPort(3);
  const clusterPorts = [0, 1, 2, 100, 101, 102, 200, 201, 202].map((offset) => port + offset);
  expect(ownPorts).toEqual(expect.arrayContaining(clusterPorts));
});
