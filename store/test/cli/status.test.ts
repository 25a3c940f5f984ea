/** `synod status`: whether the store serves, and what it tolerates. */
import { expect, test, vi } from 'vitest';
import { synod } from '../../../test/cli/run.ts';
import { assessAvailability } from '../../src/cli/commands/status.ts';
import { nodes } from '../key-value/node/running.ts';

test.each([
  [1, 1, true, 'serving, no further failure is tolerated'],
  [2, 2, true, 'serving, no further failure is tolerated'],
  [3, 3, true, 'serving, one more failure is tolerated'],
  [3, 2, true, 'serving, no further failure is tolerated: n3 is unreachable'],
  [3, 2, false, 'not serving: no leader: n3 is unreachable'],
  [4, 2, false, 'not serving: no majority: n3, n4 are unreachable; 3 of 4 nodes are needed'],
  [5, 5, true, 'serving, 2 more failures are tolerated'],
  [0, 0, false, 'not serving: no node responds'],
])('describes the service with %i voting nodes, of which %i are running', (size, up, serving, verdict) => {
  const voters = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  expect(assessAvailability(voters, voters.slice(0, up), serving).verdict).toBe(verdict);
});

test.each([
  [3, ['n1 n3'], 0],
  [5, ['n1 n2'], 1],
  [5, ['n2 n5', 'n3 n5', 'n4 n5'], 1],
  [5, ['n2 n3', 'n2 n4', 'n2 n5', 'n3 n4', 'n3 n5', 'n4 n5'], 0],
])('%i running voters without the links %j tolerate %i failures', (size, links, tolerated) => {
  const voters = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  const missing = links.map((link) => link.split(' ') as [string, string]);
  expect(assessAvailability(voters, voters, true, missing).tolerated).toBe(tolerated);
});

test('synod status reports the remaining fault tolerance as nodes stop one by one', async () => {
  const { where, configOf, start, stop, agree } = await nodes(3);
  const status = async () => {
    const { stdout, status } = await synod('status', '--config', where.files[0] as string, '--json');
    const { serving, tolerated, verdict } = JSON.parse(stdout);
    return { status, serving, tolerated, verdict };
  };
  const health = () => fetch(`http://${configOf('n1').nodes['n1']?.http}/health`);
  const statusOf = async (path: string) =>
    (await fetch(`http://${configOf('n1').nodes['n1']?.http}${path}`)).status;
  for (const id of ['n1', 'n2', 'n3']) await start(id, true);
  await agree('n1', 'n2', 'n3');
  const all = { status: 0, serving: true, tolerated: 1, verdict: 'serving, one more failure is tolerated' };
  await vi.waitFor(async () => expect(await status()).toEqual(all), 20_000);
  const paths = ['/health?x=1', '/status?', '/metrics?a=b?c', '/healthy?x=1', '/?/health'];
  expect(await Promise.all(paths.map(statusOf))).toEqual([200, 200, 200, 404, 404]);
  await stop('n3');
  const two = 'serving, no further failure is tolerated: n3 is unreachable';
  await vi.waitFor(
    async () => expect(await status()).toEqual({ status: 1, serving: true, tolerated: 0, verdict: two }),
    20_000,
  );
  await stop('n2');
  const one = 'not serving: no majority: n2, n3 are unreachable; 2 of 3 nodes are needed';
  await expect.poll(status).toEqual({ status: 1, serving: false, tolerated: 0, verdict: one });
  await expect.poll(async () => (await health()).status).toBe(503);
});
