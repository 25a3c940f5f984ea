import { statSync } from 'node:fs';
import { truncateText } from '../support/brief.ts';
import { escapeMarkdown } from '../support/escape.ts';
import type { AnySystem } from '../systems/registry.ts';
import { renderMermaidDiagram } from './diagram.ts';
import { formatReportTitle, listReportNotes } from './junit.ts';
import { withoutZeroCrashes } from './print.ts';
import { type AnyReport, buildPropertyRows, formatStepCount } from './rows.ts';
import { renderWithoutColors } from './terminal.ts';

const STATUS_SYMBOLS = { holds: '✅', violated: '❌', incomplete: '❔', skipped: '–' } as const;

/** GitHub Actions discards the summary of a workflow step if it is larger than this. */
const MAX_SUMMARY_BYTES = 2 ** 20;
/** Longer titles, names and statements are truncated. */
const MAX_TEXT_CHARS = 500;

/**
 * Returns how many bytes one summary may append to a file. A summary gets half of the remaining space,
 * because later checks may append to the same file. Only GitHub's own summary file has a size limit as a
 * whole, so the existing content of any other file is not subtracted.
 */
export function getSummaryBudgetBytes(path: string): number {
  const isGitHubSummary = path === process.env['GITHUB_STEP_SUMMARY'];
  const size = isGitHubSummary ? (statSync(path, { throwIfNoEntry: false })?.size ?? 0) : 0;
  return Math.max(0, MAX_SUMMARY_BYTES - size) / 2;
}

/** action.yml reads this marker, because the exit status 0 also follows a sample, or `--help`. */
const renderMarker = (verdict: string): string => `<!-- synod:verdict=${verdict} -->`;

/** Renders a title and lines of text, such as the verdicts of a design's variants, within `maxBytes`. */
export function renderTextSummary(
  verdict: AnyReport['verdict'],
  title: string,
  lines: readonly string[],
  maxBytes: number,
): string {
  const heading = `### ${STATUS_SYMBOLS[verdict]} ${escapeMarkdown(truncateText(title, MAX_TEXT_CHARS))}`;
  const render = (text: string) =>
    `${[heading, renderMarker(verdict), '', ...renderCodeBlock('text', text)].join('\n')}\n`;
  const text = lines.map(renderWithoutColors).join('\n');
  const markupBytes = Buffer.byteLength(render(text)) - Buffer.byteLength(text);
  return markupBytes < maxBytes ? render(truncateLines(text, maxBytes - markupBytes)) : '';
}

/**
 * Renders a report as Markdown for the job summary of GitHub Actions. The sections are the verdict, the
 * properties, a diagram of the counterexample, and the text report. A section that would exceed `maxBytes` is
 * left out, except for the text report, which is truncated.
 *
 * @param reportLines the text report, as it is printed to the terminal
 */
export function renderMarkdownSummary(
  report: AnyReport,
  system: AnySystem,
  reportLines: readonly string[],
  maxBytes: number,
): string {
  const { verdict, counterexample } = report;
  const toSafeText = (text: string) => escapeMarkdown(truncateText(text, MAX_TEXT_CHARS));
  let summary = '';
  const appendIfFits = (...lines: string[]) => {
    const text = `${lines.join('\n')}\n`;
    if (Buffer.byteLength(summary + text) <= maxBytes) summary += text;
  };

  const outcome =
    'accepted' in report
      ? `${STATUS_SYMBOLS.holds} sample accepted`
      : `${STATUS_SYMBOLS[verdict]} ${verdict}`;
  appendIfFits(
    `### ${outcome}: ${toSafeText(formatReportTitle(withoutZeroCrashes(report)))}`,
    renderMarker('accepted' in report ? 'sampled' : verdict),
    '',
  );
  appendIfFits(
    '| | property | |',
    '| --- | --- | --- |',
    ...buildPropertyRows(report).map(
      (row) => `| ${STATUS_SYMBOLS[row.status]} | ${toSafeText(row.name)} | ${toSafeText(row.statement)} |`,
    ),
    '',
  );
  const notes = listReportNotes(report);
  if (notes.length > 0) appendIfFits(...renderCodeBlock('text', notes.map(renderWithoutColors).join('\n')));
  if (counterexample)
    appendIfFits(
      `${counterexample.recovery?.doubt ? 'Stalled' : 'Violated'} in ${formatStepCount(counterexample.length)}: ${toSafeText(counterexample.property)}`,
      '',
      ...renderCodeBlock('mermaid', renderMermaidDiagram(counterexample, system).replace(/\n$/, '')),
    );

  const renderDetails = (text: string) => [
    '<details><summary>The whole report</summary>',
    '',
    ...renderCodeBlock('text', text),
    '</details>',
    '',
  ];
  const text = reportLines.map(renderWithoutColors).join('\n');
  // The size of the markup around the text report, including the final line break.
  const markupBytes = renderDetails(text).join('\n').length - text.length + 1;
  appendIfFits(...renderDetails(truncateLines(text, maxBytes - Buffer.byteLength(summary) - markupBytes)));
  return summary;
}

/** Keeps as many leading lines as fit into `maxBytes`, and appends a notice if any lines were dropped. */
function truncateLines(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const lines = text.split('\n');
  const formatNotice = (omittedCount: number) =>
    `... ${omittedCount} more lines omitted to fit GitHub's size limit`;
  let remainingBytes = maxBytes - formatNotice(lines.length).length;
  const keptCount = lines.findIndex((line) => {
    remainingBytes -= Buffer.byteLength(line) + 1;
    return remainingBytes < 0;
  });
  return [...lines.slice(0, keptCount), formatNotice(lines.length - keptCount)].join('\n');
}

/** Renders a fenced code block whose fence is longer than any run of backticks in it. */
function renderCodeBlock(language: string, text: string): string[] {
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return [`${fence}${language}`, text, fence, ''];
}
