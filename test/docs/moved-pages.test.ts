import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MOVED_PAGES, writeRedirects } from '../../docs/.vitepress/build/moved-pages.ts';
import { sourceFiles } from '../../docs/.vitepress/build/sources.ts';
import { findCurrentPath } from '../../docs/.vitepress/site/moved-sources.ts';
import { root, temporaryFolder } from '../cli/run.ts';
import { findDeadLinks } from './plain-markdown.ts';

/** The pages that released versions name in their help, errors and reports. */
const PRINTED_PAGES = [
  'long-runs',
  'node',
  'vectors',
  'your-own-implementation',
  'your-own-raft',
  'your-own-system',
].map((name) => `docs/${name}.md`);

const exists = (path: string) => existsSync(join(root, path));

test('each page that a released version names exists or has moved', () => {
  expect(PRINTED_PAGES.filter((path) => !exists(path) && !(path in MOVED_PAGES))).toEqual([]);
});

test('each moved page is gone, and leads to a page and a heading that exist', () => {
  expect(Object.keys(MOVED_PAGES).filter(exists)).toEqual([]);
  const links = Object.values(MOVED_PAGES).map((to) => `[page](${to})`);
  expect(findDeadLinks('README.md', links.join('\n'))).toEqual([]);
});

test('a link to a heading that has moved from port-protocol.md to port-check.md still has a target', () => {
  const page = readFileSync(join(root, 'docs/port-protocol.md'), 'utf8');
  const ids = [...page.matchAll(/<a id="(.+?)">/g)].map(([, id]) => id);
  expect(ids).toEqual([
    'what-is-checked',
    'rounds-values-and-names',
    'options',
    'what-the-verdict-means',
    'duties-of-the-roles',
    'progress',
    'what-can-still-pass',
    'concurrency-and-crashes',
    'numbers-and-text',
    'stalls-and-missing-guards',
    'changes-of-the-acceptors',
    'limits-of-the-checker',
  ]);
});

test('the site redirects the former address of a page', () => {
  const site = temporaryFolder();
  writeRedirects(site);
  expect(readFileSync(join(site, 'what-holds-means.html'), 'utf8')).toContain(
    'content="0; url=reading-a-report.html#what-holds-means"',
  );
});

test('a former path of a source leads to a file of the site, and a current path stays', () => {
  const files = sourceFiles();
  const formerPaths = [
    'spec/multi-paxos/leader.ts',
    'spec/log/leader.ts',
    'spec/log/state-machine.ts',
    'spec/log/locks/roles.ts',
    'spec/verification/proofs/mappings.ts',
    'docs/examples/replicate.ts',
    'spec/single-decree/invariants.ts',
  ];
  expect(formerPaths.map(findCurrentPath).filter((path) => !files.includes(path))).toEqual([]);
  expect(files.map(findCurrentPath)).toEqual(files);
});
