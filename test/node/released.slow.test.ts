/** The folders and the processes of embedded nodes of earlier releases, with today's nodes. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { built, temporaryFolder } from '../cli/run.ts';
import { fixturePath } from '../fixtures.ts';
import { skipUnless } from '../needs.ts';
import { buildRelease, hasHistory, RELEASES } from '../store/node/releases.ts';
import { clusterOf } from './cluster.ts';
import { readExample, startJobQueue } from './job-queue.ts';

test('the folders that 0.3.0 has written open whole, at other addresses', async () => {
  const folder = temporaryFolder();
  execFileSync('tar', ['-xzf', fixturePath('released', 'embedded-03144a9.tar.gz'), '-C', folder]);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(built, join(folder, 'node_modules/synod'), 'junction');
  copyFileSync(fixturePath('released', 'check-embedded-03144a9.mjs'), join(folder, 'program.mjs'));
  const { machine, commands, start } = await import(join(folder, 'program.mjs'));
  const { n1, n3, n4 } = (await clusterOf(4)).peers;
  const ids = ['n1', 'n3', 'n4'];
  const options = { peers: { n1, n3, n4 }, onWarning() {} };
  const nodes = await Promise.all(ids.map((id) => start(folder, id, ids, options)));
  try {
    const next = JSON.stringify({ seat: 'new', note: 'after the start' });
    await nodes[1].submit(next);
    const expected = [...commands, next]
      .filter((text) => text !== 'not JSON')
      .reduce((state, text) => machine.apply(state, text).state, machine.initial);
    for (const node of nodes) expect(await node.read('')).toBe(JSON.stringify(expected));
    // n3 was stopped before the last commands, and no node may differ from another.
    for (const node of nodes) expect(node.status()).toMatchObject({ voters: ids, warnings: [] });
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
});

test.for([RELEASES.embedded, RELEASES.protocol5, RELEASES.protocol6])(
  'a rolling upgrade from %s under load, with a rollback halfway, loses no job',
  skipUnless(hasHistory, 'the git history is missing'),
  async (commit) => {
    const released = dirname(dirname(dirname(buildRelease(commit, temporaryFolder()))));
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
    if (commit === RELEASES.protocol6) expect(queue.getWarnings()).not.toContain('a caller is refused');
  },
);

test.for(['0.5.0', 'today'])(
  'nodes of 0.5.0 catch up from the only node that is up to date, which was outvoted under %s',
  skipUnless(hasHistory, 'the git history is missing'),
  async (outvotedUnder) => {
    const released = dirname(dirname(dirname(buildRelease(RELEASES.protocol6, temporaryFolder()))));
    const queue = await startJobQueue(released, { keptSlots: 5 });
    const { processes } = queue;
    const withField = readExample('queue.mjs').replace('{ id, body', '{ id, priority: 0, body');
    await queue.makesProgress();
    await queue.deploy(0, withField, outvotedUnder === 'today' ? built : released);
    await expect.poll(queue.getWarnings).toContain('the state of n1 differs from that of a majority');

    // n1 serves with one other node at a time, and n2 returns only when n3 has left.
    await queue.kill(1);
    await queue.serve(0);
    await queue.kill(2);
    queue.restart(1);
    await queue.serve(0);
    if (outvotedUnder === '0.5.0') await queue.killAndRestart(0, built);
    await processes[1]!.waitForJobs();
    expect(queue.getWarnings()).toContain('n2 takes the state of n1');
    queue.restart(2);
    await queue.expectAllJobs({ mayDiffer: true });
  },
);
