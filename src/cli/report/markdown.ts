import { statSync } from 'node:fs';
import { cut } from '../../brief.ts';
import { escapeMarkdown } from '../../escape.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { mermaid } from './diagram.ts';
import { titleOf } from './junit.ts';
import { type AnyReport, propertyRows, steps } from './rows.ts';
import { plain } from './terminal.ts';

const MARKS = { holds: '✅', violated: '❌', incomplete: '❔', skipped: '–' } as const;

/** GitHub drops the summary of a step beyond this many bytes. A check takes half of what is left, since others may follow. */
const LARGEST = 2 ** 20;
/** Characters of a name or a statement that are shown. */
const LONGEST = 500;

/** The bytes that a summary may add to a file. */
export function roomIn(path: string): number {
  const isGitHubs = path === process.env['GITHUB_STEP_SUMMARY'];
  const size = isGitHubs ? (statSync(path, { throwIfNoEntry: false })?.size ?? 0) : 0;
  return Math.max(0, LARGEST - size) / 2;
}

/**
 * A check in Markdown, as GitHub shows it in the summary of a job: the verdict, the properties, the counterexample as
 * a diagram, and the lines that are printed, as far as there is room.
 */
export function markdown(
  report: AnyReport,
  system: AnySystem,
  printed: readonly string[],
  room: number,
): string {
  const { verdict, counterexample } = report;
  const escaped = (text: string) => escapeMarkdown(cut(text, LONGEST));
  let summary = '';
  const add = (...lines: string[]) => {
    const text = `${lines.join('\n')}\n`;
    if (Buffer.byteLength(summary + text) <= room) summary += text;
  };
  add(`### ${MARKS[verdict]} ${verdict}: ${escaped(titleOf(report))}`, '');
  add(
    '| | property | |',
    '| --- | --- | --- |',
    ...propertyRows(report).map(
      (row) => `| ${MARKS[row.status]} | ${escaped(row.name)} | ${escaped(row.statement)} |`,
    ),
    '',
  );
  if (counterexample)
    add(
      `Violated in ${steps(counterexample.length)}: ${escaped(counterexample.property)}`,
      '',
      ...fenced('mermaid', mermaid(counterexample, system).replace(/\n$/, '')),
    );
  const details = (text: string) => [
    '<details><summary>The whole report</summary>',
    '',
    ...fenced('text', text),
    '</details>',
    '',
  ];
  const text = printed.map(plain).join('\n');
  const frame = details(text).join('\n').length - text.length + 1;
  add(...details(firstLines(text, room - Buffer.byteLength(summary) - frame)));
  return summary;
}

/** As many lines as fit into some bytes. */
function firstLines(text: string, room: number): string {
  if (Buffer.byteLength(text) <= room) return text;
  const lines = text.split('\n');
  const note = (left: number) => `... ${left} more lines: a summary on GitHub has no room for them`;
  let left = room - note(lines.length).length;
  const end = lines.findIndex((line) => {
    left -= Buffer.byteLength(line) + 1;
    return left < 0;
  });
  return [...lines.slice(0, end), note(lines.length - end)].join('\n');
}

/** A fenced code block whose fence is longer than any run of backticks in it. */
function fenced(language: string, text: string): string[] {
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return [`${fence}${language}`, text, fence, ''];
}
