import { closeSync, fstatSync, openSync, readSync, truncateSync, writeFileSync } from 'node:fs';
import { InputError } from '../../../../src/support/input-error.ts';
import { TRACE_FORMAT, type TraceHeader, type TraceLine } from '../../../../src/systems/trace-format.ts';
import type { Logs } from '../../node/runtime/logs.ts';

/**
 * Opens a trace file for appending. Lines are written synchronously, so that each line is in the file before
 * the effects of its step leave the node. After a failed write the trace ends, and the node continues.
 */
export function openTraceFile(path: string, header: TraceHeader, warn: Logs['warn']) {
  try {
    // Windows cannot truncate a file that is open for appending, so the file is truncated by its path.
    const file = openSync(path, 'a+', 0o600);
    if (!startsLikeTrace(file)) {
      closeSync(file);
      throw new InputError(
        `${path} is not a trace: --trace needs a new file, or the trace of an earlier start`,
      );
    }
    const completeBytes = measureCompleteLines(file);
    if (completeBytes < fstatSync(file).size) truncateSync(path, completeBytes);

    const appendLine = (line: object) => writeFileSync(file, `${JSON.stringify(line)}\n`);
    if (fstatSync(file).size === 0) appendLine(header);
    let isComplete = true;
    return {
      write: (line: TraceLine) => {
        if (!isComplete) return;
        try {
          appendLine({ ...line, time: Date.now() });
        } catch (error) {
          isComplete = false;
          warn('the trace ends here, and cannot be checked', { path, error: (error as Error).message });
        }
      },
      close: () => closeSync(file),
    };
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`cannot write the trace to ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** Returns whether a file is empty or starts like a trace. A killed process may have left half a header. */
function startsLikeTrace(file: number): boolean {
  const expected = `{"format":"${TRACE_FORMAT}"`;
  const start = Buffer.alloc(Math.min(expected.length, fstatSync(file).size));
  if (start.length > 0) readSync(file, start, 0, start.length, 0);
  return expected.startsWith(start.toString('latin1'));
}

/**
 * Returns the size of a file without an incomplete last line that a killed process has left. That line is not
 * needed, because the effects of its step never left the node.
 */
function measureCompleteLines(file: number): number {
  const chunk = Buffer.alloc(2 ** 16);
  // Search backwards for the last newline, one chunk at a time.
  let keptBytes = 0;
  for (let end = fstatSync(file).size; end > 0 && keptBytes === 0; end -= chunk.length) {
    const start = Math.max(0, end - chunk.length);
    const newline = chunk.subarray(0, readSync(file, chunk, 0, end - start, start)).lastIndexOf('\n');
    if (newline >= 0) keptBytes = start + newline + 1;
  }
  return keptBytes;
}
