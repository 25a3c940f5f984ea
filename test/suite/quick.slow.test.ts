/** `npm run quick` selects a few tests for every source file, and reports a change that it has not tested. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeGaps, isCode, TestSelector } from '../../scripts/select-tests.ts';
import { root } from '../cli/run.ts';

const listCode = (...folders: string[]) =>
  folders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true }).map((path) => `${folder}/${path}`),
    )
    .filter(isCode);
const sources = listCode('spec', 'model-check', 'src', 'store/src');
const selector = new TestSelector(
  new Map(
    [...sources, ...listCode('scripts', 'test', 'store/test')].map((path) => [
      path,
      readFileSync(join(root, path), 'utf8'),
    ]),
  ),
);

test('every source file gets one to four test files, of which at most one is slow', () => {
  expect(sources.length).toBeGreaterThan(700);
  const misfits = sources.filter((path) => {
    const tests = selector.select(path);
    return tests.length < 1 || tests.length > 4 || tests.filter((each) => each.includes('.slow.')).length > 1;
  });
  expect(misfits).toEqual([]);
});

const example = new TestSelector(
  new Map([
    ['src/a/index.ts', "export * from './rule.ts';"],
    ['src/a/rule.ts', "import './helper.ts';\nexport const rule = start('job-worker');"],
    ['src/a/job-worker.ts', "import './job.ts';"],
    ['test/a/other.test.ts', "import { other } from '../../src/a/index.ts';"],
    ['test/a/job.slow.test.ts', "await import('../../src/a/index.ts');"],
    ['test/a/rule.test.ts', "import { other } from '../../src/a/index.ts';"],
    ['test/b/user.test.ts', "import { rule } from '../../src/a/index.ts';"],
  ]),
);

test.each([
  ['src/a/helper.ts', ['test/a/rule.test.ts', 'test/a/other.test.ts', 'test/b/user.test.ts']],
  ['src/a/rule.ts', ['test/a/rule.test.ts', 'test/b/user.test.ts', 'test/a/other.test.ts']],
  [
    'src/a/job.ts',
    ['test/a/job.slow.test.ts', 'test/a/other.test.ts', 'test/a/rule.test.ts', 'test/b/user.test.ts'],
  ],
  ['test/a/job.slow.test.ts', ['test/a/job.slow.test.ts']],
  ['src/a/new.ts', []],
])('the tests for %s are %j', (path, tests) => {
  expect(example.select(path)).toEqual(tests);
});

test('a change counts as tested only if one of its tests has passed', () => {
  const testsByFile = new Map([
    ['tested.ts', ['skipped.test.ts', 'passed.test.ts']],
    ['skipped.ts', ['skipped.test.ts']],
    ['new.ts', []],
  ]);
  expect(describeGaps(testsByFile, new Set(['passed.test.ts']))).toEqual([
    'skipped.ts was not tested: its closest tests were all skipped',
    'new.ts was not tested: no test of CI loads it',
  ]);
});

test('a run without changes does not pass', () => {
  expect(describeGaps(new Map(), new Set())).toEqual([expect.stringMatching(/^no test was run/)]);
});
