/** A new cluster votes only after each of its first nodes has accepted it once. */
import { existsSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { synod } from '../../../../test/cli/run.ts';
import { skipUnless } from '../../../../test/needs.ts';
import { freePorts } from '../../../../test/ports.ts';
import type { RunningNode } from '../../../src/key-value/server.ts';
import { clusterOf } from '../../node/cluster.ts';
import { askUntilAnswered, Processes } from './processes.ts';
import { buildRelease, hasHistory, RELEASES } from './releases.ts';
import { nodes } from './running.ts';

const ALL = ['n1', 'n2', 'n3'];
const SETTINGS = { heartbeat: 10, election: 50, timeout: 500 };

/** Without the rule, two connected nodes with these settings would elect a leader long before a request times out. */
async function quickNodes() {
  const store = await nodes(3);
  const start = (id: string, changes = {}) => {
    const config = { ...store.configOf(id), ...changes };
    return store.start(id, !existsSync(config.data), {
      ...config,
      settings: { ...config.settings, ...SETTINGS },
    });
  };
  const set = (id: string, key: string) => expect.poll(() => store.ask(id, 'SET', key, '1')).toBe('OK');
  return { ...store, start, set, status: () => synod('status', '--config', store.where.files[0]!) };
}

const expectNoBallot = (...running: RunningNode[]) => {
  for (const { runtime } of running) expect(runtime.status()).toMatchObject({ promised: null, ballots: 0 });
};

test('a majority waits for the last node, also after a restart, and then no longer needs that node', async () => {
  const { start, stop, ask, set, status, warnings, configOf } = await quickNodes();
  const [n1] = [await start('n1'), await start('n2')];
  await stop('n2');
  const n2 = await start('n2');
  await expect.poll(() => warnings).toContainEqual(expect.stringContaining('this node waits for n3,'));
  expect(await ask('n1', 'SET', 'early', '1')).toMatch(/^TRYAGAIN/);
  expectNoBallot(n1, n2);
  expect(await status()).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('on n1, n2, this node waits for n3,'),
  });
  const health = await fetch(`http://${configOf('n1').nodes['n1']?.http}/health`);
  expect([health.status, await health.text()]).toEqual([503, expect.stringContaining('waits for n3,')]);

  await start('n3');
  await set('n3', 'late');
  for (const id of ALL) await stop(id);
  for (const id of ['n1', 'n2']) await start(id);
  await set('n2', 'later');
  expect(await ask('n1', 'EXISTS', 'early', 'late')).toBe(1);
});

test('two wiped nodes serve no empty store, and stop when the third returns', async () => {
  const { start, stop, ask, set, configOf } = await quickNodes();
  for (const id of ALL) await start(id);
  await set('n1', 'lock');
  for (const id of ALL) await stop(id);
  for (const id of ['n2', 'n3']) rmSync(configOf(id).data, { recursive: true });
  const wiped = [await start('n2'), await start('n3')];
  expect(await ask('n2', 'SET', 'lock', 'bob', 'NX')).toMatch(/^TRYAGAIN/);
  expectNoBallot(...wiped);
  await start('n1');
  for (const { stopped } of wiped) expect((await stopped)?.message).toContain('has already taken part');
});

test('new nodes that lack `first` serve no second store, and status names them', async () => {
  const { start, ask, set, status } = await quickNodes();
  await start('n1', { first: ['n1'] });
  await set('n1', 'lock');
  expect((await status()).status).toBe(0);
  const added = [await start('n2'), await start('n3')];
  expect(await ask('n2', 'SET', 'lock', 'bob', 'NX')).toMatch(/^TRYAGAIN/);
  expectNoBallot(...added);
  expect(await status()).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(
      'n2 belongs to another cluster than n1: its "first" is ["n1","n2","n3"], not ["n1"]',
    ),
  });
});

test('a node learns from a peer of a node that it cannot reach, and later refuses that node without its data', async () => {
  const { start, stop, set, configOf } = await quickNodes();
  const [unused] = await freePorts(1);
  const cutFrom = (id: string) => {
    const listed = configOf('n1').nodes;
    return { nodes: { ...listed, [id]: { ...listed[id], peer: `127.0.0.1:${unused}` } } };
  };
  await start('n1');
  const n2 = await start('n2', cutFrom('n3'));
  // The records that n1 sends when it connects then lack n3.
  await expect.poll(() => n2.runtime.awaitedNodes).toEqual(['n3']);
  await start('n3', cutFrom('n2'));
  await expect.poll(() => n2.runtime.awaitedNodes).toEqual([]);
  await set('n1', 'lock');

  for (const id of ['n1', 'n3']) await stop(id);
  rmSync(configOf('n3').data, { recursive: true });
  expect((await (await start('n3')).stopped)?.message).toMatch(/^n2 refuses this node/);
});

test(
  'a cluster that the previous release has begun without its last node keeps serving',
  skipUnless(hasHistory, 'the git history is missing'),
  async ({ onTestFinished }) => {
    const { where, start, ask, configOf } = await quickNodes();
    const processes = new Processes(where, { program: [buildRelease(RELEASES.previous)] });
    onTestFinished(() => processes.killAll());
    for (const index of [0, 1]) processes.start(index, true);
    await askUntilAnswered(configOf('n1').nodes['n1']!.client, 'SET lock ann');
    for (const index of [0, 1]) {
      processes.signal(index, 'SIGKILL');
      await processes.ended(index);
    }
    for (const id of ['n1', 'n2']) await start(id);
    await expect.poll(() => ask('n2', 'GET', 'lock')).toBe('ann');
  },
);

test('embedded nodes wait too, and say for whom', async () => {
  const { startPeer } = await clusterOf(3);
  const [n1] = [await startPeer('n1', { settings: SETTINGS }), await startPeer('n2', { settings: SETTINGS })];
  await expect.poll(() => n1.status().warnings).toEqual([expect.stringContaining('waits for n3,')]);
  await expect(n1.submit('early')).rejects.toMatchObject({
    reason: 'no-leader',
    mayHaveBeenApplied: false,
    message: expect.stringContaining('waits for n3,'),
  });
  const n3 = await startPeer('n3');
  await n3.submit('late');
  expect([await n3.read(''), n1.status().warnings]).toEqual(['late', []]);
});
