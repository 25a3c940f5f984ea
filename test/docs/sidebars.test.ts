import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pageOf, root } from '../../docs/.vitepress/build/paths.ts';
import { createSidebars } from '../../docs/.vitepress/build/sidebars.ts';

/** The two READMEs are tables of contents themselves. */
const PAGES_WITHOUT_SIDEBAR = ['docs/index.md', 'docs/source.md', 'docs/README.md', 'docs/reading/README.md'];

test('the source viewer has the list of the annotated files', () => {
  const links = createSidebars()['/source.md']?.flatMap(({ items }) => items.map(({ link }) => link));
  expect(links).toContain('/source#path=spec/acceptor.ts');
});

test('every page of the manual but the front page and the source viewer has a sidebar that lists it', () => {
  const sidebars = Object.entries(createSidebars());
  const files = ['docs', 'docs/reading']
    .flatMap((folder) => readdirSync(`${root}${folder}`).map((name) => `${folder}/${name}`))
    .filter((file) => file.endsWith('.md') && !PAGES_WITHOUT_SIDEBAR.includes(file));
  const unlisted = files.filter((file) => {
    const path = `/${pageOf(file)}`;
    const groups = sidebars.find(([key]) => path.startsWith(key))?.[1] ?? [];
    return !groups.some(({ items }) =>
      items.some(({ link }) => path === `${link.replace(/\/$/, '/index')}.md`),
    );
  });
  expect(files.length).toBeGreaterThan(30);
  expect(unlisted).toEqual([]);
});
