/** Checks that a reader asks for: of a box in the reading, of a configuration, and of the gallery. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { experiments } from '../../../docs/.vitepress/site/experiments.ts';
import type { GalleryEntry } from '../../../scripts/gallery-entry.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { budget } from '../../budget.ts';
import { root } from '../../cli/run.ts';
import { type OpenSite, visit } from '../site.ts';
import { firstPageWith, unfoldBox } from './reading.ts';
import { onTheCommandLine, synodReport } from './reports.ts';

export function testChecks(open: OpenSite): void {
  test('the diagram has an arrow for each message received, and steps can be walked through', async () => {
    const { page, context } = await open.page();
    await visit(page, `${open.url}${firstPageWith('apart')}`);
    const box = await unfoldBox(page, 'apart');
    await box.locator('.toggle button').last().click();
    await box.locator('button.primary').click();
    const report = await onTheCommandLine(experiments.apart.broken as CheckSpec);
    const steps = report.counterexample?.steps ?? [];
    const receipts = steps.filter(({ message }) => message !== null).length;
    await box.locator('[data-state="done"]').waitFor();
    expect(await box.locator('.report .verdict').innerText()).toBe('✗ Violated: agreement');
    expect(await box.locator('.run-diagram .message').count()).toBe(receipts);
    expect(await box.locator('.run-diagram .step').count()).toBe(steps.length);
    const caption = box.locator('.live .caption');
    expect(await box.locator('.live .fact').innerText()).toBe(report.counterexample?.facts);
    await box.getByRole('slider').fill('0');
    expect(await caption.innerText()).toMatch(/^1\. Proposer p1 starts/);
    expect(await box.locator('.run-log ol').isVisible()).toBe(false);
    await box.getByRole('button', { name: 'Next' }).click();
    expect(await caption.innerText()).toMatch(/^2\. /);
    await box.locator('.notes button').last().click();
    expect(await box.locator('.live .fact').innerText()).toBe(report.counterexample?.facts);
    // The rule is put back: nothing is left of the run.
    await box.locator('.toggle button').first().click();
    expect(await box.locator('.report').count()).toBe(0);
    await context.close();
  });

  test('any configuration can be checked, shows its progress, and can be stopped', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/check.html`);
    const box = page.locator('.panel');
    await box.getByRole('combobox', { name: 'Mutant' }).selectOption('');
    await box.getByRole('textbox', { name: 'ballots', exact: true }).fill('2');
    await box.getByRole('textbox', { name: 'crashes', exact: true }).fill('1');
    expect(await box.locator('.command').innerText()).toBe('synod check paxos --ballots 2 --crashes 1');
    await box.locator('button.primary').click();
    await box.locator('.progress').getByText('states a second').waitFor();
    await box.getByRole('button', { name: 'Stop' }).click();
    await box.locator('.verdict.incomplete').waitFor();
    expect(await box.locator('.verdict').innerText()).toMatch(
      /^\? Incomplete: stopped by .*\. No violation up to depth \d+\.$/,
    );
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('a broken rule is asked about in its smallest configuration, and nonsense gets one sentence', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/check.html`);
    const box = page.locator('.panel');
    await box.getByRole('combobox', { name: 'Mutant' }).selectOption('');
    await box.getByRole('combobox', { name: 'Mutant' }).selectOption('half-is-a-quorum');
    expect(await box.getByRole('textbox', { name: 'acceptors', exact: true }).inputValue()).toBe('2');
    await box.locator('button.primary').click();
    await box.locator('.counterexample').waitFor();
    const { counterexample } = await synodReport('synod check paxos --mutant half-is-a-quorum');
    expect(await box.locator('.run-log li').count()).toBe(counterexample?.length);
    await box.getByRole('textbox', { name: 'acceptors', exact: true }).fill('0');
    await box.locator('button.primary').click();
    expect(await box.getByRole('alert').innerText()).toMatch(/^acceptors: 0: expected /);
    await box.getByRole('textbox', { name: 'acceptors', exact: true }).fill('three');
    await box.locator('button.primary').click();
    await box
      .getByRole('alert')
      .getByText(/^acceptors: .*expected/)
      .waitFor();
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('of a log, too, every bound can be asked for, and what remains reachable is not said to hold of one state', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/check.html`);
    const box = page.locator('.panel');
    const choose = (name: string, option: string) => box.getByRole('combobox', { name }).selectOption(option);
    const fill = (name: string, text: string) => box.getByRole('textbox', { name, exact: true }).fill(text);
    await choose('System', 'multi-paxos');
    for (const [name, text] of Object.entries({
      acceptors: '1',
      replicas: '2',
      slots: '1',
      clients: 'w,r',
    }))
      await fill(name, text);
    const reads = 'synod check multi-paxos --acceptors 1 --replicas 2 --slots 1 --clients w,r';
    expect(await box.locator('.command').innerText()).toBe(reads);
    await box.locator('button.primary').click();
    await box.locator('[data-state="done"]').waitFor();
    const { distinctStates } = await synodReport(reads);
    expect(await box.locator('.counts .states').innerText()).toBe(distinctStates.toLocaleString('en-US'));
    await choose('System', 'replicated-log');
    await choose('decider', 'single-server');
    await fill('crashes', '1');
    await box.getByRole('checkbox', { name: 'unrepaired' }).check();
    expect(await box.locator('.command').innerText()).toBe(
      'synod check replicated-log --decider single-server --crashes 1 --unrepaired',
    );
    await box.locator('button.primary').click();
    await box.getByText('Open this run in the explorer').click();
    await page.locator('.past li', { hasText: 'crashes, and is never repaired' }).waitFor();
    expect(await page.locator('.watched .violated strong').allInnerTexts()).toEqual(['decision-in-reach']);
    await page.getByRole('button', { name: 'Undo' }).click();
    expect(await page.locator('.watched .silent').allInnerTexts()).toEqual([
      expect.stringMatching(/^–\s*decision-in-reach is about all that can follow/),
    ]);
    await page.locator('.which > summary').click();
    expect(await page.getByRole('checkbox', { name: 'unrepaired' }).isChecked()).toBe(true);
    expect(complaints).toEqual([]);
    await context.close();
  });

  // A sample is enough, because `npm run check` checks every mutant.
  test('broken variants of the gallery can be tried, and break in as many steps as they say', async () => {
    const some = <T>(all: readonly T[]) => all.filter((_, at) => at % budget({ ci: 30, night: 10 }) === 0);
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/gallery.html`);
    for (const group of await page.locator('.fold > summary').all()) await group.click();
    const entriesIn = (folder: string): GalleryEntry[] =>
      JSON.parse(readFileSync(join(root, folder, 'gallery.json'), 'utf8')).mutants;
    const wrong: string[] = [];
    for (const { name, smallest } of some(entriesIn('spec/mutants'))) {
      const box = page.locator(`[data-mutant="${name}"]`);
      await box.locator('button.primary').click();
      await box.locator('[data-state="done"]').waitFor({ timeout: 120_000 });
      const lengths = smallest.requirements.map(({ length }) => length);
      const shown = await box.locator('.run-log li').count();
      if (shown !== (lengths.length > 0 ? Math.min(...lengths) : smallest.lemmas.length > 0 ? shown : 0))
        wrong.push(`${name}: ${shown} steps`);
    }
    expect(wrong).toEqual([]);
    const log = entriesIn('spec/multi-paxos/mutants');
    for (const { name, harmless } of some(logMutants)) {
      const box = page.locator(`[data-mutant="${name}"]`);
      await box.locator('button.primary').click();
      await box.locator('[data-state="done"]').waitFor({ timeout: 120_000 });
      // A harmless one may break a lemma.
      const { lemmas, gaps } = log.find((entry) => entry.name === name)!.smallest;
      const withoutViolation = gaps ? 'incomplete' : 'holds';
      expect({ name, verdict: await box.locator('.verdict').getAttribute('class') }).toEqual({
        name,
        verdict: `verdict ${harmless === undefined || lemmas.length > 0 ? 'violated' : withoutViolation}`,
      });
    }
    expect(complaints).toEqual([]);
    await context.close();
  });
}
