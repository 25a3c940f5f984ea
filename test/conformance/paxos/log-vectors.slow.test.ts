import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { LogVector } from '../../../src/conformance/paxos/vectors/log-format.ts';
import { folderForAll, refusal, root, synod } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { runPortOnVectors } from './port.ts';

const folder = folderForAll();
beforeAll(async () => {
  expect((await synod('vectors', 'multi-paxos', '--out', folder)).status).toBe(0);
});
const listFiles = (pattern: RegExp) =>
  readdirSync(folder)
    .filter((name) => pattern.test(name))
    .map((name) => join(folder, name));
const readVectors = (pattern: RegExp) =>
  listFiles(pattern)
    .flatMap((path) => readFileSync(path, 'utf8').trimEnd().split('\n'))
    .map((line) => LogVector.parse(JSON.parse(line)));

const PLAIN_INPUTS = [
  'accept',
  'accepted',
  'ask',
  'catch-up',
  'decision',
  'prepare',
  'promise',
  'request',
  'restart',
  'time-out',
];

test.each([
  ['plain', []],
  ['nacks', ['nack']],
  ['reads', ['confirm', 'confirmed', 'read', 'read-index']],
  ['snapshots', ['snapshot', 'truncate', 'truncated']],
  ['election', ['beat', 'heartbeat', 'resend']],
  ['catch-up', []],
])('the %s vectors match the schema, and add the inputs %j', (feature, added) => {
  const inputs = readVectors(new RegExp(`^${feature}-`))
    .flatMap(({ steps }) => steps.map((step) => (step.type === 'step' ? step.event : step)))
    .map((event) => (event.type === 'receive' ? event.message.type : event.type));
  expect(inputs).toContain('restart');
  expect([...new Set(inputs)].filter((type) => !PLAIN_INPUTS.includes(type)).sort()).toEqual(added);
});

test('a second run replaces the files with the same vectors', async () => {
  const readAll = () =>
    listFiles(/\.json/)
      .map((path) => readFileSync(path, 'utf8'))
      .join();
  const before = readAll();
  expect((await synod('vectors', 'multi-paxos', '--out', folder)).status).toBe(0);
  expect(readAll() === before).toBe(true);
});

test('bounds are refused', async () => {
  expect(refusal(await synod('vectors', 'multi-paxos', '--out', folder, '--crashes', '0'))).toMatch(
    /fixed sample/,
  );
});

test('the Python examples pass only the vectors of their features', needsTool('python3'), () => {
  const run = (pattern: RegExp) =>
    spawnSync('python3', ['-B', join(root, 'examples/python/run_log_vectors.py'), ...listFiles(pattern)], {
      encoding: 'utf8',
    });
  const { status, stdout, stderr } = run(/^(plain|nacks|catch-up)-/);
  expect([status, stderr, stdout.match(/\d+(?= vectors passed)/g)]).toEqual([
    0,
    '',
    ['10', '10', '40', '40', '40'],
  ]);
  expect(run(/^reads-leader/)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/line \d+: step \d+: sends \[\]/),
  });
});

/** The harmful mistakes of the port's log, by the file that finds them. */
const MISTAKES = {
  'plain-acceptor': ['nothing-on-disk', 'silent-on-resend', 'slots-as-text', 'report-stops-at-gap'],
  'plain-leader': [
    'decision-skips-gap',
    'drops-reports-beyond-window',
    'last-report-wins',
    'round-not-on-disk',
    'counts-duplicates',
    'end-from-count',
    'leaves-gaps',
    'takes-newest-log',
  ],
  'plain-replica': [
    'applies-one-slot',
    'half-is-majority',
    'sessions-not-on-disk',
    'counts-duplicates',
    'retry-is-applied',
    'stops-at-no-op',
    'votes-by-slot',
    'votes-by-value',
  ],
  'reads-leader': ['reads-at-known-prefix'],
  'snapshots-acceptor': ['truncation-not-on-disk'],
};

test(
  'an independent port passes all vectors, and fails with each of 22 mistakes',
  needsTool('python3'),
  () => {
    const mistakes = Object.fromEntries(
      Object.entries(MISTAKES).flatMap(([file, names]) => {
        const role = file.split('-')[1]?.replace('acceptor', 'log-acceptor');
        return names.map((name) => [`${role}/${name}`, expect.stringContaining(`${file}.jsonl: line`)]);
      }),
    );
    expect(Object.keys(mistakes)).toHaveLength(22);
    expect(runPortOnVectors(folder, Object.keys(mistakes))).toEqual({
      vectors: 210,
      correct: null,
      mistakes,
    });
  },
);
