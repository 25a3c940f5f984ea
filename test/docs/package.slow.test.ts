/** What `npm pack` puts into the package. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

const [packed] = JSON.parse(
  execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { cwd: root, encoding: 'utf8' }),
);
const files: string[] = packed.files.map(({ path }: { path: string }) => path);

/** Returns a page without its code blocks, in which `handlers[type](call)` looks like a link. */
const proseOf = (page: string) => readFileSync(join(root, page), 'utf8').replace(/^```.*?^```/gms, '');

test('the package contains no tests', () => {
  expect(files.filter((path) => /^(dist\/site\/sources\/)?(store\/)?test\//.test(path))).toEqual([]);
});

test('the package contains every file that its pages link to', () => {
  const pages = files.filter((path) => path.endsWith('.md') && !path.startsWith('docs/.vitepress/'));
  const links = pages.flatMap((page) =>
    [...proseOf(page).matchAll(/\]\((?![a-z]+:|#|\/)([^)#\s]+)/g)].map(([, link = '']) => ({
      page,
      to: posix.join(posix.dirname(page), link).replace(/\/$/, ''),
    })),
  );
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter(({ to }) => !files.some((file) => file === to || file.startsWith(`${to}/`)))).toEqual(
    [],
  );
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
