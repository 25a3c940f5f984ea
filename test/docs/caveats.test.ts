/** A verdict on a page rests on the same assumptions as on the command line, and says so in the same words. */
import { expect, test } from 'vitest';
import { answer } from '../../docs/.vitepress/site/answer.ts';
import { collectCaveats } from '../../docs/.vitepress/site/caveats.ts';
import { systemOf } from '../../docs/.vitepress/site/question.ts';
import { formatReportLines } from '../../src/report/print.ts';

test('a liveness verdict lists its assumptions, and its run is not called the shortest', async () => {
  const question = { system: 'raft', mutant: 'refusal-ignored' };
  const { report, caveats } = await answer(question);
  const lines = caveats.assumptions.flatMap(({ heading, assumptions }) => [heading, ...assumptions]);
  expect(lines.length).toBeGreaterThan(1);
  const printed = formatReportLines(report, systemOf(question).system).join('\n');
  for (const line of lines) expect(printed).toContain(line);
  expect(caveats.minimality).toBe('');
});

test('a verdict of holds lists its scope, its reductions, its states without a successor and its warnings', async () => {
  const question = { system: 'paxos' };
  const { system } = systemOf(question);
  const { report } = await answer(question, { reduce: true });
  const withWarning = {
    ...report,
    namedWarnings: [{ name: 'custom', text: 'a property is trivially true' }],
  };
  const { scope, search, warnings } = collectCaveats(withWarning, system);
  expect(scope).toEqual(report.covers);
  expect(search).toContainEqual(expect.stringMatching(/^reductions: dead messages/));
  expect(warnings).toEqual(['warning: a property is trivially true [custom]']);
  const printed = formatReportLines(withWarning, system, true).join('\n');
  for (const line of [...scope, ...search, ...warnings]) expect(printed).toContain(line);
  expect((await answer(question)).caveats.search).toEqual([expect.stringContaining('without a successor')]);
});
