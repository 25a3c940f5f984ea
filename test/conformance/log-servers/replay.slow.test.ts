/** A saved run is a regression test: it tells a fixed server from one that has only changed. */
import { beforeAll, describe, expect, test } from 'vitest';
import { assertFixed } from '../../../src/index.ts';
import { synod, temporaryFile } from '../../cli/run.ts';

const FIXED = 'node docs/examples/multi-paxos-server.mjs';
const BUGGY = `${FIXED} forgets-votes`;
const rewritten = (change: string, server: string) =>
  `node test/fixtures/programs/rewritten.mjs ${change} ${server}`;

let report: string;
beforeAll(async () => {
  report = (await synod('check', 'multi-paxos', '--server', BUGGY, '--json')).stdout;
});
const replay = (server: string, ...options: string[]) =>
  synod('replay', temporaryFile('bug.json', report), '--server', server, ...options);

test.each([
  ['the same server', BUGGY, 1, 'violated'],
  ['the same bug with a new field in each message', rewritten('new-field', BUGGY), 1, 'violated'],
  ['the same bug with further messages', rewritten('two-copies', BUGGY), 1, 'violated'],
  ['the same bug with a new step before each message', rewritten('batched', BUGGY), 1, 'violated'],
  ['the fixed server with that step', rewritten('batched', FIXED), 3, 'unmatched'],
  ['the fixed server', FIXED, 0, 'passed'],
  ['the fixed server with a new field', rewritten('new-field', FIXED), 0, 'passed'],
  [
    'a server with further messages, one of which might show the bug',
    rewritten('two-copies', FIXED),
    3,
    'unmatched',
  ],
  ['a server that sends nothing', rewritten('silent', BUGGY), 3, 'unmatched'],
  ['the same bug with a renamed timer', rewritten('new-timer', BUGGY), 3, 'unmatched'],
])('%s gets its own status', async (_, server, status, outcome) => {
  const ended = await replay(server, '--json');
  expect([ended.status, JSON.parse(ended.stdout).outcome]).toEqual([status, outcome]);
});

test('a missing wrapper is bad input', async () => {
  expect(await replay('node missing.mjs', '--json')).toMatchObject({ status: 2, stdout: '' });
});

test('--verbose shows under each step what its server prints, changes and sends', async () => {
  const { status, stdout } = await replay(rewritten('logs', BUGGY), '--verbose');
  expect(status).toBe(1);
  expect(stdout).toMatch(
    / 1 {2}(s\d) fires its timer election.*\n +stderr \| handling timer\n +\1\.sent: 0 -> \d\n +sends \{.*"prepare"/,
  );
  const steps = JSON.parse(report).counterexample.steps.filter(
    ({ event }: { event: { type: string } }) => !['crash', 'start'].includes(event.type),
  );
  expect(stdout.match(/stderr \|/g)).toHaveLength(steps.length);
});

describe('assertFixed', () => {
  test('resolves for the fixed server', async () => {
    expect(await assertFixed(temporaryFile('bug.json', report), FIXED)).toMatchObject({ outcome: 'passed' });
  });

  test.each([
    [BUGGY, /is violated\n.* is violated in \d+ steps/],
    [rewritten('silent', BUGGY), /cannot match the saved run/],
  ])('rejects for %s', async (server, message) => {
    await expect(assertFixed(temporaryFile('bug.json', report), server)).rejects.toThrow(message);
  });
});
