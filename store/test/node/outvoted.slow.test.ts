/** Nodes whose code gives one command different effects. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/cli/run.ts';
import { backup } from '../../src/node/index.ts';
import { clusterOf, start } from './cluster.ts';

const OUTVOTED = 'the state of n3 differs from that of a majority';

const machineWith = (bonus: number) => ({
  initial: 0,
  apply: (total: number, command: string) => ({ state: { bonus, reset: 7 }[command] ?? total, reply: '' }),
  query: String,
});

async function startDiffering(bonuses: Record<'n1' | 'n2' | 'n3', number>) {
  const { startPeer } = await clusterOf(3);
  const start = (id: keyof typeof bonuses, more = {}) =>
    startPeer(id, { machine: machineWith(bonuses[id]), ...more });
  const restart = (id: keyof typeof bonuses, more = {}) => start(id, { firstStart: false, ...more });
  const [n1, n2, n3] = await Promise.all([start('n1'), start('n2'), start('n3')]);
  await Promise.all([n1, n2, n3].map((node) => node.read('')));
  await n1.submit('bonus');
  return { n1, n2, n3, restart, file: join(temporaryFolder(), 'state.json') };
}

test('an outvoted node gives no answer and no backup, running or stopped, until its state is right again', async () => {
  const { n1, n3, restart, file } = await startDiffering({ n1: 1000, n2: 1000, n3: 1 });
  await expect(backup(n3, file)).rejects.toThrow(OUTVOTED);
  for (const request of [n3.read, n3.submit])
    await expect(request('reset')).rejects.toMatchObject({ reason: 'outvoted', mayHaveBeenApplied: false });
  await backup(n1, file);
  await n3.stop();
  const stopped = { machine: machineWith(1), folder: n3.folder };
  await expect(backup(stopped, file)).rejects.toThrow(OUTVOTED);
  expect(readFileSync(file, 'utf8')).toBe('1000\n');

  await backup({ ...stopped, allowOutvoted: true }, file);
  expect(readFileSync(file, 'utf8')).toBe('1\n');
  const restarted = await restart('n3');
  await expect.poll(() => restarted.status().warnings.join()).toContain(OUTVOTED);
  expect(restarted.status().warnings.join()).toContain('call replace on another node');
  await n1.submit('reset');
  await expect.poll(() => restarted.status().warnings).toEqual([]);
  expect(await restarted.read('')).toBe('7');
  await restarted.stop();
  await backup(stopped, file);
  expect(readFileSync(file, 'utf8')).toBe('7\n');
});

test('with allowOutvoted, a backup has the state in the memory of a running node', async () => {
  const { startPeer } = await clusterOf(3);
  let calls = 0;
  const machineOf = (id: string) => ({
    initial: { padding: 'x'.repeat(5000), last: 0 },
    apply: (state: object) => ({
      state: { ...state, last: id === 'n3' ? ++calls : 0 },
      reply: id === 'n3' ? `${calls}` : '',
    }),
  });
  const [n1, , n3] = await Promise.all(
    ['n1', 'n2', 'n3'].map((id) => startPeer(id, { machine: machineOf(id) })),
  );
  await n1!.submit('draw');
  await expect.poll(() => n3!.status().warnings.join()).toContain(OUTVOTED);
  const file = join(temporaryFolder(), 'state.json');
  await backup(n3!, file, { allowOutvoted: true });
  expect(JSON.parse(readFileSync(file, 'utf8')).last).toBe(1);
});

test('a node that is behind catches up from the log of an outvoted node, and gets the right state', async () => {
  const { n1, n2, n3, restart } = await startDiffering({ n1: 1000, n2: 1000, n3: 1 });
  await expect.poll(() => n3.status().warnings.join()).toContain(OUTVOTED);
  await n1.stop();
  for (let count = 0; count < 60; count++) await n2.submit('ping');
  await Promise.all([n2.stop(), n3.stop()]);
  const [behind] = [await restart('n1'), await restart('n3')];
  expect(await behind.read('')).toBe('1000');
});

test('without a majority that agrees, nodes warn, and give snapshots and backups', async () => {
  const { n1, n2, restart, file } = await startDiffering({ n1: 1, n2: 2, n3: 3 });
  await expect.poll(() => n2.status().warnings).toHaveLength(2);
  await backup(n2, file);
  expect(readFileSync(file, 'utf8')).toBe('2\n');
  await n1.stop();
  for (let count = 0; count < 60; count++) await n2.submit('ping');
  expect(await (await restart('n1')).read('')).toMatch(/^[23]$/);
});

test('a reworded reply needs allowChangedReplies, for the start and for a backup', async () => {
  const folder = temporaryFolder();
  const replying = (reply: string) => ({
    initial: { padding: 'x'.repeat(5000), count: 0 },
    apply: (state: { count: number }) => ({ state: { ...state, count: state.count + 1 }, reply }),
  });
  const earlier = await start({ folder, machine: replying('ok') });
  await earlier.submit('');
  await earlier.stop();
  const machine = replying('done');
  await expect(start({ folder, machine })).rejects.toThrow('allowChangedReplies');
  const file = join(temporaryFolder(), 'state.json');
  await backup(await start({ folder, machine, allowChangedReplies: true }), file);
  expect(JSON.parse(readFileSync(file, 'utf8')).count).toBe(1);
});

test('a rolling deploy that rewords a reply outvotes no node, and every node gives a backup', async () => {
  const { startPeer } = await clusterOf(3);
  const replying = (reply: string) => ({
    initial: { padding: 'x'.repeat(50_000), count: 0 },
    apply: (state: { count: number }) => ({ state: { ...state, count: state.count + 1 }, reply }),
  });
  const ids = ['n1', 'n2', 'n3'];
  const nodes = await Promise.all(ids.map((id) => startPeer(id, { machine: replying('ok') })));
  await nodes[0]!.submit('');
  const deployed = { machine: replying('done'), allowChangedReplies: true, firstStart: false };
  const file = join(temporaryFolder(), 'state.json');
  for (const [index, id] of ids.entries()) {
    await nodes[index]!.stop();
    nodes[index] = await startPeer(id, deployed);
    expect(await nodes[index].submit('')).toBe('done');
    if (id !== 'n3')
      await expect.poll(() => nodes[index]!.status().warnings.join()).toContain('not compared');
  }
  for (const node of nodes) {
    await backup(node, file);
    expect(JSON.parse(readFileSync(file, 'utf8')).count).toBe(4);
    await expect.poll(() => node.status().warnings.join()).not.toMatch(/not compared|the state of/);
  }
});

test('with allowChangedReplies, a node whose state differs is still outvoted', async () => {
  const { startPeer } = await clusterOf(3);
  const start = (id: string, bonus: number) =>
    startPeer(id, { machine: machineWith(bonus), allowChangedReplies: true });
  const [n1, , n3] = await Promise.all([start('n1', 1000), start('n2', 1000), start('n3', 1)]);
  await n1.submit('bonus');
  await expect.poll(() => n3.status().warnings.join()).toContain(OUTVOTED);
});
