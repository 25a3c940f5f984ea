import type { Page } from 'playwright-core';

/** This script runs in the page. The menus lie outside `.vp-doc`, and may cover text that scrolls under them. */
const SCAN = `(() => {
  const blocks = [...document.querySelectorAll('.vp-doc :is(h1, h2, h3, p, li, summary, .notes button)')]
    .filter((block) => block.checkVisibility({ visibilityProperty: true }));
  const covered = new Set();
  let seenLines = 0;
  for (let top = 0; top < document.documentElement.scrollHeight; top += innerHeight / 4) {
    scrollTo({ top, behavior: 'instant' });
    for (const block of blocks) {
      const box = block.getBoundingClientRect();
      if (box.bottom < 0 || box.top > innerHeight || box.width < 2) continue;
      for (let y = box.top + 8; y < box.bottom - 4; y += 24) {
        const above = document.elementFromPoint(box.left + box.width / 2, y);
        if (!above?.closest('.vp-doc')) continue;
        if (block.contains(above)) seenLines += 1;
        else if (!above.contains(block)) covered.add(block.textContent);
      }
    }
  }
  return { seenLines, covered: [...covered] };
})()`;

/** Scrolls through a page, and returns each passage that another part of the page covers at some position. */
export function findCoveredText(page: Page): Promise<{ seenLines: number; covered: string[] }> {
  return page.evaluate(SCAN);
}
