/** The explorer shows the run that a check has found, and the address of a page holds what is on the screen. */
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { createExplorerLink } from '../../../src/cli/explorer/link.ts';
import { buildSystem } from '../../../src/systems/registry.ts';
import { type OpenSite, visit } from '../site.ts';
import { onTheCommandLine } from './reports.ts';

const stepsOn = (page: Page) => page.locator('.past li').allInnerTexts();
const barOn = (page: Page) => page.locator('.standing .fact').innerText();
const boundOn = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });
const PATIENCE = { timeout: 60_000 };

export function testAddresses(open: OpenSite): void {
  async function openPage(path: string, options?: Parameters<OpenSite['page']>[0]): Promise<Page> {
    const { page, context, complaints } = await open.page(options);
    onTestFinished(async () => {
      await context.close();
      expect(complaints).toEqual([]);
    });
    await visit(page, `${open.url}${path}`);
    return page;
  }
  async function reload(page: Page): Promise<void> {
    const address = page.url();
    await page.goto('about:blank');
    await visit(page, address);
  }

  test.each([
    { system: 'raft', mutant: 'refusal-ignored' },
    { system: 'docs/examples/two-phase-commit-unrepaired.ts' },
  ])('the explorer agrees with the check page, also after a reload: %j', async (question) => {
    const { property, steps } = (await onTheCommandLine(question)).counterexample!;
    const page = await openPage(`/check.html#${new URLSearchParams(Object.entries(question))}`);
    await page.locator('button.primary').click();
    await page.getByText('Open this run in the explorer').click();
    for (const isReloaded of [false, true]) {
      if (isReloaded) await reload(page);
      await expect.poll(() => stepsOn(page), PATIENCE).toEqual(steps.map(({ text }) => text));
      expect(await barOn(page)).toMatch(`${property} is violated: `);
      expect(await page.locator('.watched .violated strong').allInnerTexts()).toEqual([property]);
    }
    await page.getByRole('button', { name: 'Undo' }).click();
    expect(await page.locator('.watched .silent strong').allInnerTexts()).toContain(property);
  });

  test('a link with a false claim shows an error and no run', async () => {
    const page = await openPage('/explorer.html#system=paxos&violates=agreement');
    expect(await page.getByRole('alert').innerText()).toBe(
      'the run in this link does not violate "agreement"',
    );
    expect(await page.locator('.standing, .watched').count()).toBe(0);
    expect(page.url()).toMatch(/violates=agreement$/);
    await page.getByRole('button', { name: 'Start again' }).click();
    expect(await barOn(page)).toBe('Nothing is chosen yet');
  });

  test('the link that replay --open makes of a saved report shows its run', async () => {
    const report = await onTheCommandLine({
      system: 'paxos',
      mutant: 'own-value',
      configuration: { acceptors: 3 },
    });
    const recipe = { ...report, demonstration: false };
    const { counterexample } = report;
    const link = createExplorerLink(counterexample!, buildSystem(recipe, String).system, recipe);
    const page = await openPage(`/explorer.html#${link}`);
    await expect.poll(() => stepsOn(page), PATIENCE).toEqual(counterexample!.steps.map(({ text }) => text));
    expect(await barOn(page)).toBe(`agreement is violated: ${counterexample!.facts}`);
    expect(await page.locator('.which .command').innerText()).toBe(
      'synod check paxos --acceptors 3 --mutant own-value',
    );
  });

  test('an anchor leaves the run on the screen and in the address', async () => {
    const page = await openPage('/explorer.html#system=paxos');
    await page.locator('.choice').first().click();
    await reload(page);
    const [address, steps] = [page.url(), await stepsOn(page)];
    expect(steps).toHaveLength(1);
    const expectSameRun = async () => {
      await expect.poll(() => page.url(), PATIENCE).toBe(address);
      expect(await stepsOn(page)).toEqual(steps);
      expect(await page.getByRole('alert').count()).toBe(0);
    };
    await page.keyboard.press('Tab');
    expect(await page.locator(':focus').innerText()).toBe('Skip to content');
    await page.keyboard.press('Enter');
    await expectSameRun();
    for (const usesKeyboard of [false, true]) {
      await page.getByRole('button', { name: 'Search' }).click();
      await page.getByRole('searchbox').fill('open a counterexample');
      const hit = page.locator('.result.selected[href$="#open-a-counterexample"]');
      await hit.waitFor();
      await (usesKeyboard ? page.keyboard.press('Enter') : hit.click());
      await hit.waitFor({ state: 'detached' });
      await expectSameRun();
    }
  });

  test('a reload and Back keep the selected step', async () => {
    const page = await openPage('/explorer.html');
    const steps = await stepsOn(page);
    await page.locator('.past li button').nth(1).click();
    await reload(page);
    expect(await page.locator('.past li.now').innerText()).toBe(steps[1]);
    await page.getByRole('link', { name: 'check the configuration' }).click();
    await page.locator('.check-run').waitFor();
    await page.goBack();
    expect(await page.locator('.past li.now').innerText()).toBe(steps[1]);
    expect(await stepsOn(page)).toEqual(steps);
  });

  test('a reload keeps a search that is under way', async () => {
    // The mutant is harmless, so the search for this goal takes minutes.
    const page = await openPage(
      '/explorer.html#system=paxos&mutant=accepting-is-no-promise-highest&ballots=2',
    );
    await page.locator('.stepper select').selectOption('agreement');
    await reload(page);
    expect(await page.locator('.stepper select').inputValue()).toBe('agreement');
    await page.getByRole('button', { name: 'Stop searching' }).click();
    await page.getByRole('alert').getByText('agreement: not found').waitFor();
    expect(page.url()).not.toContain('goal=');
  });

  test('the check page keeps typed bounds across a mutant, a reload and Back, and Enter starts the check', async () => {
    const page = await openPage('/check.html');
    await boundOn(page, 'acceptors').fill('3');
    await page.getByRole('combobox', { name: 'Mutant' }).selectOption('own-value');
    await reload(page);
    const command = 'synod check paxos --acceptors 3 --mutant own-value';
    expect(await page.locator('.command').innerText()).toBe(command);
    await boundOn(page, 'acceptors').press('Enter');
    await page.getByText('Open this run in the explorer').click();
    await page.locator('.explorer').waitFor();
    await page.goBack();
    await expect.poll(() => page.locator('.check-run .command').innerText(), PATIENCE).toBe(command);
    expect(await boundOn(page, 'acceptors').inputValue()).toBe('3');
  });

  test('the check page refuses a link to an unknown mutant', async () => {
    const page = await openPage('/check.html#system=paxos&mutant=nonsense');
    expect(await page.getByRole('alert').innerText()).toMatch(/^mutant: "nonsense": expected/);
  });

  test.each(['paxos', 'multi-paxos'])(
    'the command next to the defaults of %s checks the same states',
    async (system) => {
      const { distinctStates } = await onTheCommandLine({ system });
      const page = await openPage(`/check.html#system=${system}`);
      expect(await page.locator('.command').innerText()).toBe(`synod check ${system} --crashes 0`);
      await page.locator('button.primary').click();
      expect(await page.locator('.counts .states').innerText()).toBe(distinctStates.toLocaleString('en-US'));
    },
  );

  test('a warning makes a check incomplete on the check page, as on the command line', async () => {
    const report = await onTheCommandLine({
      system: 'paxos',
      configuration: { acceptors: 1, distinguishedProposer: true },
    });
    expect(report).toMatchObject({ verdict: 'incomplete', failedByWarnings: true });
    const page = await openPage('/check.html#system=paxos&acceptors=1&distinguishedProposer=true');
    await page.locator('button.primary').click();
    expect(await page.locator('.report .verdict').innerText()).toBe(
      '? Incomplete: no property is violated, but the check has warnings.',
    );
    expect(await page.locator('.report .caveats').innerText()).toContain(report.warnings![0]);
  });
}
