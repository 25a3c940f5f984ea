import { join } from 'node:path';
import { expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { built, reportIn, start, temporaryFolder, timeless } from './run.ts';

/** Runs the built command, because the TypeScript loader would add to the memory use. */
const check = (...args: string[]) =>
  start([process.execPath, join(built, 'dist/cli/main.js'), 'check', ...args, '--json']);

test('a search on disk is resumed after Ctrl-C, with the report of a search in memory', async () => {
  const system = ['paxos', '--ballots', '2', '--crashes', budget({ ci: '0', night: '1' })];
  const inMemory = reportIn(await check(...system, '--workers', '1').ended);
  // A search uses the disk at 70 % of its limit. A fixed limit would stop being near as the checker improves.
  const memory = ['--memory', `${Math.ceil((1.1 * Number(inMemory.peakMemoryBytes)) / 1e6)}MB`];
  const file = join(temporaryFolder(), 'run.checkpoint');
  const onDisk = expect.stringMatching(/^memory is short at [\d,]+ states: continuing on disk[^\n]*\n$/);

  const { child, ended } = check(...system, ...memory, '--checkpoint', file);
  child.stderr?.once('data', () => child.kill('SIGINT'));
  const first = await ended;
  expect(first).toMatchObject({ status: 3, stderr: onDisk });
  expect(reportIn(first).stopped).toBe('an interrupt');

  const rest = await check('--resume', file, ...memory).ended;
  expect(timeless(reportIn(rest))).toEqual(timeless(inMemory));
  expect(rest).toMatchObject({ status: 0, stderr: onDisk });
});

test('the memory of a large parent process does not count against --memory', async () => {
  const parent = `globalThis.ballast = Buffer.alloc(6e8, 1);
    child_process.spawnSync(process.execPath, process.argv.slice(1), { stdio: 'inherit' });`;
  const args = [join(built, 'dist/cli/main.js'), 'check', 'paxos', '--memory', '500MB', '--json'];
  expect(reportIn(await start([process.execPath, '-e', parent, ...args]).ended).verdict).toBe('holds');
});
