/** Each format claims only what the check has exercised. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { report, synod, temporaryFile } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { mistaken } from '../programs/represents.ts';
import { announcing, commandOf, editPort } from './port.ts';

callAsFunctions('test/conformance/programs/represents.mjs');

const SMALL = ['--acceptors', '1', '--quick', '--walks', '3'];

async function checkLeader(command: string, ...properties: string[]) {
  const junit = temporaryFile('junit.xml', '');
  const selection = properties.flatMap((name) => ['--property', name]);
  const { status } = await synod(
    'check',
    'multi-paxos',
    '--leader',
    command,
    ...SMALL,
    ...selection,
    '--junit',
    junit,
  );
  return { status, xml: readFileSync(junit, 'utf8') };
}

test('a selected property that was not exercised fails the check, and JUnit has the scope', async () => {
  const { status, xml } = await checkLeader(mistaken('none'), 'confirms-reads', 'agreement');
  expect([status, xml]).toEqual([3, expect.stringContaining('confirms-reads is selected, but not checked')]);
  expect(xml).toMatch(/name="confirms-reads"[^>]*><skipped/);
  expect(xml).toMatch(/<system-out>.*searched:.*sampled:.*not checked:.*confirms-reads, which no run/s);
});

test.each(['confirms-reads', 'linearizable'])(
  'a check of only %s is incomplete, unless the leader has reads',
  needsTool('python3'),
  async (property) => {
    expect((await checkLeader(mistaken('none'), property)).status).toBe(3);
    const { status, xml } = await checkLeader(commandOf('none'), property);
    expect([status, xml]).toEqual([0, expect.stringMatching(`name="${property}"[^>]*/>`)]);
  },
);

test.each([
  ['acceptor', 3],
  ['proposer', 0],
])('with only proposes-safely, the %s gets the status %i', async (role, status) => {
  const args = [`--${role}`, mistaken('none'), ...SMALL, '--property', 'proposes-safely'];
  expect((await synod('check', 'paxos', ...args)).status).toBe(status);
});

test('an unfinished search under other labels does not show that a difference is harmless', async () => {
  const { verdict, scope } = await report(
    'paxos',
    '--learner',
    mistaken('names-by-length'),
    '--quick',
    '--walks',
    '1',
    '--max-states',
    '20000',
  );
  expect(verdict).toBe('incomplete');
  expect(scope?.notChecked.join()).toContain('the search for harm is unfinished');
});

test('an excused violation of P1 is not reported to hold', async () => {
  const { verdict, properties } = await report(
    'paxos',
    '--acceptor',
    mistaken('votes-only-if-promised'),
    '--quick',
    '--walks',
    '1',
  );
  expect([verdict, properties.find(({ name }) => name === 'P1')?.verdict]).toEqual(['holds', 'incomplete']);
});

test(
  'an acceptor that never promises is not told that its nacks do not work',
  needsTool('python3'),
  async () => {
    const silent = announcing({ features: ['nacks'] }, editPort('actor.handle(call["event"])', '[]'));
    const { guiltyAnswers } = await report('paxos', '--acceptor', silent, ...SMALL);
    expect(guiltyAnswers?.answers[0]?.text).toContain('should send promise');
  },
);
