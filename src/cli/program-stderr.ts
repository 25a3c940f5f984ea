/** Passes on what external programs write to standard error while they work. */
import type { StderrListener } from '../conformance/programs/child.ts';
import { createProgressLine } from '../report/progress.ts';
import { formatStderrLines, printToStderr } from '../report/terminal.ts';
import type { RunOptions } from './run-options.ts';

/**
 * Returns a listener that prints everything with `--show-stderr`. Without that option, the listener says once that
 * there is something to see, because a program is called thousands of times.
 */
export function createStderrListener({ showStderr, quiet, json }: RunOptions): StderrListener {
  let needsNote = !quiet && !json;
  const printAboveProgress = (lines: readonly string[]) => {
    createProgressLine(/* quiet */ false).end();
    printToStderr(lines);
  };
  return (text, hasFailed) => {
    if (showStderr) printAboveProgress(formatStderrLines(text.replace(/\r?\n$/, '').split(/\r?\n/)));
    // The description of a failure already quotes standard error.
    else if (needsNote && !hasFailed) {
      needsNote = false;
      printAboveProgress(['note: your program writes to standard error, which --show-stderr prints']);
    }
  };
}
