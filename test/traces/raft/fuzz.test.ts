/** Malformed lines are refused with their line number, or checked normally if still well-formed. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../../src/support/input-error.ts';
import { openAnyTrace } from '../../../src/traces/raft/open.ts';
import { budget } from '../../budget.ts';
import { folderForAll, synod } from '../../cli/run.ts';
import { chance } from '../corrupt.ts';
import { malformed } from '../malformed.ts';
import { randomRun, THREE } from './cluster.ts';
import { EtcdTrace } from './etcd.ts';

const folder = folderForAll();
const header = { format: 'synod-trace/1', system: 'raft', servers: THREE };
const founded = new EtcdTrace();
founded.found('1', '2', '3');

const textOf = (lines: readonly unknown[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join('');

test.each([
  ['the plain format', [header, ...randomRun(chance(3, 0), 20)]],
  ["etcd's format", founded.lines],
])('a malformed line is refused with its line number or checked normally: %s', async (_, lines) => {
  const path = join(folder, 'fuzz.jsonl');
  const count = budget({ ci: 32, night: 100 });
  let bad = 0;
  for (let number = 0; number < count; number++) {
    const pick = chance(29, number);
    const at = pick(lines.length);
    writeFileSync(path, textOf((lines as unknown[]).with(at, malformed(lines[at], pick))));
    const label = `number ${number}, line ${at + 1}`;
    try {
      const { raft: trace } = await openAnyTrace([path]);
      const checker = trace?.checker;
      for await (const line of trace?.lines ?? []) checker?.feed(line);
      expect(checker?.finish().refusal?.line ?? at + 1, label).toBeGreaterThanOrEqual(at + 1);
    } catch (error) {
      expect(error, label).toBeInstanceOf(InputError);
      expect((error as InputError).message, label).toMatch(
        new RegExp(`: line ${at + 1}: (.*[Ee]xpected|.*is not)`, 's'),
      );
      bad += 1;
    }
  }
  expect(bad).toBeGreaterThan(count / 4);
});

describe('a Raft trace file', () => {
  const state = { role: 'follower', term: 0, vote: null, log: 0, commit: 0 };
  const line = { event: 'stepped', actor: 's1', state };

  test.each([
    [textOf([header]), /the trace has no lines after the header/],
    [textOf([{ ...header, servers: [] }]), /line 1: servers: \[\]: expected the names of the servers/],
    [textOf([{ ...header, servers: ['s1', 's1'] }]), /line 1: servers: .*: expected distinct server names/],
    [textOf([header, { ...line, actor: 's9' }]), /line 2: actor: "s9": expected one of s1, s2, s3/],
    [textOf([header, { ...line, event: 'received' }]), /line 2: message: nothing: expected/],
    [
      textOf([{ tag: 'trace', event: { name: 'Sleep' } }]),
      /line 1: event.name: "Sleep": expected an event of etcd/,
    ],
  ])('exits with 2 if it is invalid: case %#', async (text, words) => {
    const path = join(folder, 'trace.jsonl');
    writeFileSync(path, text);
    const { status, stdout, stderr } = await synod('trace', 'check', path);
    expect(stderr).toMatch(words);
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  });

  test("may mix etcd's trace events with other log lines", async () => {
    const path = join(folder, 'etcd.jsonl');
    const trace = new EtcdTrace();
    trace.found('1', '2', '3');
    trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '1' });
    trace.message('MsgVote', '1', '2', { index: 3, logTerm: 1 });
    const lines: unknown[] = trace.lines;
    writeFileSync(path, textOf(lines.toSpliced(3, 0, { level: 'info', msg: 'became follower' })));
    expect(await synod('trace', 'check', path)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`${lines.length} lines read, ${lines.length} recorded steps explained`),
    });
  });

  test('may have a byte-order mark, empty lines and Windows line endings', async () => {
    const path = join(folder, 'windows.jsonl');
    const lines = [header, ...randomRun(chance(3, 0), 20)];
    writeFileSync(path, `\uFEFF${textOf(lines).replaceAll('\n', '\r\n\r\n')}`);
    expect(await synod('trace', 'check', path)).toMatchObject({ status: 0 });
  });
});
