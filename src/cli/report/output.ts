import type { Counterexample, Report } from '../../../model-check/index.ts';
import { jsonText } from '../../escape.ts';
import { recordedInitial } from '../../runs/follow.ts';
import { itfOf } from '../../runs/itf.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { countOf, digits } from '../../words.ts';
import { append, writeIfAny, writeWhole } from '../files.ts';
import type { RunOptions } from '../run-options.ts';
import { mermaid } from './diagram.ts';
import { casesOf, junitFile, titleOf } from './junit.ts';
import { markdown, roomIn } from './markdown.ts';
import { printReport } from './print.ts';
import type { AnyReport } from './rows.ts';
import { print, printJson } from './terminal.ts';

/** Exit statuses by verdict. */
export const STATUS: Readonly<Record<Report['verdict'], number>> = { holds: 0, violated: 1, incomplete: 3 };

/** Prints the report of a check or of random walks, and writes the requested files. Returns the exit status. */
export function outputReport(report: AnyReport, system: AnySystem, run: RunOptions): number {
  const { json, verbose, diagram, itf, vector, junit, markdown: summary } = run;
  const { counterexample } = report;
  const lines = () => printReport(report, system);
  if (verbose && !json && !('walked' in report)) print(pathLines(report));
  if (json) printJson(report);
  else print(lines());
  if (diagram !== undefined)
    writeIfAny(diagram, counterexample && mermaid(counterexample, system), 'counterexample to draw');
  if (itf !== undefined)
    writeIfAny(itf, counterexample && itfText(counterexample, system), 'counterexample to write');
  if (vector !== undefined) writeVectors(vector, report);
  if (junit !== undefined)
    writeWhole(junit, junitFile(titleOf(report), report.seconds, casesOf(report, system)));
  if (summary !== undefined) append(summary, markdown(report, system, lines(), roomIn(summary)));
  return STATUS[report.verdict];
}

function pathLines({ paths = [] }: Report): string[] {
  return paths.map(({ path, threads, states, reason }) => {
    const by = path === 'kernel' ? `the kernel, ${countOf(threads, 'thread')}` : `TypeScript: ${reason}`;
    return `${digits(states).padStart(13)} states expanded in ${by}`;
  });
}

function itfText({ steps, property, initial }: Counterexample, system: AnySystem): string {
  const itf = itfOf(system, steps, `violates ${property}`, recordedInitial(system, initial));
  return `${jsonText(itf)}\n`;
}

function writeVectors(path: string, report: AnyReport): void {
  const guilty = 'guiltyAnswers' in report ? report.guiltyAnswers : undefined;
  const text = guilty?.answers.map(({ vector }) => `${jsonText(vector)}\n`).join('');
  writeIfAny(path, text, 'answer to blame for a counterexample');
}
