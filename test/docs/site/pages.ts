/** Every page: its boxes show what the command line says, it can be read by everybody, and it logs no errors. */
import { createRequire } from 'node:module';
import type { Locator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Experiment, experiments } from '../../../docs/.vitepress/site/experiments.ts';
import { systemOf } from '../../../docs/.vitepress/site/question.ts';
import { check, type Report } from '../../../model-check/index.ts';
import { goalAsProperty } from '../../../model-check/internal.ts';
import { type CheckSpec, formatCheckCommand } from '../../../src/runs/check-spec.ts';
import { budget, everyNth } from '../../budget.ts';
import { type OpenSite, visit, type Watched } from '../site.ts';
import { firstPageWith, isOnBoard, PAGES, unfoldBox } from './reading.ts';
import { onTheCommandLine } from './reports.ts';

const OTHERS = [
  '/index.html',
  '/check.html',
  '/explorer.html',
  '/gallery.html',
  '/model-check/architecture.html',
  '/reading-a-report.html',
  '/spec/index.html',
  '/spec/mutants/index.html',
  '/source.html#path=spec/acceptor.ts',
];

/** The page of the API is so long that axe needs minutes for it. */
const LARGE_PAGES = budget({ ci: [], night: ['/api/synod.html'] });

export function testPages(open: OpenSite): void {
  const asked = new Set<string>();

  test.each(['specification', 'log-specification', 'full-log'])(
    'little code of %s wraps at 1280 pixels',
    async (name) => {
      const { page, context } = await open.page({ viewport: { width: 1280, height: 900 } });
      await visit(page, `${open.url}/reading/${name}.html`);
      const heights = await page
        .locator('.language-ts .line')
        .evaluateAll((lines) => lines.map((line) => line.clientHeight));
      await context.close();
      const lineHeight = Math.min(...heights.filter(Boolean));
      expect(heights.filter(Boolean).length).toBeGreaterThan(80);
      expect(heights.filter((height) => height > 1.5 * lineHeight).length).toBeLessThan(heights.length / 10);
    },
  );

  test.each([
    ['specification', 1280],
    ['log-specification', 1440],
    ['full-log', 1920],
  ])('%s has an outline at %i pixels', async (name, width) => {
    const { page, context } = await open.page({ viewport: { width, height: 900 } });
    await visit(page, `${open.url}/reading/${name}.html`);
    await page.getByRole('button', { name: 'On this page' }).click();
    const link = page.locator('.VPLocalNav .outline-link').last();
    const target = await link.getAttribute('href');
    await link.click();
    await expect.poll(() => new URL(page.url()).hash).toBe(target);
    await context.close();
  });

  // In CI every fourth page, and of their boxes every third.
  describe.each([...everyNth([...PAGES, ...OTHERS], 4), ...LARGE_PAGES])('%s', (path) => {
    let watched: Watched;
    beforeAll(async () => {
      watched = await open.page({ colorScheme: 'light', viewport: { width: 1280, height: 900 } });
      await visit(watched.page, `${open.url}${path}`, { waitUntil: 'networkidle' });
    });
    afterAll(async () => await watched?.context.close());

    for (const [name, experiment] of Object.entries<Experiment>(experiments)) {
      if (firstPageWith(name) !== path) continue;
      for (const way of ['whole', 'broken'] as const) {
        const question = experiment[way];
        // Several boxes ask the same while every rule is in place: once is enough.
        if (!question || asked.has(formatCheckCommand(question))) continue;
        asked.add(formatCheckCommand(question));
        if ((asked.size - 1) % budget({ ci: 3, night: 1 }) !== 0) continue;
        test(`${name}, ${way}: the box shows what the command line says`, async () => {
          const report = await onTheCommandLine(question);
          const box = await unfoldBox(watched.page, name);
          if (experiment.whole && experiment.broken) {
            const toggle = box.locator('.toggle button');
            await (way === 'whole' ? toggle.first() : toggle.last()).click();
          }
          expect(await box.locator('.command').innerText()).toBe(formatCheckCommand(question));
          await box.locator('button.primary').click();
          await box.locator('[data-state="done"]').waitFor({ timeout: 120_000 });
          const expected = { ...expectedOf(report), ...(await findRunToGoal(question, report)) };
          // A board tells the steps in its own words, which commentary.slow.test.ts tests, and shows no correct run.
          const onBoard = { steps: expectedOf(report).steps.map(() => expect.any(String)), facts: [] };
          expect(await shownIn(box)).toEqual({ ...expected, ...(isOnBoard(name) && onBoard) });
        });
      }
    }

    test('axe finds nothing, light or dark', async () => {
      expect(await findings(watched.page.locator('html'))).toEqual([]);
      await watched.page.emulateMedia({ colorScheme: 'dark' });
      await watched.page.locator('html.dark').waitFor();
      expect(await findings(watched.page.locator('html'))).toEqual([]);
    });

    test.each([768, 360])('it fits a width of %d', async (width) => {
      await watched.page.setViewportSize({ width, height: 800 });
      const needed = await watched.page.evaluate('document.documentElement.scrollWidth');
      expect(needed).toBeLessThanOrEqual(width);
    });

    test('it logs no errors, and requests nothing from other servers', () => {
      expect(watched.complaints).toEqual([]);
    });
  });
}

