/** Every page is complete for a reader on GitHub, in an editor or in the package. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { toSitePage } from '../../docs/.vitepress/build/generated-pages.ts';
import { root } from '../../docs/.vitepress/build/paths.ts';
import { createSidebars } from '../../docs/.vitepress/build/sidebars.ts';
import { GALLERY_FOLDERS } from '../../scripts/gallery-entry.ts';
import { listParts } from '../../scripts/pages/parts.ts';
import { findSystem } from '../../src/systems/registry.ts';
import { documents } from './documents.ts';
import { findDeadLinks, findHoles, findInstructions } from './plain-markdown.ts';

const read = (path: string) => readFileSync(`${root}${path}`, 'utf8');

test.each(documents())('%s has no hole and no dead link', (path) => {
  const page = read(path);
  expect(findHoles(page)).toEqual([]);
  expect(findDeadLinks(path, page)).toEqual([]);
  if (path.startsWith('docs/reading/')) expect(findInstructions(page)).toEqual([]);
});

test.each(Object.entries(GALLERY_FOLDERS))(
  'the gallery of %s has one row for each mutant',
  (system, folder) => {
    const section = read(`${folder}/README.md`)
      .split('\n## ')
      .find((text) => text.startsWith('The mutants'));
    const rows = [...section!.matchAll(/^\| `(.+?)` \|/gm)].map(([, name]) => name);
    expect(rows.sort()).toEqual(
      findSystem(system, String)
        .mutants.map(({ name }) => name)
        .sort(),
    );
  },
);

test('the README of the lessons, their "Next" links and the sidebar have the same order', () => {
  const lessons = createSidebars()
    ['/reading/']!.flatMap(({ items }) => items)
    .filter(({ link }) => link.startsWith('/reading/'))
    .map(({ text, link }) => ({ text, file: `${link.slice('/reading/'.length) || 'index'}.md` }));
  const links = lessons.map(({ text, file }) => `[${text}](${file})`);
  expect(read('docs/reading/README.md').match(/(?<=^\d+\. )\[.*?\)/gm)).toEqual(links);
  const nextLinks = lessons.map(({ file }) => /^Next: (.*)/m.exec(read(`docs/reading/${file}`))?.[1]);
  expect(nextLinks).toEqual([...links.slice(1), undefined]);
});

test('the site replaces a still by its component, keeps a number, and shows its own text', () => {
  const page =
    'After <!-- steps a b -->5<!-- end --> steps. <!-- site: Tap it. -->\n\n<!-- still <LastSeat /> -->\n\nA picture\n\n<!-- end -->';
  expect(toSitePage('docs/page.md', page)).toBe('After 5 steps. Tap it.\n\n<LastSeat />');
});

test('a part without an end is refused, so that the prose after it is not overwritten', () => {
  for (const rest of ['', '<!-- picture b --><!-- end -->'])
    expect(() => listParts(`<!-- picture a -->\nProse\n${rest}`)).toThrow('expected <!-- end -->');
});

describe('a planted fault is found:', () => {
  test.each([
    ['unknown tag: TryIt', 'See <TryIt name="paxos" /> here.'],
    ['empty fold: Check', '<details><summary>Check</summary>\n\n<!-- site: Text -->\n\n</details>'],
    ['empty section: One', '## One\n\n## Two\n\nText'],
    ['empty part: steps a b', 'After <!-- steps a b --><!-- end --> steps'],
    ['syntax of VitePress: :::', '::: tip'],
    ['raw text: *Text*', '<!-- site: Tap. --> *Text*'],
  ])('%s', (hole, page) => expect(findHoles(page)).toEqual([hole]));

  test.each(['cli.md#synod-nothing', '#nothing', 'nothing.svg', '../test/docs'])(
    'the dead link %s',
    (link) => {
      expect(findDeadLinks('docs/api.md', `[a](${link}) [b](cli.md#synod-check)`)).toEqual([link]);
    },
  );

  test('an instruction for a figure', () => {
    expect(findInstructions('Tap the servers. <!-- site: Press "Heal". -->')).toEqual(['Tap the servers']);
  });
});
