/** A small sample of `npm run mutate`: some edits of one file in each area of the rules. */
import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import type { SuiteEntry } from '../../src/suite/entry.ts';
import { type Edit, editsOf, nameOfEdit } from './edits.ts';
import { findStaleHarmlessEdits, harmlessReasonFor } from './harmless.ts';
import { judge, judgeInConfigurations, record } from './judge.ts';
import { areaOf, ruleAreas, ruleFiles } from './rules.ts';
import { compiling } from './types.ts';

const holds = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  system,
  configuration,
  mutant: null,
  expected: 'holds',
});

/** The configurations are small ones, since recording all configurations of the suite takes a minute. */
const samples = [
  {
    file: 'spec/acceptor.ts',
    entries: [
      holds('paxos', { acceptors: 1, proposers: 2, learners: 1, ballots: 1, crashes: 1, nacks: true }),
      holds('paxos', {
        acceptors: 1,
        proposers: 2,
        learners: 1,
        ballots: [2, 1],
        nacks: true,
        distinguishedProposer: true,
      }),
      holds('paxos', { acceptors: 3, proposers: 2, ballots: 1 }),
    ],
  },
  { file: 'spec/multi-paxos/plain/leader.ts', entries: [] },
  {
    file: 'spec/multi-paxos/full/acceptor.ts',
    entries: [
      holds('multi-paxos', { acceptors: 1, leaders: 2, slots: 2, ballots: [2, 1] }),
      holds('multi-paxos', { acceptors: 1, replicas: 1, slots: 1, crashes: 1, nacks: true, snapshots: true }),
    ],
  },
  { file: 'spec/raft/election.ts', entries: [] },
  { file: 'spec/leases/locks/machine.ts', entries: [] },
  { file: 'spec/leases/lease-clock/rules.ts', entries: [] },
];

const EDITS_PER_FILE = 8;

let allEdits: Edit[];
beforeAll(() => {
  allEdits = editsOf(ruleFiles);
});

/** Edits that are spread evenly over a file, and are not known to be harmless. */
function drawEdits(file: string): Edit[] {
  const edits = allEdits.filter(
    (edit) => edit.file === file && harmlessReasonFor(nameOfEdit(edit)) === undefined,
  );
  const stride = Math.ceil(edits.length / EDITS_PER_FILE);
  return edits.filter((_, index) => index % stride === 0);
}

test('each area has a sample', () => {
  expect(samples.map(({ file }) => areaOf(file))).toEqual(ruleAreas);
});

test('each file with a rule is edited', () => {
  const sources = readdirSync('spec', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !/mutant|model/.test(name))
    .map((name) => `spec/${name}`);
  const withRules = sources.filter((file) =>
    /^(export )?const \w+: \w*Rules?(<.*>)? =/m.test(readFileSync(file, 'utf8')),
  );
  expect(withRules.length).toBeGreaterThan(20);
  expect(ruleFiles).toEqual(expect.arrayContaining(withRules));
});

test('each edit that is listed as harmless exists', () => {
  expect(findStaleHarmlessEdits(allEdits.map(nameOfEdit))).toEqual([]);
});

describe('the edits that compile', () => {
  let compiled: Edit[];
  beforeAll(() => {
    compiled = compiling(samples.flatMap(({ file }) => drawEdits(file)));
  });

  test.each(samples)('are caught in $file', async ({ file, entries }) => {
    const sounds = [];
    for (const entry of entries) sounds.push(await record(entry));
    const edits = compiled.filter((edit) => edit.file === file);
    expect(edits.length).toBeGreaterThanOrEqual(3);
    const missed: string[] = [];
    for (const edit of edits) {
      // The lemmas would catch nearly all edits first, and leave the configurations untested.
      const { wrong } = await (sounds.length > 0 ? judgeInConfigurations : judge)(edit, sounds);
      // A broken harness would report an error for every edit, so an error does not count here.
      if (wrong === undefined || wrong.startsWith('error: ')) missed.push(`${nameOfEdit(edit)}: ${wrong}`);
    }
    expect(missed).toEqual([]);
  });
});

test('an edit that changes nothing is not caught', async () => {
  const file = 'spec/leases/locks/machine.ts';
  const edit = { file, within: '', start: 0, end: 0, text: '\n', change: 'an empty line' };
  const sound = await record(holds('locks', { lease: 2, time: 1 }));
  expect(await judge(edit, [sound])).toEqual({ different: 0 });
});
