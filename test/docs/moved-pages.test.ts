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
  ];
  expect(formerPaths.map(findCurrentPath).filter((path) => !files.includes(path))).toEqual([]);
  expect(files.map(findCurrentPath)).toEqual(files);
});
