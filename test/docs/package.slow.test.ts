/** What `npm pack` puts into the two packages. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

/** Returns the files of the package in a folder, by their paths from the root of the checkout. */
function listPackedFiles(folder: string): string[] {
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const [packed] = JSON.parse(execFileSync('npm', args, { cwd: join(root, folder), encoding: 'utf8' }));
  return packed.files.map(({ path }: { path: string }) => posix.join(folder, path));
}

const files = listPackedFiles('.');
const storeFiles = listPackedFiles('store');

/** Returns a page without its code blocks, in which `handlers[type](call)` looks like a link. */
const proseOf = (page: string) => readFileSync(join(root, page), 'utf8').replace(/^```.*?^```/gms, '');

function listLinks(packedFiles: string[]) {
  const pages = packedFiles.filter((path) => path.endsWith('.md') && !path.startsWith('docs/.vitepress/'));
  return pages.flatMap((page) =>
    [...proseOf(page).matchAll(/\]\((?![a-z]+:|#|\/)([^)#\s]+)/g)].map(([, link = '']) => ({
      page,
      to: posix.join(posix.dirname(page), link).replace(/\/$/, ''),
    })),
  );
}

function findDeadLinks(packedFiles: string[]) {
  const isPacked = (target: string) =>
    packedFiles.some((file) => file === target || file.startsWith(`${target}/`));
  return listLinks(packedFiles).filter(({ to }) => !isPacked(to));
}

test('the package contains no tests', () => {
  expect(files.filter((path) => /^(dist\/site\/sources\/)?(store\/)?test\//.test(path))).toEqual([]);
});

test('the package contains every file that its pages link to', () => {
  expect(listLinks(files).length).toBeGreaterThan(100);
  expect(findDeadLinks(files)).toEqual([]);
});

test('the package of the store has no link to a file outside it', () => {
  expect(storeFiles).toContain('store/README.md');
  expect(findDeadLinks(storeFiles)).toEqual([]);
});

test("the store's README names all pages of the store, and the main package contains them", () => {
  const named = proseOf('store/README.md').match(/store\/docs\/[\w-]+\.md/g) ?? [];
  expect(named.length).toBeGreaterThan(3);
  expect(named.toSorted()).toEqual(files.filter((path) => path.startsWith('store/docs/')).toSorted());
});

test('the package contains every page and example that its sources mention', () => {
  const sources = files
    .filter((path) => /^src\/.*\.ts$/.test(path))
    .map((path) => readFileSync(join(root, path), 'utf8'));
  const named = sources.flatMap(
    (text) => text.match(/(?<![\w/.])(store\/docs|docs|examples)\/[\w/.-]+\.\w+/g) ?? [],
  );
  expect(named.length).toBeGreaterThan(3);
  expect(named.filter((path) => !files.includes(path))).toEqual([]);
});
