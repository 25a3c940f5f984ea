/**
 * The files in recorded/ are traces of etcd's Raft library under random schedules with crashes. Each name says
 * what the application did; in the faulty runs, a crash lost state that a delivered message had confirmed.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../../src/support/input-error.ts';
import { openAnyTrace } from '../../../src/traces/raft/open.ts';
import { TraceReport } from '../../../src/traces/report.ts';
import { folderForAll, synod } from '../../cli/run.ts';

const folder = folderForAll();

const load = (name: string) =>
  gunzipSync(readFileSync(new URL(`recorded/${name}.log.gz`, import.meta.url)))
    .toString()
    .trim()
    .split('\n');

const save = (...files: (readonly string[])[]) =>
  files.map((lines, index) => {
    const path = join(folder, `${index}.log`);
    writeFileSync(path, lines.join('\n'));
    return path;
  });

async function check(...files: (readonly string[])[]): Promise<TraceReport> {
  const { raft } = await openAnyTrace(save(...files));
  const checker = raft!.checker;
  for await (const line of raft!.lines) checker.feed(line);
  return TraceReport.parse(checker.finish());
}

const splitByServer = (lines: readonly string[]) =>
  ['1', '2', '3', '4', '5']
    .map((server) => lines.filter((line) => JSON.parse(line).event.nid === server))
    .filter((own) => own.length > 0);

describe.each([
  ['correct', 'holds'],
  ['correct-async', 'holds'],
  ['correct-replaced-entries', 'holds'],
  ['correct-replaced-change', 'holds'],
  ['sends-before-writing', 'violated'],
  ['sends-before-writing-async', 'violated'],
  ['loses-disk', 'violated'],
  ['loses-suffix', 'violated'],
  ['loses-vote', 'violated'],
])('the run %s', (name, verdict) => {
  test(`has the verdict ${verdict} as one file, one file per server, and joined files`, async () => {
    const lines = load(name);
    const logs = splitByServer(lines);
    for (const files of [[lines], logs, [logs.flat()]])
      expect(await check(...files)).toMatchObject({ verdict, lines: lines.length });
  });
});

test.each([
  ['loses-disk', 'one-leader-per-term'],
  ['loses-suffix', 'one-entry-per-index'],
])('the run %s contradicts %s after its first refused line', async (name, property) => {
  const { contradictions, refusal } = await check(load(name));
  expect(contradictions.find((found) => found.property === property)?.line).toBeGreaterThan(refusal!.line);
});

const lines = load('correct').slice(0, 150);
const toEvent = (line: string) => JSON.stringify(JSON.parse(line).event);
const toConsole = (line: string) =>
  `2026-01-02T10:00:00.000+0100\t\u001b[35mDEBUG\u001b[0m\tapp/main.go:12\ttrace\t{"tag": "trace", "event": ${toEvent(line)}}`;
const withTime = (time: unknown) => (line: string) => JSON.stringify({ ...JSON.parse(line), ts: time });
const unchanged = (line: string) => line;

/** Each form converts a line of zap's JSON encoder, and then wraps the text as a log collector does. */
const FORMS: [string, (line: string) => string, (text: string) => string][] = [
  ['JSON', unchanged, unchanged],
  ['ISO 8601 times', withTime('2026-01-02T10:00:00.000+0100'), unchanged],
  ['nanoseconds', withTime(1.7e18), unchanged],
  ['times of a custom layout', withTime('Jan 2 10:00'), unchanged],
  ['bare events', toEvent, unchanged],
  ['the console encoder', toConsole, unchanged],
  ['a journald prefix', unchanged, (text) => `Jan 02 10:00:00 host app[71]: ${text}`],
  ['a container prefix', toConsole, (text) => `2026-01-02T09:00:00.123456789Z stderr F ${text}`],
  ["Docker's JSON", unchanged, (text) => JSON.stringify({ log: `${text}\n`, stream: 'stderr' })],
  ["journald's JSON", toConsole, (text) => JSON.stringify({ MESSAGE: [...Buffer.from(text)] })],
];

