/** The pages of the reading, and where in them the experiments are. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { root } from '../../cli/run.ts';

export const PAGES = ['index', 'log', 'raft', 'argument', 'questions'].map((name) => `/reading/${name}.html`);

/** The first page of the reading that has an experiment: the pages are what is built, the documents what they are built from. */
export function firstPageWith(name: string): string | undefined {
  return PAGES.find((page) =>
    readFileSync(join(root, 'docs', page.replace('.html', '.md')), 'utf8').includes(`<TryIt name="${name}"`),
  );
}

export function isOnBoard(name: string): boolean {
  return readFileSync(join(root, 'docs/reading/index.md'), 'utf8').includes(`<TryIt name="${name}" board`);
}

/** Returns the box of an experiment, after unfolding it if the page has it folded away. */
export async function unfoldBox(page: Page, name: string): Promise<Locator> {
  const selector = `[data-experiment="${name}"]`;
  const summary = page.locator(`details:not([open]):has(${selector}) > summary`);
  if ((await summary.count()) > 0) await summary.first().click();
  return page.locator(selector).first();
}
