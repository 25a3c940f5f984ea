import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { collectLicences } from '../../scripts/bundle.ts';
import { imitateBackslashes } from '../windows.ts';
import { built, root } from './run.ts';

/** Returns the code of a file of the bundle, together with the files that it imports. */
function readLoadedCode(file: string, loaded = new Set<string>()): string {
  if (loaded.has(file)) return '';
  loaded.add(file);
  const code = readFileSync(join(tmpdir(), 'package/dist', file), 'utf8');
  const imports = [...code.matchAll(/^import .*"(\.\.?\/.+)";$/gm)];
  return code + imports.map(([, name = '']) => readLoadedCode(join(dirname(file), name), loaded)).join('');
}

test.each([
  ['spec/index.js', ['specification']],
  ['model-check/index.js', ['checker']],
  ['src/index.js', ['specification', 'checker']],
])('the library %s loads only what it needs', (entry, expected) => {
  const markers = { specification: 'phase2b', checker: 'BreadthFirstSearch', commands: 'CommanderError' };
  const code = readLoadedCode(entry);
  const loaded = Object.entries(markers).filter(([, marker]) => code.includes(marker));
  expect(loaded.map(([part]) => part)).toEqual(expected);
});

test("an external program's thread does not load the checker", () => {
  expect(readLoadedCode('cli/child-worker.js').length).toBeLessThan(50_000);
  expect(readLoadedCode('cli/suite-worker.js').length).toBeGreaterThan(500_000);
});

test('the bundle has the licences of its libraries, also if paths have backslashes', () => {
  const licenceOfZod = /^zod [\d.]+\n\nMIT License/m;
  expect(readFileSync(join(built, 'dist/cli/LICENSES.txt'), 'utf8')).toMatch(licenceOfZod);
  const file = join(root, 'node_modules/zod/index.js').replaceAll('/', '\\');
  imitateBackslashes();
  expect(collectLicences([file])).toMatch(licenceOfZod);
});

test('the compile cache keeps the functions of the checker, and a later check accepts it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'compile-cache-'));
  const env = { PATH: process.env['PATH'], TMPDIR: folder, TEMP: folder };
  const findLargestFileAfter = (...args: string[]) => {
    execFileSync(process.execPath, [join(built, 'dist/cli/main.js'), ...args], { env });
    const files = globSync('*/*/*', { cwd: folder }).map((file) => statSync(join(folder, file)));
    const { size, mtimeMs } = files.sort((first, second) => second.size - first.size)[0]!;
    return { size, mtimeMs };
  };
  const first = findLargestFileAfter('--version');
  // Without the functions, the cache is less than half as large as the source.
  const [checker] = globSync('dist/cli/checker-*.js', { cwd: built });
  expect(first.size).toBeGreaterThan(statSync(join(built, checker!)).size);
  expect(findLargestFileAfter('check', 'paxos', '--ballots', '1', '--quiet')).toEqual(first);
});