/** Without a counterexample, a box draws a shortest run to the first coverage goal that is reached. */
async function findRunToGoal(question: CheckSpec, { counterexample, reached }: Report) {
  const goal = reached.find((each) => each.reached);
  if (counterexample || !goal) return {};
  const { system } = systemOf(question);
  const properties = (system.coverageGoals ?? [])
    .filter(({ name }) => name === goal.name)
    .map(goalAsProperty);
  const { steps, facts } = expectedOf(await check({ ...system, properties, coverageGoals: [] }));
  expect(steps).toHaveLength(goal.length as number);
  return { steps, facts };
}

/** What a box shows of a check. */
async function shownIn(box: Locator) {
  const count = async (what: string) => await box.locator(`.counts .${what}`).innerText();
  return {
    verdict: await box.locator('.report .verdict').getAttribute('class'),
    states: await count('states'),
    transitions: await count('transitions'),
    depth: await count('depth'),
    questions: await count('questions'),
    steps: await box.locator('.run-log li .text').allTextContents(),
    facts: await box.locator('.facts').allTextContents(),
    same: await box.locator('.same').count(),
  };
}

/** What it should show of a report: the same, and that it is the same as when the site was built. */
function expectedOf({ verdict, distinctStates, transitions, diameter, questions, counterexample }: Report) {
  const digits = (value: number) => value.toLocaleString('en-US');
  return {
    verdict: `verdict ${verdict}`,
    states: digits(distinctStates),
    transitions: digits(transitions),
    depth: String(diameter),
    questions: digits(questions),
    steps: counterexample?.steps.map(({ text }) => text) ?? [],
    facts: counterexample ? [counterexample.facts] : [],
    same: 1,
  };
}

/** What axe finds in a part of a page: the rule, and the first element that breaks it. */
export async function findings(part: Locator): Promise<string[]> {
  const axe = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
  await part.page().addScriptTag({ path: axe });
  const { violations } = await part.evaluate((element) =>
    // Without `resultTypes`, axe spends most of its time on describing the elements that pass.
    (globalThis as unknown as { axe: Axe }).axe.run(element, { resultTypes: ['violations'] }),
  );
  return violations.map(
    ({ id, nodes }) => `${id}: ${nodes[0]?.html} (and ${nodes.length - 1} more): ${nodes[0]?.failureSummary}`,
  );
}

interface Axe {
  run(element: unknown, options: object): Promise<AxeResults>;
}

interface AxeResults {
  readonly violations: readonly {
    readonly id: string;
    readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
  }[];
}
