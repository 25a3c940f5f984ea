/** The figures and the search in a real browser: keyboard, touch, reduced motion, print. */
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { everyNth } from '../../budget.ts';
import { type OpenSite, visit } from '../site.ts';
import { findCoveredText } from './covered-text.ts';
import { findings } from './pages.ts';
import { synodReport } from './reports.ts';

export function testFigures(open: OpenSite): void {
  async function onPhone(path: string): Promise<Page> {
    const { page, context, complaints } = await open.page({
      viewport: { width: 390, height: 844 },
      hasTouch: true,
      reducedMotion: 'reduce',
    });
    onTestFinished(async () => {
      await context.close();
      expect(complaints).toEqual([]);
    });
    await visit(page, `${open.url}/${path}.html`, { waitUntil: 'networkidle' });
    return page;
  }

  describe.each(['keyboard', 'touch'])('by %s', (input) => {
    test.each(
      everyNth(
        [
          ['index', 'switch', 'A latecomer', 'Ann and Bo know it'],
          ['reading/index', 'switch', 'Servers keep', 'Sold twice'],
          ['reading/index', 'button', 'Asked by Bo: server 3', '90 of 100'],
          ['reading/index', 'button', 'Propose Ann', 'Sold twice'],
          ['reading/index', 'switch', 'Bo waits', 'Ann has the seat'],
          ['reading/log', 'button', 'Next', '1 seat is booked'],
          ['reading/log', 'button', /Heal|Split/, 'Every server knows it'],
          ['reading/raft', 'switch', 'own term', 'Sold twice'],
          ['reading/index', 'button', 'may I', 'promised Ann'],
        ] as const,
        input === 'touch' ? 9 : 1,
      ),
    )('the figure of %s responds, keeps the focus and passes axe', async (path, role, name, result) => {
      const page = await onPhone(path);
      const figure = page.locator('.figure', { has: page.getByRole(role, { name }) }).first();
      const control = figure.getByRole(role, { name }).first();
      expect(await figure.innerText()).not.toContain(result);
      expect(await figure.getByRole('button', { name: 'Pause' }).count()).toBe(0);
      if (input === 'touch') await page.emulateMedia({ colorScheme: 'dark' });
      await (input === 'touch' ? control.tap() : control.press('Space'));
      expect(await figure.innerText()).toContain(result);
      expect(await control.and(page.locator(':focus')).count()).toBe(1);
      expect(await findings(figure)).toEqual([]);
    });
  });

  test('the front page opens with a rule off, plays its story, and ends with the rule on', async () => {
    const { page, context } = await open.page();
    await page.clock.install();
    await visit(page, `${open.url}/index.html`);
    await page.locator('.front .switch.off').waitFor({ timeout: 120_000 });
    // The story takes a minute. A jump of the clock fires the pending timer once, and so shows the next frame.
    const readNextFrame = async () => {
      await page.clock.fastForward(60_000);
      return await page.locator('.front .live :is(.caption, .knowledge)').allTextContents();
    };
    for (const text of ['One seat is left', 'Ann and Bo know it'])
      await expect.poll(readNextFrame).toContainEqual(expect.stringContaining(text));
    expect(await page.locator('.front .switch.off').count()).toBe(0);
    await context.close();
  });

  test('the checker fails at the puzzle, and replays its shortest run on the board once a rule is off', async () => {
    const puzzle = (await onPhone('reading/index')).getByRole('region', { name: 'Sandbox' });
    const askChecker = () => puzzle.getByRole('button', { name: 'Let the checker try' }).tap();
    await askChecker();
    await puzzle.getByText(/cannot sell the seat twice in any of the [\d,]+ states/).waitFor();
    await puzzle.getByRole('switch', { name: 'A latecomer' }).uncheck();
    await askChecker();
    await puzzle.locator('.live .caption', { hasText: '1. Ann starts try 1' }).waitFor();
    const { counterexample } = await synodReport(
      'synod check paxos --acceptors 3 --crashes 1 --mutant own-value',
    );
    await puzzle.getByRole('slider').fill(`${counterexample!.length - 1}`);
    expect(await puzzle.locator('.live .fact').innerText()).toMatch(/^Sold twice/);
    await puzzle.getByRole('button', { name: 'Back to your own run' }).tap();
    expect(await puzzle.getByRole('button', { name: 'may I' }).count()).toBe(6);
  });

  test.each(['index', 'log', 'raft', 'questions'])(
    'in reading/%s, nothing covers the text at any scroll position',
    async (path) => {
      const page = await onPhone(`reading/${path}`);
      await page.evaluate("document.querySelectorAll('details').forEach((fold) => { fold.open = true; })");
      for (const viewport of [page.viewportSize()!, { width: 1280, height: 900 }]) {
        await page.setViewportSize(viewport);
        const { seenLines, covered } = await findCoveredText(page);
        expect(covered).toEqual([]);
        expect(seenLines).toBeGreaterThan(100);
      }
    },
  );

  test('a figure that is pinned over its text is noticed', async () => {
    const page = await onPhone('reading/index');
    await page.addStyleTag({ content: '.figure { position: sticky; bottom: 0; z-index: 2; }' });
    expect((await findCoveredText(page)).covered).toContainEqual(expect.stringMatching(/^Promise\./));
  });

  test('the search finds the answer to a question first', async () => {
    const page = await onPhone('check');
    await page.getByRole('button', { name: 'Search' }).click();
    for (const [query, anchor] of Object.entries({
      'stale read old leader': 'can-an-old-leader',
      'resend proposal after timeout': 'may-a-proposer-resend',
      'late prepare lower ballot': 'why-does-an-acceptor-ignore',
      'does prepare carry the value': 'does-prepare-carry',
      'learn without voting': 'can-a-server-learn',
      'fill gap no-op': 'why-may-a-leader-fill',
      'trade-offs coordination': 'what-are-the-trade-offs',
    })) {
      await page.getByRole('searchbox').fill(query);
      const first = page.locator('.VPLocalSearchBox .result').first();
      await expect
        .poll(() => first.getAttribute('href'), { timeout: 30_000 })
        .toContain(`questions.html#${anchor}`);
    }
  });

  test('a tap moves the line of the partition', async () => {
    const page = await onPhone('reading/log');
    const figure = page.locator('.figure', { has: page.getByRole('button', { name: /Heal|Split/ }) });
    await figure.getByRole('slider').tap({ position: { x: 225, y: 20 } });
    expect(await figure.locator('.caption').innerText()).toMatch(/^Bo gets no reply: servers 4 and 5/);
  });

  test('answers are collapsed on screen and expanded in print', async () => {
    const page = await onPhone('reading/questions');
    expect(await page.locator('main').innerText()).not.toContain('even if nobody knows that yet');
    await page.emulateMedia({ media: 'print' });
    expect(await page.locator('main').innerText()).toContain('even if nobody knows that yet');
    expect(await page.locator('.VPNav').isVisible()).toBe(false);
  });

  test.each(['index', 'specification'])('in reading/%s, excerpts are not cut off', async (path) => {
    const page = await onPhone(`reading/${path}`);
    const hidden = "[...document.querySelectorAll('pre')].map((pre) => pre.scrollWidth - pre.clientWidth)";
    expect(new Set(await page.evaluate<number[]>(hidden))).toEqual(new Set([0]));
  });

  test.each([
    'leader',
    ...everyNth(['split brain', 'partition', 'quorum', 'term', 'epoch', 'FLP', 'Multi-Paxos'], 4),
  ])('a search for %s lists the tutorial first and the gallery second', async (word) => {
    const page = await onPhone('check');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill(word);
    const results = page.locator('.VPLocalSearchBox a.result');
    await results.first().waitFor();
    const links = await Promise.all((await results.all()).map((result) => result.getAttribute('href')));
    expect([...new Set(links.map((link) => link?.match(/\w+/)?.[0]))].slice(0, 2)).toEqual([
      'reading',
      'gallery',
    ]);
    if (word === 'leader') expect(links).toContain('/api/synod/spec.html#leader');
  });
}
