/** The explorer: runs that a reader makes step by step, or opens by a link. */
import { expect, test } from 'vitest';
import { experiments } from '../../../docs/.vitepress/site/experiments.ts';
import { systemOf } from '../../../docs/.vitepress/site/question.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { replayChoices } from '../../../src/runs/stepping.ts';
import { type OpenSite, visit } from '../site.ts';
import { firstPageWith, unfoldBox } from './reading.ts';
import { onTheCommandLine } from './reports.ts';

export function testExplorer(open: OpenSite): void {
  test('the explorer offers every step, takes it back, branches, and its address restores the run', async () => {
    const { page, context, complaints } = await open.page({ viewport: { width: 1400, height: 900 } });
    await visit(page, `${open.url}/explorer.html#system=paxos`);
    const { system } = systemOf({ system: 'paxos' });
    const choices = page.locator('.choice');
    const offered = (places: readonly number[]) =>
      replayChoices(system, places)
        .at(-1)
        ?.choices.map(({ text }) => text);
    await choices.first().waitFor();
    expect(await choices.allInnerTexts()).toEqual(offered([]));
    await choices.nth(0).click();
    await choices.nth(1).click();
    expect(await choices.allInnerTexts()).toEqual(offered([0, 1]));
    expect(await page.locator('tr.fresh th').allInnerTexts()).toEqual(['promised']);
    expect(await page.locator('.run-diagram .message').count()).toBe(1);
    await page.getByRole('button', { name: 'Undo' }).click();
    expect(await choices.allInnerTexts()).toEqual(offered([0]));
    await choices.nth(0).click();
    await choices.nth(0).click();
    const texts = () => page.locator('.past li').allInnerTexts();
    const run = await texts();
    expect(run).toEqual(replayChoices(system, [0, 0, 0]).flatMap(({ step }) => step?.text ?? []));
    // Another branch from the first step.
    const address = page.url();
    await page.locator('.past li button').first().click();
    await choices.nth(1).click();
    expect(await texts()).toEqual(replayChoices(system, [0, 1]).flatMap(({ step }) => step?.text ?? []));
    expect(page.url()).not.toBe(address);
    const other = await open.page();
    await visit(other.page, address);
    await other.page.locator('.past li').nth(2).waitFor();
    expect(await other.page.locator('.past li').allInnerTexts()).toEqual(run);
    expect([...complaints, ...other.complaints]).toEqual([]);
    await other.context.close();
    await context.close();
  });

  test('the explorer leads to each coverage goal, offers no violation of a correct system, and wanders', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/explorer.html#system=paxos`);
    const report = await onTheCommandLine({ system: 'paxos' });
    const goal = page.locator('.explorer .stepper select');
    await goal.waitFor();
    const steps = () => page.locator('.past li').count();
    for (const { name, statement, length } of report.reached.filter(({ reached }) => reached)) {
      await goal.selectOption(name);
      await page.locator('.coverage-goal', { hasText: statement }).waitFor();
      await expect.poll(steps, { message: name }).toBe(length);
      await page.getByRole('button', { name: 'Start again' }).click();
    }
    expect(await goal.locator('option[value="agreement"]').count()).toBe(0);
    // One run in forty ends before its tenth step; the one that always takes the first does not.
    await page.evaluate('Math.random = () => 0');
    await page.getByRole('button', { name: 'Ten random steps' }).click();
    await expect.poll(steps).toBe(10);
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('in the explorer the focus stays where it was, and the verdict is in view and announced', async () => {
    const { page, context } = await open.page({ viewport: { width: 1280, height: 800 } });
    await visit(page, `${open.url}/explorer.html#system=paxos`);
    const second = page.locator('.choice').nth(1);
    await second.press('Enter');
    await page.keyboard.press('Enter');
    expect(await page.locator('.past li').count()).toBe(2);
    expect(await second.and(page.locator(':focus')).count()).toBe(1);
    const verdict = page.getByRole('status');
    expect(await verdict.innerText()).toMatch(
      /^Nothing is chosen yet\s+Nothing to know yet\s+After step 2: acceptor a1 promises/,
    );
    const { y = 0, height = 0 } = (await verdict.boundingBox()) ?? {};
    expect(y + height).toBeLessThanOrEqual(800);
    await page.locator('.which > summary').click();
    await page.getByRole('textbox', { name: 'acceptors', exact: true }).fill('many');
    expect(await page.getByRole('alert').innerText()).toBe(
      'acceptors: "many": expected a whole number of acceptors',
    );
    expect(await page.locator('.past li').count()).toBe(2);
    await page.getByRole('button', { name: 'Chosen, not learned' }).click();
    await verdict.getByText('l1 does not know yet').waitFor();
    await context.close();
  });

  test('the explorer works in a browser whose maps lack getOrInsert', async () => {
    const { page, context, complaints } = await open.page();
    await page.addInitScript(() => {
      for (const { prototype } of [Map, WeakMap])
        for (const name of ['getOrInsert', 'getOrInsertComputed']) Reflect.deleteProperty(prototype, name);
    });
    await visit(page, `${open.url}/explorer.html#system=paxos`);
    await page.locator('.choice').first().click();
    expect(await page.locator('.past li').count()).toBe(1);
    expect(await page.evaluate(() => new Map().getOrInsertComputed('key', () => 1))).toBe(1);
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('a link of a megabyte is refused in words', async () => {
    const { page, context } = await open.page();
    await visit(page, `${open.url}/explorer.html#system=paxos&run=${'0.'.repeat(500_000)}`);
    await page.getByRole('alert').getByText('this link has 1000017 characters').waitFor();
    await context.close();
  });

  test('a counterexample opens in the explorer, and a link of something else says so', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}${firstPageWith('own-value')}`);
    const box = await unfoldBox(page, 'own-value');
    await box.locator('.toggle button').last().click();
    await box.locator('button.primary').click();
    await box.getByText('Open this run in the explorer').click();
    const { counterexample } = await onTheCommandLine(experiments['own-value'].broken as CheckSpec);
    await page
      .locator('.past li')
      .nth((counterexample?.length ?? 0) - 1)
      .waitFor();
    expect(await page.locator('.past li').allInnerTexts()).toEqual(
      counterexample?.steps.map(({ text }) => text),
    );
    await page
      .locator('.watched .violated', { hasText: counterexample?.facts ?? '' })
      .first()
      .waitFor();
    await visit(page, `${open.url}/explorer.html#system=paxos&run=0.1_nonsense`);
    await page.getByRole('alert').getByText('this link was made for another system').waitFor();
    expect(complaints).toEqual([]);
    await context.close();
  });
}