describe.each(FORMS)('a log with %s', (_, convert, wrap) => {
  const log = lines.map((line) => wrap(convert(line)));

  test('is read, and its other lines are counted', async () => {
    const text = wrap('raft2026/01/02 10:00:00 INFO: 1 switched to configuration voters=(1 2 3)');
    const json = wrap('{"level":"info","msg":"starting","nid":"1"}');
    const report = await check([text, json, ...log.toSpliced(40, 0, text, json)]);
    expect(report).toMatchObject({ verdict: 'holds', explained: 150, ignored: 4 });
  });

  test('never holds if an event is cut off', async () => {
    const whole = convert(lines[20]!);
    for (let length = whole.indexOf('{') + 1; length < whole.length; length += 13) {
      const cut = wrap(whole.slice(0, length));
      const head = log.slice(0, 20);
      expect(await check([...head, cut]), cut).toMatchObject({ verdict: 'incomplete', explained: 20 });
      await expect(check([...head, cut, log[21]!]), cut).rejects.toThrow(/line 21: /);
      await expect(check([cut, ...head]), cut).rejects.toThrow(/line 1: /);
    }
  });
});

test.each([
  ['two events', `${lines[9]}${lines[9]}`],
  ['the end of an event', lines[9]!.slice(-30)],
  ["an event in Go's notation", 'DEBUG &{Ready 1 {2 1 2} StateLeader 3 [[1 2 3] []] <nil> <nil> map[]}'],
  ['an event that the logger could not encode', '{"tag":"trace","eventError":"unsupported value"}'],
  ['an event without a name', toEvent(lines[9]!).replace('"name"', '"Name"')],
  ['a repeated key', lines[9]!.replace('{', '{"event":1,')],
])('a line with %s is an error', async (_, line) => {
  await expect(check(lines.toSpliced(9, 0, line))).rejects.toThrow(InputError);
});

test('rotated parts are put in order', async () => {
  const parts = splitByServer(lines).flatMap((log) => [log.slice(2), log.slice(0, 2)]);
  expect(await check(...parts)).toMatchObject({ verdict: 'holds', explained: 150 });
});

test('logs without times, or with clocks that disagree, are merged by their messages', async () => {
  const logs = splitByServer(lines);
  const untimed = logs.map((log) => log.map(toEvent));
  const offset = logs.map((log, index) => log.map(withTime(1_700_000_000 - index)));
  for (const files of [untimed, offset]) {
    const { verdict, assumptions } = await check(...files);
    expect(verdict).toBe('holds');
    expect(assumptions?.at(-1)).toContain('the order is uncertain');
  }
});

test.each([
  ['its start', [lines.slice(80)], /the start of the log of \d missing/],
  ['a server', splitByServer(lines).slice(0, 1), /the log of \d missing/],
  [
    'the end of a log',
    splitByServer(lines).map((log, index) => (index > 0 ? log.slice(0, 3) : log)),
    /ending before/,
  ],
])('a trace that lacks %s is incomplete, and says so', async (_, files, words) => {
  const { status, stdout } = await synod('trace', 'check', ...save(...files));
  expect(stdout).toMatch(words);
  expect(status).toBe(3);
});

test('the report counts the ignored lines, and states its assumptions', async () => {
  const { stdout } = await synod('trace', 'check', ...save(['starting', ...lines]));
  expect(stdout).toContain('1 other line ignored');
  expect(stdout).toContain('state was on disk before it was confirmed');
});

test('a violation says that it assumes a log without gaps', async () => {
  const sampled = lines.filter((line) => !line.includes('"ReceiveRequestVoteResponse"'));
  expect(await check(sampled)).toMatchObject({
    verdict: 'violated',
    assumptions: [expect.stringContaining('dropped no event')],
  });
});
