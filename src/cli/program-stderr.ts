/** Passes on the warnings about external programs, and what they write to standard error, while they work. */
import type { Warning } from '../../model-check/index.ts';
import type { StderrListener } from '../conformance/index.ts';
import { createProgressLine } from '../report/progress.ts';
import { formatStderrLines, printToStderr } from '../report/terminal.ts';
import type { RunOptions } from './run-options.ts';

function printAboveProgress(lines: readonly string[]): void {
  createProgressLine(/* quiet */ false).end();
  printToStderr(lines);
}

/** Returns a listener that prints the first warning of each name. The report has all warnings again. */
export function createWarningListener({
  quiet,
  json,
  acceptWarning,
}: RunOptions): (warning: Warning) => void {
  const printed = new Set<string>(acceptWarning);
  return ({ name, text }) => {
    if (!quiet && !json && !printed.has(name)) printAboveProgress([`warning: ${text} [${name}]`]);
    printed.add(name);
  };
}

/**
 * Returns a listener that prints everything with `--show-stderr`. Without that option, the listener says once that
 * there is something to see, because a program is called thousands of times.
 */
export function createStderrListener({ showStderr, quiet, json }: RunOptions): StderrListener {
  let needsNote = !quiet && !json;
  return (text, hasFailed) => {
    if (showStderr) printAboveProgress(formatStderrLines(text.replace(/\r?\n$/, '').split(/\r?\n/)));
    // The description of a failure already quotes standard error.
    else if (needsNote && !hasFailed) {
      needsNote = false;
      printAboveProgress(['note: your program writes to standard error, which --show-stderr prints']);
    }
  };
}
