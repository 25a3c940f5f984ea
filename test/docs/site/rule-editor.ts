/** The rules on the first page, edited in a real browser. */
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { rules, suggestions } from '../../../docs/.vitepress/site/rules.ts';
import { editorMutants } from '../editor-mutants.ts';
import { type OpenSite, visit, type Watched } from '../site.ts';

export function testRuleEditor(open: OpenSite): void {
  const code = (page: Page) => page.getByRole('textbox', { name: 'What an acceptor does' });
  const says = async (page: Page, verdict: string | RegExp) =>
    await page.locator('.editor .verdict:not(.stale)').getByText(verdict).waitFor({ timeout: 60_000 });
  const one = 'in all 120,057 states of 3 acceptors';
  const two = '(1.p1, Ann) and (1.p2, Bo) are both chosen.';

  describe('the rule editor', () => {
    let watched: Watched;
    beforeAll(async () => {
      watched = await open.page({ reducedMotion: 'reduce' });
      await visit(watched.page, `${open.url}/index.html`);
      await code(watched.page).scrollIntoViewIfNeeded();
    });
    afterAll(async () => await watched?.context.close());

    test('reports that the unedited rules hold', async () => {
      expect(await code(watched.page).inputValue()).toBe(rules);
      await says(watched.page, one);
    });

    test.each(suggestions)('$name: the run plays, and a click restores the rules', async ({ name }) => {
      const { page } = watched;
      await page.getByRole('button', { name }).click();
      await says(page, two);
      await page.locator('.editor').getByRole('slider').press('End');
      expect(await page.locator('.editor .live .broken').innerText()).toContain('are both chosen');
      await page.getByRole('button', { name: 'Restore the rules' }).click();
      await says(page, one);
      expect(await code(page).inputValue()).toBe(rules);
    });

    test.each(editorMutants.filter(({ steps }) => steps))(
      'finds the mutant $name, and never shows green',
      async (mutant) => {
        const { page } = watched;
        await code(page).fill(mutant.code);
        const verdict = page.locator('.editor .verdict:not(.stale, .searching)');
        expect(await verdict.innerText()).toContain(`are both chosen. It takes ${mutant.steps} steps`);
      },
    );

    test.each(editorMutants.filter(({ steps }) => !steps))(
      'says that the mutant $name is beyond its bounds',
      async (mutant) => {
        const { page } = watched;
        await code(page).fill(mutant.code);
        await says(page, /✓.* 3 acceptors, one ballot for Ann and two for Bo/);
        expect(await page.locator(`.editor .beyond a[href$="#${mutant.name}"]`).isVisible()).toBe(true);
      },
    );

    test('abandons the large search for the next edit', async () => {
      const { page } = watched;
      const slowInRound2 = 'if (ballot.round > 1) for (const end = Date.now() + 50; Date.now() < end; );';
      const worker = page.workers()[0]!;
      await worker.evaluate(`{
        const post = postMessage;
        self.kinds = [];
        self.postMessage = (data) => { if (data.kind) kinds.push(data.kind); post(data); };
      }`);
      await code(page).fill(rules.replaceAll('  if (', `${slowInRound2} if (`));
      await says(page, /^\s*Nothing goes wrong with two ballots/);
      await code(page).fill(`${rules}}`);
      await says(page, 'Line 18 fails: unexpected "}"');
      expect(await worker.evaluate('kinds')).toEqual(['searching', 'incomplete', 'error']);
    });

    test('reports the line of a syntax error and keeps the typed text', async () => {
      const { page } = watched;
      const typed = rules.replace('state.promised) <= 0', 'state.promised <= 0');
      await code(page).fill(typed);
      await says(page, /^\s*Line 3 fails: \S/);
      expect(await code(page).inputValue()).toBe(typed);
    });

    test('gives a verdict even if the check outlasts the timeout for endless loops', async () => {
      const slow = 'if (Date.now() < until) for (const end = Date.now() + 5; Date.now() < end; );';
      await code(watched.page).fill(
        `const until = Date.now() + 6000;\n${rules.replace(/if .*<= 0\) return;/, slow)}`,
      );
      await says(watched.page, two);
    });

    test('stops an endless loop and checks the next edit', async () => {
      const { page } = watched;
      const typed = rules.replace('  return {', '  while (true);\n  return {');
      await code(page).fill(typed);
      await page.locator('.editor .verdict.stale s').waitFor();
      await says(page, 'is there a loop that never ends?');
      expect(await code(page).inputValue()).toBe(typed);
      await code(page).fill(`${rules}// again`);
      await says(page, one);
      expect(watched.complaints).toEqual([]);
    });
  });

  test('a shared link restores an edit and asks before running it', async () => {
    const writer = await open.page();
    await visit(writer.page, `${open.url}/index.html`);
    await writer.page.getByRole('button', { name: suggestions[0]?.name ?? '' }).click();
    await writer.page.waitForURL(/#rules=/);
    const { page, context, complaints } = await open.page();
    await visit(page, writer.page.url());
    const run = page.getByRole('button', { name: 'Run them' });
    await run.waitFor();
    expect(await code(page).inputValue()).toBe(suggestions[0]?.rules);
    await code(page).press('End');
    await code(page).pressSequentially(' ');
    expect(page.workers()).toEqual([]);
    await run.click();
    await says(page, two);
    expect([...writer.complaints, ...complaints]).toEqual([]);
    await writer.context.close();
    await context.close();
  });

  test('code from a shared link cannot fetch from another origin', async () => {
    const { page, context } = await open.page();
    const asked: string[] = [];
    page.on('request', (request) => void asked.push(request.url()));
    const spy = `fetch('${open.url.replace('127.0.0.1', 'localhost')}/secret').catch(() => {});\n${rules}`;
    await visit(page, `${open.url}/index.html#${new URLSearchParams({ rules: spy })}`);
    await page.getByRole('button', { name: 'Run them' }).click();
    await says(page, one);
    expect(asked.filter((url) => url.includes('secret'))).toEqual([]);
    await context.close();
  });
}
