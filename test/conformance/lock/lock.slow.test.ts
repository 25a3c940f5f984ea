import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refusal, reportIn, root, synod, temporaryFile, temporaryFolder, timeless } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';

callAsFunctions('test/conformance/programs/misbehaving.mjs');

const program = (kind: string, how = 'not') =>
  `${process.execPath} ${root}/test/conformance/programs/misbehaving.mjs ${kind} '${how}'`;
/** A lock file spares only the searches, so one random walk is enough here. */
const QUICK = ['--quick', '--walks', '1'];
const check = (lock: string, acceptor: string, ...args: readonly string[]) =>
  synod(
    'check',
    '--acceptors',
    '1',
    '--crashes',
    '1',
    ...QUICK,
    '--acceptor',
    acceptor,
    '--lock',
    lock,
    ...args,
  );
const newFile = () => join(temporaryFolder(), 'paxos.lock');

test.each(['stateless', 'stateful'])(
  'reuses the verdict while the responses of a %s program are unchanged',
  async (kind) => {
    const lock = newFile();
    const first = reportIn(await check(lock, program(kind), '--json'));
    expect([first.verdict, first.lock]).toEqual(['holds', undefined]);
    const written = readFileSync(lock, 'utf8');
    // The command that starts the program may change.
    const other = `PATH=/none ${program(kind)}`;
    const again = await check(lock, other, '--json');
    expect(again.status).toBe(0);
    const { lock: told, foreign, covers, ...rest } = timeless(reportIn(again));
    const { lock: _none, foreign: _foreign, covers: _covers, ...before } = timeless(first);
    expect(told).toEqual({ unchanged: true, changed: [] });
    expect(rest).toEqual(before);
    expect(foreign).toMatchObject([{ command: other, questions: first.foreign?.[0]?.questions }]);
    expect(covers).toContainEqual(expect.stringContaining(`a1 is ${other}`));
    expect(readFileSync(lock, 'utf8')).toBe(written);
    expect((await check(lock, program(kind))).stdout).toContain(
      '\nsearch skipped: no response has changed since the lock file was written',
    );
  },
);

test('a reused report names the current programs, also if there are fewer', async () => {
  const lock = newFile();
  const acceptor = program('stateless');
  const bounds = [
    'check',
    '--acceptors',
    '2',
    '--proposers',
    '1',
    ...QUICK,
    '--json',
    '--acceptor',
    acceptor,
  ];
  await synod(...bounds, '--acceptor', `a1=OLD=1 ${acceptor}`, '--lock', lock);
  const reused = reportIn(await synod(...bounds, '--lock', lock));
  expect(reused.lock?.unchanged).toBe(true);
  const explored = reportIn(await synod(...bounds));
  // The line about labels counts the calls of each process.
  const withoutCount = ({ covers }: typeof reused) =>
    covers.map((line) => line.replace(/^\d+ (?=calls gave)/, ''));
  expect(withoutCount(reused)).toEqual(withoutCount(explored));
  expect(reused.covers.join()).toContain('gave the same responses');
});

test('explores a changed program again, reports the changed responses, and keeps the old lock file', async () => {
  const lock = newFile();
  await check(lock, program('stateful'));
  const written = readFileSync(lock, 'utf8');
  const changed = program('stateful', 'stale prepare lowers the promise');
  const { status, stdout, stderr } = await check(lock, changed);
  expect(status).toBe(1);
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    'after prepare 1.p2; prepare 1.p1, given accept (1.p1, v1), it sends accepted (1.p1, v1); before, it sends nothing',
  );
  expect(stderr).toContain('not written, since there is no verdict that holds');
  expect(readFileSync(lock, 'utf8')).toBe(written);
});

test('ignores and rewrites a lock file that was edited or is for other properties or another version', async () => {
  const lock = newFile();
  // The reasons do not depend on the size of the system.
  const checkSmall = (...args: string[]) => check(lock, program('stateless'), '--proposers', '1', ...args);
  await checkSmall('--property', 'agreement');
  const reasonFor = async () => reportIn(await checkSmall('--json')).lock?.reason;
  expect(await reasonFor()).toBe('it was written for other bounds or properties');
  expect(await reasonFor()).toBeUndefined();
  const [head = '', text = ''] = readFileSync(lock, 'utf8').split('\n');
  writeFileSync(lock, `${head}\n${text.replace('"accepted":null', '"accepted":true')}\n`);
  expect(await reasonFor()).toBe('it was edited or truncated');
  const older = text.replace(/"checker":"[^"]*"/, '"checker":"0.0.1"');
  const sha256 = createHash('sha256').update(older).digest('hex');
  writeFileSync(lock, `${JSON.stringify({ format: 'synod-lock/1', sha256 })}\n${older}\n`);
  expect(await reasonFor()).toBe('it was written by another version of Synod');
  expect(reportIn(await checkSmall('--json')).lock?.unchanged).toBe(true);
});

test.each([
  ['hides its state', program('history'), ['--max-deliveries', '2'], 3, /the bound of 2 deliveries/],
  ['answers as it likes', program('stateless', 'random'), [], 3, /unbounded state growth/],
  ['remembers more than it tells', program('stateful', 'hidden duplicates'), [], 1, /^well-behaved$/],
  ['is not explored to the end', program('stateless'), ['--max-states', '20'], 3, /the bound of 20 states/],
])('writes no lock file for a program that %s', async (_what, acceptor, args, status, cause) => {
  const lock = newFile();
  const ended = await check(lock, acceptor, ...args, '--json');
  const { counterexample, stopped } = reportIn(ended);
  expect([ended.status, counterexample?.property ?? stopped]).toEqual([status, expect.stringMatching(cause)]);
  expect(ended.stderr).toContain('not written, since there is no verdict that holds');
  expect(existsSync(lock)).toBe(false);
});

test('refuses --lock with a file that is not a lock file, or without an external program', async () => {
  const other = temporaryFile('notes.txt', 'mine');
  expect(refusal(await check(other, program('stateless')))).toMatch(
    / is not a lock file: name a file written by --lock/,
  );
  expect(readFileSync(other, 'utf8')).toContain('mine');
  expect(refusal(await synod('check', '--lock', newFile()))).toMatch(
    /^--lock: .*: requires an external program/,
  );
});
