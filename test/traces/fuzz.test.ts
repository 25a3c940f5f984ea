import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../src/support/input-error.ts';
import { createParticipants } from '../../src/traces/participants.ts';
import { openTextFile, openTrace, openTraceFiles, parseTraceLine } from '../../src/traces/read.ts';
import { createTraceRecorder } from '../../src/traces/walks.ts';
import { budget } from '../budget.ts';
import { folderForAll, synod } from '../cli/run.ts';
import { checked, systemOf } from './checked.ts';
import { chance } from './corrupt.ts';
import { malformed } from './malformed.ts';

const folder = folderForAll();

const configuration = { acceptors: 3, proposers: 2, learners: 1, crashes: 1, nacks: true };
const { header, trace } = createTraceRecorder('paxos', configuration, systemOf('paxos', configuration), 17);

describe('malformed lines', () => {
  test('are refused with their line number, or checked normally if still well-formed', () => {
    const participants = createParticipants(header);
    const lines = trace(0, 60);
    // Every actor has a line, so that no missing log excuses a message that was never sent.
    const restarts = [...participants.byName.keys()].map((actor) => ({ event: 'restarted', actor }));
    const findings = new Map<string, number>();
    const count = budget({ ci: 500, night: 10_000 });
    for (let number = 0; number < count; number++) {
      const pick = chance(19, number);
      const line = malformed(lines[pick(lines.length)], pick);
      const label = `seed 19, number ${number}: ${JSON.stringify(line)}`;
      let outcome: string;
      try {
        parseTraceLine(JSON.parse(JSON.stringify(line)), `line ${number}`, participants);
        const { verdict, refusal, explained } = checked(header, [line, ...restarts]);
        outcome = verdict;
        // A line that is still well-formed holds only if it was explained.
        if (verdict === 'holds') expect(explained, label).toBe(1 + restarts.length);
        else expect(refusal?.line, label).toBe(2);
      } catch (error) {
        expect(error, label).toBeInstanceOf(InputError);
        expect((error as InputError).message, label).toMatch(
          new RegExp(`^line (${number}|2): .*([Ee]xpected|is not a known name)`, 's'),
        );
        outcome = 'bad input';
      }
      findings.set(outcome, (findings.get(outcome) ?? 0) + 1);
    }
    expect(findings.get('bad input')).toBeGreaterThan(count / 2);
    expect(findings.get('violated')).toBeGreaterThan(count / 100);
  });

  test.each([
    ['', /is empty: expected the header/],
    ['nonsense\n', /line 1: not JSON/],
    ['{"format":"synod-trace/2"}\n', /line 1: /],
    [`${JSON.stringify(header)}\n`, /no lines after the header/],
    [`${JSON.stringify(header)}\n{"event":"received"`, /line 2: not JSON/],
    [`${JSON.stringify(header)}\n${'['.repeat(50_000)}${']'.repeat(50_000)}\n`, /line 2: /],
    [
      `${JSON.stringify(header)}\n{"event":"persisted","actor":"a1","persisted":{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}}\n`,
      /line 2: nested too deeply/,
    ],
    [`${JSON.stringify(header)}\n{"event":"crashed","actor":"z9"}\n`, /line 2: actor: "z9": expected one of/],
    [
      `${JSON.stringify(header)}\n{"event":"applied","actor":"a1","slot":1}\n`,
      /line 2: event: "applied": a1 is an acceptor/,
    ],
    [`${JSON.stringify({ ...header, acceptors: ['a1', 'a1'] })}\n`, /line 1: .*expected/],
  ])('make a file exit with 2: case %#', async (text, words) => {
    const path = join(folder, 'trace.jsonl');
    writeFileSync(path, text);
    const { status, stderr, stdout } = await synod('trace', 'check', path);
    expect(stderr).toMatch(words);
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  });

  test('files of several processes are merged with or without timestamps', async () => {
    const lines = trace(1, 40);
    const first = lines.map((line, at) => ({ ...line, time: at }));
    const paths = header.acceptors.map((_, at) => join(folder, `n${at}.jsonl`));
    const of = (actor: string) =>
      [...actor].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % paths.length;
    for (const timed of [true, false]) {
      paths.forEach((path, at) => {
        const own = (timed ? first : lines).filter(({ actor }) => of(actor) === at);
        writeFileSync(path, [header, ...own].map((line) => `${JSON.stringify(line)}\n`).join(''));
      });
      const { lines: read } = openTrace(await openTraceFiles(paths.map(openTextFile)));
      const order: string[] = [];
      for await (const { content } of read) order.push(content.actor);
      if (timed) expect(order).toEqual(lines.map(({ actor }) => actor));
      expect(await synod('trace', 'check', ...paths)).toMatchObject({ status: 0 });
    }
  });
});
