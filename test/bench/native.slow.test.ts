/**
 * The reference programs explore what the engine explores: the hand-written search in C++ counts what the engine counts in
 * every configuration, and notices a violation; and the whole benchmark runs on the smallest spaces.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import {
  countWithSynod,
  findMissingSpinTool,
  type LamportBounds,
  tlcPath,
} from '../../scripts/cross-check-runs.ts';
import { budget, everyNth } from '../budget.ts';
import { root, start, temporaryFile } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { compileCost, compileLimit, compileSearch, measured, missingForCpp } from './native.ts';
import { planSearches, smallestQuestions } from './questions.ts';
import { readRun } from './results.ts';
import { runBenchmark } from './run.ts';
import { explorersOf, smallestSpaces } from './spaces.ts';
import { document } from './table.ts';
import { smallestWalkSamples, timeBareLoop } from './walks.ts';

const missing = { cpp: await missingForCpp(), spin: await findMissingSpinTool() };
const needsCompiler = needsTool('g++', missing.cpp === undefined);

/** A folder for what is compiled. */
function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'synod-bench-test-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

let cost = '';
beforeAll(async () => {
  if (missing.cpp === undefined) cost = await compileCost(mkdtempSync(join(tmpdir(), 'synod-bench-cost-')));
});

async function searched(bounds: LamportBounds, room: number) {
  const size = { states: room, transitions: 0 };
  const command = await compileSearch(folder(), { level: 'lamport', bounds }, size);
  return measured(cost, 'search', command);
}

describe('the programs in C++', needsCompiler, () => {
  test.each([
    [3, 2, 2],
    ...budget<[number, number, number][]>({
      ci: [],
      night: [
        [1, 1, 1],
        [2, 2, 3],
        [3, 1, 3],
        [3, 2, 3],
        [3, 4, 2],
        [4, 2, 2],
        [4, 3, 2],
        [5, 2, 1],
      ],
    }),
  ])('the search counts what our engine counts: %i acceptors, %i values, %i ballots', async (...bounds) => {
    const [acceptors, values, ballots] = bounds;
    const configuration = { acceptors, values, ballots };
    const { distinctStates, transitions, diameter } = await countWithSynod({
      level: 'lamport',
      bounds: configuration,
    });
    expect(await searched(configuration, distinctStates)).toMatchObject({
      states: distinctStates,
      transitions,
      diameter,
    });
  });

  test('the search fails if two values are chosen', async () => {
    const broken = { acceptors: 2, values: 2, ballots: 2, quorum: 1 };
    await expect(searched(broken, 721)).rejects.toThrow(/two values are chosen/);
  });

  test('the search fails if there are more states than announced, or if a state exceeds 128 bits', async () => {
    const bounds = { acceptors: 3, values: 2, ballots: 2 };
    await expect(searched(bounds, 3_920)).rejects.toThrow(/more states than was said/);
    await expect(searched({ acceptors: 5, values: 5, ballots: 5 }, 1)).rejects.toThrow(/do not fit 128 bits/);
  });

  test.each(
    everyNth(
      [
        [1, 0],
        [5, 4],
        [5, 10],
        [3_921, 9_442],
        [100_000, 1_000_003],
      ],
      3,
    ),
  )(
    'the bare hash table makes the requested insertions: %i states, %i transitions',
    async (states, transitions) => {
      const command = await compileLimit(folder(), { states, transitions });
      const measurement = await measured(cost, 'limit', command);
      expect(measurement).toMatchObject({ states, transitions });
      expect(measurement.cost.peakBytes).toBeGreaterThan(8 * states);
    },
  );
});

const TIMES = budget({ ci: 1, night: 2 });
const spaces = everyNth(smallestSpaces, 4);
const questions = everyNth(smallestQuestions, 4);
const walkSamples = smallestWalkSamples.slice(0, 1);

test('the benchmark measures every available tool on the smallest spaces', needsCompiler, async () => {
  const run = await runBenchmark({ spaces, questions, walkSamples }, TIMES, () => {});
  const expected = spaces.flatMap((space) =>
    explorersOf(space).filter(({ tool }) => tool !== 'spin' || !missing.spin),
  );
  expect(run.rows).toMatchObject(expected);
  expect(run.rows.map(({ costs }) => costs.length)).toEqual(expected.map(() => TIMES));
  expect(run.timings?.map(({ name, reduce, costs }) => ({ name, reduce, times: costs.length }))).toEqual(
    questions.flatMap((question) =>
      planSearches(question, TIMES).map((search) => ({ name: question.name, ...search })),
    ),
  );
  expect(run.skipped.map((line) => line.split(':')[0])).toEqual([
    ...(missing.spin ? ['Spin'] : []),
    ...(tlcPath ? [] : ['TLC']),
    ...(process.env['EVERYSTATE'] ? [] : ['everystate']),
  ]);
  expect(run.timings?.filter(({ tlcCosts }) => tlcCosts)).toHaveLength(
    tlcPath ? questions.filter((question) => 'tlc' in question).length : 0,
  );
  expect(run.walks).toMatchObject([
    { walks: 2, synodSeconds: { length: TIMES }, bareSeconds: { length: TIMES } },
  ]);
  expect(run.walks?.[0]?.calls).toBeGreaterThan(100);
  expect(readRun([{ path: 'run.json', text: JSON.stringify(run) }])).toEqual(run);
  expect(document(run)).toContain('spaces so small');
});

test('the bare loop fails unless the server responds to each call', async () => {
  const loop = (server: string) => timeBareLoop(server, ['{"id":0}', '{"id":1}'], folder());
  expect(await loop('cat')).toBeGreaterThan(0);
  await expect(loop('(read a; echo "$a"; read b)')).rejects.toThrow('before it responded to call 1');
  await expect(loop('(read a; echo "$a"; read b; echo "$a")')).rejects.toThrow('id 0: expected 1');
});

test('npm run bench prints a saved run and rejects invalid arguments', async () => {
  const bench = (...args: readonly string[]) =>
    start([process.execPath, '--import', `${root}register.mjs`, `${root}test/bench/bench.ts`, ...args]).ended;
  const one = `${root}docs/benchmark.json`;
  const run = readRun([{ path: one, text: readFileSync(one, 'utf8') }]);
  const two = temporaryFile('two.json', { ...run, id: 'two', rows: [], timings: [], walks: [] });
  expect(await bench('--from', one)).toEqual({ status: 0, stdout: `${document(run)}\n`, stderr: '' });
  for (const [args, message] of [
    [['--from', one, '--from', two], '.*benchmark.json.*two.json: figures of 2 runs: expected .*'],
    [['--from', `${one}.not`], '--from: .*no such file.*: expected a file that --json wrote'],
    [['--times', 'often'], '--times: often: expected a whole number from 1 to 100'],
    [
      ['--only', 'zab'],
      '--only: zab: expected one of same-space, lamport-paxos, paxos, log, wide-log, raft, .*',
    ],
    [['--fast'], ".*'--fast'.*"],
  ] as const) {
    const stderr = expect.stringMatching(new RegExp(`^npm run bench: ${message}\n$`));
    expect(await bench(...args)).toEqual({ status: 2, stdout: '', stderr });
  }
});
