/** The explorer marks a cause and loses no run, and the site does not contradict a run. */
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { systemOf } from '../../../docs/.vitepress/site/question.ts';
import { listCauses } from '../../../src/cli/commands/explore.ts';
import { createExplorerLink } from '../../../src/cli/explorer/link.ts';
import { formatLink } from '../../../src/runs/link.ts';
import { encodeRun, replayChoices } from '../../../src/runs/stepping.ts';
import { buildSystem } from '../../../src/systems/registry.ts';
import { type OpenSite, visit } from '../site.ts';
import { synodReport } from './reports.ts';

const stepsOn = (page: Page) => page.locator('.past li').allInnerTexts();
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const PATIENCE = { timeout: 60_000 };

async function linkToCause(): Promise<string> {
  const report = await synodReport('synod check paxos --mutant promise-not-durable');
  const recipe = { ...report, demonstration: false };
  const { system } = buildSystem(recipe, String);
  return `/explorer.html#${createExplorerLink(report.counterexample!, system, recipe, listCauses(report))}`;
}

export function testExplanations(open: OpenSite): void {
  async function openPage(path: string): Promise<Page> {
    const { page, context, complaints } = await open.page();
    onTestFinished(async () => {
      await context.close();
      expect(complaints).toEqual([]);
    });
    await visit(page, `${open.url}${path}`);
    return page;
  }

  test('the explorer selects and marks the cause, and Redo brings back what Undo has removed', async () => {
    const page = await openPage(await linkToCause());
    await page.locator('.cause').waitFor();
    const [address, steps] = [page.url(), await stepsOn(page)];
    expect(steps.flatMap((text, index) => (text.includes('◀ Cause') ? index + 1 : []))).toEqual([7]);
    expect(await page.locator('.past li.now .cause').innerText()).toMatch(
      /^◀ Cause: a1 receives prepare 1\.p2 .* a1 should send nothing instead\.$/,
    );
    await press(page, 'Undo');
    await press(page, 'Undo');
    expect(await stepsOn(page)).toEqual(steps.slice(0, 5));
    await press(page, 'Redo');
    await press(page, 'Redo');
    expect(await stepsOn(page)).toEqual(steps);
    expect(page.url()).toBe(address);

    await press(page, 'Undo');
    await page.locator('.choice').first().click();
    expect(await page.locator('.cause').count()).toBe(0);
    expect(await page.getByRole('button', { name: 'Redo' }).getAttribute('aria-disabled')).toBe('true');
  });

  test('the text of a cause stays text', async () => {
    const link = (await linkToCause()).replace(/cause=[^&]+/, `cause=2:${encodeURIComponent('<i>x</i>')}`);
    const page = await openPage(link);
    expect(await page.locator('.cause').innerText()).toBe('◀ Cause: <i>x</i>');
  });

  test('a link with 80 steps opens on a slow device, shows its progress, and can be abandoned', async () => {
    const check = { system: 'paxos', configuration: { acceptors: 5, ballots: 8 } };
    const choiceIndices = Array.from({ length: 80 }, () => 0);
    const run = replayChoices(systemOf(check).system, choiceIndices);
    expect(run).toHaveLength(81);
    const link = formatLink({ check, run: encodeRun(run, choiceIndices) });

    const page = await openPage('/explorer.html');
    // By this clock, each step takes a second, however fast the machine is.
    await page.evaluate(`{
      let now = 0;
      performance.now = () => (now += 1000);
      const { setTimeout: wait } = window;
      window.setTimeout = (action, ms) => wait(action, ms ?? 30);
    }`);
    const follow = async () => {
      await page.evaluate(`location.hash = ${JSON.stringify(link)}`);
      await page
        .locator('.progress')
        .getByText(/[1-9]\d* of 80 steps/)
        .waitFor();
    };
    await follow();
    await press(page, 'Start again');
    expect(await page.locator('.progress, .past li').count()).toBe(0);

    await follow();
    await expect.poll(() => stepsOn(page), PATIENCE).toEqual(run.slice(1).map(({ step }) => step?.text));
    expect(await page.locator('.progress, [role="alert"]').count()).toBe(0);
    expect(page.url()).toBe(`${open.url}/explorer.html#${link}`);
  });

  test.each([
    ['/check.html#system=paxos&mutant=own-value&acceptors=2', '.panel'],
    ['/gallery.html', '[data-mutant="own-value"]'],
  ])('Back from the explorer shows the report of the check again: %s', async (path, selector) => {
    const page = await openPage(path);
    const box = page.locator(selector);
    for (const fold of await page.locator(`details:has(${selector}) > summary`).all()) await fold.click();
    await box.locator('button.primary').click();
    const report = await box.locator('.report').innerText();
    await box.getByText('Open this run in the explorer').click();
    await page.locator('.explorer').waitFor();
    await page.goBack();
    await box.locator('.report').waitFor();
    expect(await box.locator('.report').innerText()).toBe(report);
  });

  test('a double click starts a check without stopping it, and the button keeps the focus', async () => {
    const page = await openPage('/check.html#system=paxos&ballots=2&crashes=1');
    const button = page.locator('.controls button').first();
    await button.dblclick();
    await page.locator('.progress').getByText('states a second').waitFor();
    expect(await page.locator(':focus').innerText()).toBe('Stop');
    await page.keyboard.press('Enter');
    await page.locator('.verdict.incomplete').waitFor();
    expect(await page.locator(':focus').innerText()).toBe('Check again');
  });

  test('a refused append is not drawn as a confirmation', async () => {
    const page = await openPage('/check.html#system=raft&mutant=refusal-ignored');
    await page.locator('button.primary').click();
    await page.locator('.counterexample').waitFor();
    const { counterexample } = await synodReport('synod check raft --mutant refusal-ignored');
    const expected = counterexample!.steps
      .map(({ sent: [first] }) => Object(first))
      .filter(({ type }) => type === 'appended')
      .map(({ success }) => (success ? 'ack' : 'no'));
    expect(expected).toContain('no');
    expect(await page.locator('.counterexample .label.appended').allTextContents()).toEqual(expected);
    expect(await page.locator('.counterexample .legend').innerText()).toContain(
      '“no” is the refusal of an append',
    );
  });

  test('the gallery announces the verdict that a harmless mutant gets', async () => {
    const page = await openPage('/gallery.html#hole-filled-with-commands');
    const box = page.locator('[data-mutant="hole-filled-with-commands"]');
    await box.locator('button.primary').click();
    await box.locator('.verdict.incomplete').waitFor();
    expect(await page.locator('#hole-filled-with-commands + p + p + p').innerText()).toMatch(
      /^No property is violated, but the verdict is incomplete, because the coverage goal .hole-found. is not reached/,
    );
  });

  test('a link to a declaration inside a function opens at that declaration', async () => {
    const page = await openPage('/source.html#path=spec/multi-paxos/plain/replica.ts&at=record');
    const line = page.locator('.wide-code .line', { hasText: 'const record = (' });
    await expect
      .poll(async () => (await line.boundingBox())?.y, PATIENCE)
      .toBeLessThan(page.viewportSize()!.height);
    expect((await line.boundingBox())?.y).toBeGreaterThan(0);
  });

  test('a wrong address gets the page that says so', async () => {
    const { page, context } = await open.page();
    onTestFinished(() => context.close());
    expect((await page.goto(`${open.url}/reading/nothing.html`))?.status()).toBe(404);
    expect(await page.locator('.NotFound .link').innerText()).toBe('Take me home');
  });
}
