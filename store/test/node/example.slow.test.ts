import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { budget } from '../../../test/budget.ts';
import { built, linkPackage, root, temporaryFolder } from '../../../test/cli/run.ts';
import { needsPosix } from '../../../test/needs.ts';
import { clusterOf, start } from './cluster.ts';
import { readExample, startJobQueue } from './job-queue.ts';
import { journal } from './journal.ts';

test.each(['queue.mjs', 'single.mjs', 'cluster.mjs'])('the guide shows %s', (name) => {
  expect(readFileSync(join(root, 'store/docs/your-own-server.md'), 'utf8')).toContain(readExample(name));
});

test("the guide's first commands print one job, and a second run prints two", needsPosix, () => {
  const cwd = temporaryFolder();
  linkPackage(cwd);
  const guide = readFileSync(join(root, 'store/docs/your-own-server.md'), 'utf8');
  const [, commands, output] = /```sh\n(.*?)```\s+```text\n(.*?)```/s.exec(guide)!;
  expect(execSync(commands!, { cwd, encoding: 'utf8' })).toBe(output);
  expect(JSON.parse(execSync('node single.mjs', { cwd, encoding: 'utf8' }))).toHaveLength(2);
});

test("a rollback to the guide's queue is refused instead of losing a newer command", async () => {
  const { queue } = await import(join(root, 'docs/examples/job-queue/queue.mjs'));
  const apply = (state: object, command: string) =>
    command === 'clear' ? { state: { ...state, jobs: {} }, reply: 'ok' } : queue.apply(state, command);
  const newer = { folder: temporaryFolder(), machine: { ...queue, apply } };
  const node = await start(newer);
  for (const command of [`add ${'x'.repeat(2000)}`, 'clear']) await node.submit(command);
  await node.stop();
  await expect(start({ ...newer, machine: queue })).rejects.toThrow(/unknown command.*the data is intact/);
  expect(await (await start(newer)).read('list')).toBe('[]');
});

test("the guide's steps add a field under load, and no node ever differs", async () => {
  const queue = await startJobQueue(built, { keptSlots: 5 });
  const { processes } = queue;
  await queue.makesProgress();
  for (const index of [0, 1, 2]) {
    await queue.deploy(index, `${readExample('priorities.mjs')}export { queueWithPriorities as queue };`);
    await processes[index]!.waitForJobs();
  }
  for (const { ask } of processes) {
    await expect.poll(() => ask('use priorities')).toBe('ok');
    await queue.makesProgress();
  }
  await queue.expectAllJobs();
  for (const { waitForJobs } of processes)
    expect(new Set((await waitForJobs()).map(({ priority }) => priority))).toEqual(new Set([0]));
});

test('without a query, a read rejects with machine-failed only once the node has caught up', async () => {
  const { startPeer } = await clusterOf(3);
  const machine = { ...journal, query: undefined };
  const startWith = (id: string) => startPeer(id, { machine });
  const [n1, , n3] = await Promise.all([startWith('n1'), startWith('n2'), startWith('n3')]);
  await n3.submit('a');
  await n3.stop();
  for (let count = 0; count < 30; count++) await n1.submit('a');
  const { applied } = n1.status();
  const late = await startPeer('n3', { machine, firstStart: false });
  await expect(late.read('')).rejects.toMatchObject({ reason: 'machine-failed' });
  expect(late.status().applied).toBeGreaterThanOrEqual(applied);
});

test('no acknowledged job is lost or repeated through kills and pauses', needsPosix, async () => {
  const queue = await startJobQueue(built);
  const { processes } = queue;
  for (let round = 0; round < budget({ ci: 6, night: 30 }); round++) {
    await queue.makesProgress();
    const victim = round % 3;
    if (round % 2 === 1) {
      processes[victim]?.child.kill('SIGSTOP');
      await processes[(victim + 1) % 3]?.makesProgress();
      processes[victim]?.child.kill('SIGCONT');
    } else
      await Promise.all(
        (round % 10 === 4 ? [0, 1, 2] : [victim]).map((index) => queue.killAndRestart(index)),
      );
  }
  await queue.expectAllJobs();
});
