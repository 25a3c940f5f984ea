/** Each format claims only what the check has exercised. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { report, synod, temporaryFile } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { mistaken } from '../programs/represents.ts';
import { announcing, commandOf, editPort } from './port.ts';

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

test('JUnit skips a property that was not exercised, and has the scope', async () => {
  const { status, xml } = await checkLeader(mistaken('none'), 'confirms-reads', 'agreement');
  expect(status).toBe(0);
  expect(xml).toMatch(/name="confirms-reads"[^>]*><skipped/);
  expect(xml).toMatch(/<system-out>.*searched:.*sampled:.*not checked:.*confirms-reads, which no run/s);
});

test(
  'a check of only that property is incomplete, unless the leader has reads',
  needsTool('python3'),
  async () => {
    expect((await checkLeader(mistaken('none'), 'confirms-reads')).status).toBe(3);
    const { status, xml } = await checkLeader(commandOf('none'), 'confirms-reads');
    expect([status, xml]).toEqual([0, expect.stringMatching(/name="confirms-reads"[^>]*\/>/)]);
  },
);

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
