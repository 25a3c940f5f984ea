import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { assertMultiPaxosSample } from '../../../src/index.ts';
import { refusal, root, synod, temporaryFile, temporaryFolder } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { sampleLogServers } from '../parts.ts';
import { check, dictator, node, python, SMALL, sample, variant } from './servers.ts';

callAsFunctions('test/fixtures/programs/dictator.mjs');

test('a violation replays on the same server, and not on the fixed one', python, async () => {
  const { status, report } = await sample(node('reuses-slot'), '--strict');
  expect(status).toBe(1);
  expect(report.counterexample?.length).toBeLessThan(25);
  const file = temporaryFile('bug.json', report);
  const replay = await synod('replay', file, '--json', '--server', node('reuses-slot'));
  expect([replay.status, JSON.parse(replay.stdout).facts]).toEqual([1, report.counterexample?.facts]);
  expect((await synod('replay', file, '--server', node())).status).toBe(0);
  expect(refusal(await synod('replay', file))).toContain('--server COMMAND');
});

test.each([
  ['invents', 'validity', '"z9", which nobody has submitted'],
  ['invents stateless', 'validity', '"z9"'],
  ['forgets ordered', 'stability', 'and now decides'],
  ['needs-order', 'stability', 'and now decides null'],
  ['malformed', 'well-behaved', 'expected [slot, command]'],
])('the server "%s" violates %s', async (words, property, facts) => {
  const { status, report } = await sample(dictator(words), '--steps 40');
  expect(status).toBe(1);
  expect(report.counterexample).toMatchObject({ property, facts: expect.stringContaining(facts) });
  if (words.includes('ordered'))
    expect(
      (await synod('replay', temporaryFile('bug.json', report), '--server', dictator(words))).status,
    ).toBe(1);
});

test('a stall on ordered links is shown without the lost messages, and replays', python, async () => {
  const { report } = await sample(variant('no-catch-up Ordered'), `--steps 40 --property recovers`);
  expect(JSON.stringify(report.counterexample)).not.toContain('"break"');
  const replay = await synod(
    'replay',
    temporaryFile('stall.json', report),
    '--server',
    variant('no-catch-up Ordered'),
  );
  expect(replay.status).toBe(1);
});

/** The dictator has neither a disk nor an election. */
const ACCEPTED_OF_DICTATOR = '--accept-warning no-restart --accept-warning no-recovery';

test('ordered links neither reorder nor duplicate', async () => {
  const options = `--servers 3 --walks 40 --steps 40 ${ACCEPTED_OF_DICTATOR}`;
  expect((await sample(dictator('needs-order ordered'), options)).status).toBe(0);
});

test('an accepted sample is never said to hold, and is no error in JUnit', async () => {
  const [junit, markdown] = [join(temporaryFolder(), 'a.xml'), join(temporaryFolder(), 'a.md')];
  const { status, stdout } = await check(
    dictator(),
    `${SMALL} --accept-sampled ${ACCEPTED_OF_DICTATOR} --junit ${junit} --markdown ${markdown}`,
  );
  expect(status).toBe(0);
  for (const text of [stdout, readFileSync(markdown, 'utf8')]) {
    expect(text).toContain('sample accepted: ');
    expect(text).not.toContain('holds');
  }
  expect(readFileSync(junit, 'utf8')).toContain('errors="0"');
});

test('a sample passes only if it is accepted, is finished, and has a decision', async () => {
  expect(await check(dictator(), `${SMALL} ${ACCEPTED_OF_DICTATOR}`)).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('add --accept-sampled'),
  });
  expect((await sample(dictator(), `--walks 1M --time-limit 1s ${ACCEPTED_OF_DICTATOR}`)).status).toBe(3);
  expect(await sample(dictator('idle'))).toMatchObject({
    status: 3,
    warnings: expect.arrayContaining(['unreached-goal']),
  });
});

test('a sample that stops before its first walk says nothing about the length of logs', async () => {
  const programs = { commands: [dictator()], callOptions: { timeout: 60, maxDeliveries: 4 } };
  const { report } = await sampleLogServers(programs, { signal: AbortSignal.abort() });
  expect([report.walked, report.scope?.sampled]).toEqual([0, []]);
});

test('a stall fails the sample, and is a violation that replays if recovers is selected', async () => {
  expect(await sample(dictator())).toMatchObject({
    status: 3,
    warnings: ['no-recovery', 'no-restart'],
  });
  const { report } = await sample(dictator(), `${SMALL} --property recovers`);
  expect(report.counterexample?.facts).toContain('none of them becomes the leader');
  const replay = await synod('replay', temporaryFile('stall.json', report), '--server', dictator());
  expect([replay.status, replay.stdout]).toEqual([1, expect.stringContaining('recovers is violated')]);
});

test('with --crashes 0, no server crashes, and none needs a disk', async () => {
  const forgetful = 'node docs/examples/multi-paxos-server.mjs forgets-votes';
  expect((await sample(forgetful, '--servers 3 --walks 30')).status).toBe(1);
  const { status, report } = await sample(forgetful, '--servers 3 --walks 30 --crashes 0');
  expect([status, report.covers.join()]).toEqual([0, expect.stringContaining('no crashes')]);
  expect((await sample(dictator(), `${SMALL} --crashes 0`)).warnings).toEqual(['no-recovery']);
});

test.each(['--slots 2', '--crashes 2', '--quick', '--reduce', '--acceptor x', '--servers 9', '--timers 0'])(
  '%s is refused',
  async (option) => {
    expect(refusal(await check(dictator(), option))).toContain(option.split(' ')[0]);
  },
);

test('a capability that would be ignored is refused', async () => {
  expect(refusal(await check(dictator('write-behind'), SMALL))).toMatch(
    /writeBehind.*multi-paxos-server\.md/,
  );
});

test('the assertion passes a correct server, and rejects a wrong one', python, async () => {
  const report = await assertMultiPaxosSample(node(), { servers: 3, walks: 5, strict: true });
  expect(report).toMatchObject({ accepted: true, verdict: 'incomplete', walked: 5 });
  await expect(assertMultiPaxosSample(dictator('invents'))).rejects.toThrow('validity is violated');
  await expect(assertMultiPaxosSample(node(), { walk: 1 } as never)).rejects.toThrow('walk');
});

test('Raft servers can be sampled too', python, async () => {
  const server = `python3 '${join(root, 'examples/python/raft_timers.py')}'`;
  const { status, report } = await sample(server, '--strict --walks 7 --steps 40', 'raft');
  expect([status, report.configuration['servers']]).toEqual([0, [3, 4, 5]]);
  expect(refusal(await check(server, '--accept-sampled --quick', 'raft'))).toContain('--quick cannot');
});
