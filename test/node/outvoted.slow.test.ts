/** Nodes whose code gives one command different effects. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { backup } from '../../src/node/index.ts';
import { temporaryFolder } from '../cli/run.ts';
import { clusterOf } from './cluster.ts';

const OUTVOTED = 'the state of n3 differs from that of a majority';
const SPREAD = 'n1 takes the state of n3, which differs from that of a majority';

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

test('an outvoted node gives no backup, running or stopped, until its state is right again', async () => {
  const { n1, n3, restart, file } = await startDiffering({ n1: 1000, n2: 1000, n3: 1 });
  await expect(backup(n3, file)).rejects.toThrow(OUTVOTED);
  await backup(n1, file);
  await n3.stop();
  const stopped = { machine: machineWith(1), folder: n3.folder };
  await expect(backup(stopped, file)).rejects.toThrow(OUTVOTED);
  expect(readFileSync(file, 'utf8')).toBe('1000\n');

  await backup({ ...stopped, allowOutvoted: true }, file);
  expect(readFileSync(file, 'utf8')).toBe('1\n');
  const restarted = await restart('n3');
  await expect.poll(() => restarted.status().warnings.join()).toContain(OUTVOTED);
  expect(restarted.status().warnings.join()).toContain('back up another node before you stop any node');
  await restarted.submit('reset');
  await expect.poll(() => restarted.status().warnings).toEqual([]);
  await restarted.stop();
  await backup(stopped, file);
  expect(readFileSync(file, 'utf8')).toBe('7\n');
});

/** Leaves n1 behind, and stops all nodes. Only n2 and the outvoted n3 are up to date. */
async function strandFirstNode() {
  const { n1, n2, n3, restart } = await startDiffering({ n1: 1000, n2: 1000, n3: 1 });
  await expect.poll(() => n3.status().warnings.join()).toContain(OUTVOTED);
  await n1.stop();
  for (let count = 0; count < 60; count++) await n3.submit('ping');
  await Promise.all([n2.stop(), n3.stop()]);
  return restart;
}

test('an outvoted node waits for a better source, even after a restart without its peers', async () => {
  const restart = await strandFirstNode();
  // The wait grows with `resend`, and must outlast the restarts on a slow machine.
  const outvoted = await restart('n3', { settings: { timeout: 60_000, keptSlots: 5, resend: 5000 } });
  const behind = await restart('n1');
  await outvoted.submit('ping');
  const total = behind.read('');
  await restart('n2');
  expect(await total).toBe('1000');
});

test('if only the outvoted node is up to date, a node takes its state, and both warn', async () => {
  const restart = await strandFirstNode();
  const nodes = [await restart('n1'), await restart('n3')];
  await expect.poll(() => nodes[0]!.status().warnings.join()).toContain('n1 is behind n3');
  for (const node of nodes) {
    expect(await node.read('')).toBe('1');
    await expect.poll(() => node.status().warnings).toEqual([expect.stringContaining(SPREAD)]);
    expect(node.logged.join()).toContain(SPREAD);
    await backup(node, join(temporaryFolder(), 'state.json'));
  }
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
