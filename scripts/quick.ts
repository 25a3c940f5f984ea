/**
 * npm run quick: checks the types, checks the layers, lint and formatting of the changed files, and runs the
 * tests that are closest to those files. Changes are relative to the last commit, or to the given one
 * (`npm run quick -- main`). The exit status is 1 if a check fails, and 3 if a changed file was not tested or
 * nothing has changed.
 */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JsonTestResults } from 'vitest/node';
import { withForwardSlashes } from '../src/support/paths.ts';
import { describeGaps, isCode, TestSelector } from './select-tests.ts';

const root = fileURLToPath(new URL('../', import.meta.url));
const [baseCommit = 'HEAD'] = process.argv.slice(2);
const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\n').filter(Boolean);

const changedFiles = new Set([
  ...git('diff', '--name-only', '--diff-filter=d', baseCommit),
  ...git('ls-files', '--others', '--exclude-standard'),
]);
const files = [...new Set([...git('ls-files'), ...changedFiles])].filter((path) =>
  existsSync(`${root}${path}`),
);

const selector = new TestSelector(
  new Map(files.filter(isCode).map((path) => [path, readFileSync(`${root}${path}`, 'utf8')])),
);
const testsByFile = new Map([...changedFiles].map((path) => [path, selector.select(path)]));
const tests = [...new Set([...testsByFile.values()].flat())];

/**
 * The files at which dependency-cruiser starts. It follows imports, so the changed files are enough to find a
 * new forbidden import or cycle, unless the rules or the dependencies have changed. Its cache does not help,
 * because any change invalidates the cache.
 */
const layerEntryPoints = ['.dependency-cruiser.cjs', 'package.json'].some((path) => changedFiles.has(path))
  ? ['.']
  : [...changedFiles].filter(isCode);

/**
 * Runs a program from node_modules and returns whether it succeeded. Its output is shown only if it fails.
 */
function runTool(name: string, [program, ...args]: readonly [string, ...string[]]): Promise<boolean> {
  const startTime = performance.now();
  return new Promise((resolve) => {
    let output = '';
    const child = spawn(process.execPath, [`node_modules/${program}`, ...args], { cwd: root });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    child.on('close', (status) => {
      const seconds = ((performance.now() - startTime) / 1000).toFixed(1);
      console.log(`${status === 0 ? '✓' : '✗'} ${name} (${seconds} s)${status === 0 ? '' : `\n${output}`}`);
      resolve(status === 0);
    });
  });
}

const typeCheckArgs = [
  '--noEmit',
  '--incremental',
  '--tsBuildInfoFile',
  'node_modules/.cache/types.tsbuildinfo',
];
const biome = '@biomejs/biome/bin/biome';
const lintArgs = [
  '--error-on-warnings',
  '--no-errors-on-unmatched',
  '--files-ignore-unknown=true',
  ...changedFiles,
];
const layerArgs = ['--config', '.dependency-cruiser.cjs', '--'];
const reportPath = join(tmpdir(), `synod-quick-${process.pid}.json`);
const testArgs = ['run', '--mode=ci', '--reporter=default', '--reporter=json', `--outputFile=${reportPath}`];
for (const test of tests) console.log(`  ${test}`);
const results = await Promise.all([
  runTool('types', ['typescript-native/bin/tsc', ...typeCheckArgs]),
  // Biome's project rules, which check imports, would scan the whole checkout. `npm run lint` runs them.
  changedFiles.size === 0 || runTool('lint', [biome, 'lint', '--skip=project', ...lintArgs]),
  changedFiles.size === 0 || runTool('format', [biome, 'check', '--linter-enabled=false', ...lintArgs]),
  layerEntryPoints.length === 0 ||
    runTool('layers', ['dependency-cruiser/bin/dependency-cruise.mjs', ...layerArgs, ...layerEntryPoints]),
  tests.length === 0 || runTool(`${tests.length} test files`, ['vitest/vitest.mjs', ...testArgs, ...tests]),
]);

/** Returns the test files in which at least one test has passed, since a file may skip all of its tests. */
function listPassedTests(): Set<string> {
  if (tests.length === 0) return new Set();
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(reportPath, 'utf8'));
  const passed = testResults.filter((file) =>
    file.assertionResults.some(({ status }) => status === 'passed'),
  );
  return new Set(passed.map(({ name }) => withForwardSlashes(relative(root, name))));
}

if (results.every(Boolean)) {
  const gaps = describeGaps(testsByFile, listPassedTests());
  for (const gap of gaps) console.log(`? ${gap}`);
  if (gaps.length > 0) process.exitCode = 3;
} else process.exitCode = 1;
rmSync(reportPath, { force: true });
