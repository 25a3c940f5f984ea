/**
 * npm run quick: types, layers and lint of the changed files, and the tests that import them. Changes count from the last commit,
 * or from another (`npm run quick -- main`). For the other tests there is npm test.
 */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../', import.meta.url));
const [since = 'HEAD'] = process.argv.slice(2);
const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\n').filter(Boolean);

const changed = new Set([
  ...git('diff', '--name-only', '--diff-filter=d', since),
  ...git('ls-files', '--others', '--exclude-standard'),
]);
const files = [...new Set([...git('ls-files'), ...changed])].filter((path) => existsSync(`${root}${path}`));

/** Whether a test has changed, or imports a file that has. */
function isAffected(path: string): boolean {
  if (changed.has(path)) return true;
  const specifiers = readFileSync(`${root}${path}`, 'utf8').matchAll(/from '(\.[^']+)'/g);
  return [...specifiers].some(([, to = '']) => changed.has(posix.join(posix.dirname(path), to)));
}

const tests = files
  .filter((path) => /^test\/.*(?<!\.slow|\.nightly)\.test\.ts$/.test(path))
  .filter(isAffected);

/**
 * Where dependency-cruiser starts. It follows imports, so the changed files suffice for a new forbidden import or cycle, unless the
 * rules or the dependencies have changed. Its cache does not help: any change discards it.
 */
const modules = ['.dependency-cruiser.cjs', 'package.json'].some((path) => changed.has(path))
  ? ['.']
  : [...changed].filter((path) => /\.([cm]?[jt]s|vue)$/.test(path));

/** Runs a program of the installed packages; what it prints is shown if it fails. */
function run(name: string, [program, ...args]: readonly [string, ...string[]]): Promise<boolean> {
  const started = performance.now();
  return new Promise((done) => {
    let output = '';
    const child = spawn(process.execPath, [`node_modules/${program}`, ...args], { cwd: root });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (output += part));
    child.on('close', (status) => {
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      console.log(`${status === 0 ? '✓' : '✗'} ${name} (${seconds} s)${status === 0 ? '' : `\n${output}`}`);
      done(status === 0);
    });
  });
}

const types = ['--noEmit', '--incremental', '--tsBuildInfoFile', 'node_modules/.cache/types.tsbuildinfo'];
const biome = '@biomejs/biome/bin/biome';
const linted = ['--error-on-warnings', '--no-errors-on-unmatched', '--files-ignore-unknown=true', ...changed];
const layers = ['--config', '.dependency-cruiser.cjs', '--'];
const results = await Promise.all([
  run('types', ['typescript-native/bin/tsc', ...types]),
  // The rules of the project domain, on imports, would scan the whole checkout: npm run lint has them.
  changed.size === 0 || run('lint', [biome, 'lint', '--skip=project', ...linted]),
  changed.size === 0 || run('format', [biome, 'check', '--linter-enabled=false', ...linted]),
  modules.length === 0 ||
    run('layers', ['dependency-cruiser/bin/dependency-cruise.mjs', ...layers, ...modules]),
  tests.length === 0 || run(`${tests.length} files of tests`, ['vitest/vitest.mjs', 'run', ...tests]),
]);
if (tests.length === 0) console.log('- no fast test imports a changed file directly: run npm test');
process.exitCode = results.every(Boolean) ? 0 : 1;
