/** The committed pages and pictures are what `npm run pages` generates. */
import { expect, test } from 'vitest';
import { readGeneratedFile } from '../../scripts/generated.ts';
import { fillPage, listGeneratedPages } from '../../scripts/pages/fill.ts';
import { drawPictures } from '../../scripts/pages/pictures.ts';

test.each(listGeneratedPages())('%s is current; npm run pages regenerates it', async (path) => {
  const page = readGeneratedFile(path);
  expect(page).toBe(await fillPage(path, page));
});

test.each(drawPictures())('%s is current; npm run pages redraws it', (path, svg) => {
  expect(readGeneratedFile(path)).toBe(svg);
});

test.each([
  ['docs/reading/argument.md', /(?<=open -->)\d+/],
  ['docs/reading/argument.md', /is violated/],
  ['docs/reading/log.md', /const phase1b/],
  ['docs/reading/specification.md', /const phase2a/],
  ['docs/cli.md', /--max-states/],
  ['docs/README.md', /- \[Glossary\].*/],
  ['spec/raft/mutants/README.md', /`votes-twice`/],
])('%s is repaired after an edit of %s', async (path, generatedText) => {
  const page = readGeneratedFile(path);
  expect(listGeneratedPages()).toContain(path);
  expect(page).toMatch(generatedText);
  expect(await fillPage(path, page.replace(generatedText, 'stale'))).toBe(page);
});
