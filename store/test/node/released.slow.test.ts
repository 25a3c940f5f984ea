/** The folders and the processes of embedded nodes of earlier releases, with today's nodes. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { built, temporaryFolder } from '../../../test/cli/run.ts';
import { fixturePath, releasesSince } from '../../../test/fixtures.ts';
import { skipUnless } from '../../../test/needs.ts';
import { backup, type NodeOptions, startNode } from '../../src/node/index.ts';
import { buildRelease, hasHistory, RELEASES } from '../key-value/node/releases.ts';
import { clusterOf } from './cluster.ts';
import { startJobQueue } from './job-queue.ts';

const IDS = ['n1', 'n3', 'n4'];
const FAILED_COMMAND = 170;
const settings = { keptSlots: 40, timeout: 30_000 };
const { programOf } = await import(fixturePath('released', 'embedded-machines.mjs'));

function unpack(commit: string) {
  const folder = temporaryFolder();
  execFileSync('tar', ['-xzf', fixturePath('released', `embedded-${commit}.tar.gz`), '-C', folder]);
  const { machine, commands } = programOf(commit);
  const stateAfter = (count: number) =>
    (commands as string[])
      .slice(0, count)
      .filter((_, index) => index !== FAILED_COMMAND)
      .reduce((state, text) => machine.apply(state, text).state, structuredClone(machine.initial));
  return { folder, machine, stateAfter };
}

async function start(options: NodeOptions<unknown>) {
  const node = await startNode({ settings, onWarning() {}, ...options });
  onTestFinished(() => node.stop());
  return node;
}

test.each([...releasesSince('03144a9'), 'e20fe9d'])(
  'the cluster of %s opens whole when all nodes are upgraded together',
  async (commit) => {
    const { folder, machine, stateAfter } = unpack(commit);
    const { n1, n3, n4 } = (await clusterOf(4)).peers;
    const options = { peers: { n1: n1!, n3: n3!, n4: n4! }, first: ['n1', 'n2', 'n3'], key: 'k'.repeat(32) };
    // Since 0.4.0, initial-state.json makes up for another order of the keys in the initial state.
    const reordered = { ...machine, initial: Object.fromEntries(Object.entries(machine.initial).reverse()) };
    const machineOf = (id: string) => (id === 'n4' && commit !== '03144a9' ? reordered : machine);
    const nodes = await Promise.all(
      IDS.map((id) => start({ ...options, id, machine: machineOf(id), folder: join(folder, 'e', id) })),
    );
    let state = stateAfter(190);
    for (const node of nodes) expect(await node.read('')).toBe(JSON.stringify(state));
    for (const [index, node] of nodes.entries()) {
      const text = JSON.stringify({ id: `new${index}`, seat: `new${index}` });
      const next = machine.apply(state, text);
      state = next.state;
      expect(await node.submit(text)).toBe(next.reply);
    }
    for (const node of nodes) expect(await node.read('')).toBe(JSON.stringify(state));
    // The nodes compare their digests meanwhile.
    await sleep(600);
    for (const node of nodes) expect(node.status()).toMatchObject({ voters: IDS, warnings: [] });
  },
);

test.each([...releasesSince('1b0eff8'), 'e20fe9d'])(
  'the backup, the restored node and a stopped node of %s open whole',
  async (commit) => {
    const { folder, machine, stateAfter } = unpack(commit);
    cpSync(join(folder, 'e/n1'), join(folder, 'n1-copy'), { recursive: true });
    await backup({ machine, folder: join(folder, 'n1-copy') }, join(folder, 'of-n1.json'));
    for (const [file, data, count] of [
      ['e/backup.json', 'new-1', 150],
      ['e/backup.json', 'e/restored', 190],
      ['of-n1.json', 'new-2', 190],
    ] as const) {
      const initial = JSON.parse(readFileSync(join(folder, file), 'utf8'));
      const node = await start({ machine: { ...machine, initial }, folder: join(folder, data) });
      expect(await node.read('')).toBe(JSON.stringify(stateAfter(count)));
    }
  },
);

test(
  'a rolling upgrade from the previous release under load, with a rollback halfway, loses no job',
  skipUnless(hasHistory, 'the git history is missing'),
  async () => {
    const released = dirname(dirname(dirname(buildRelease(RELEASES.previous))));
    const queue = await startJobQueue(released);
    const steps = [
      [0, built],
      [1, built],
      [0, released],
      [2, built],
      [0, built],
    ] as const;
    for (const [index, release] of steps) {
      await queue.makesProgress();
      await queue.killAndRestart(index, release);
    }
    await queue.makesProgress();
    await queue.expectAllJobs();
    expect(queue.getWarnings()).not.toContain('a caller is refused');
  },
);
