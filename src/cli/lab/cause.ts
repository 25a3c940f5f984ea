/** Finds out from the output of the adapter's process why that process has ended. */
import { splitQuotedStderr } from '../../conformance/index.ts';

/** Matches the line that `reportViolation` in src/lab-adapter/process.go prints. */
export const VIOLATION_LINE = /\bsynod-violation: (.*)/;
/** Matches the line with which Go's runtime ends a process, without the note that the package testing adds. */
const PANIC_LINE = /\b(?:panic|fatal error): (.*?)(?: \[recovered.*)?$/m;
/** Matches the place of a stack frame that is neither in Go's runtime nor in the adapter. */
const OWN_FRAME = /^\t(?!.*\/(?:runtime|synod)\/).*\/([^/\s]+\.go:\d+)/m;

/**
 * Returns the cause of a violation of `well-behaved` as a plain sentence. The checker's `facts` quote the call
 * and then the end of standard error, but the steps of a counterexample already show the call.
 *
 * @param server the server that has taken the last step
 */
export function describeCause(facts: string, server: string | undefined): string {
  const violation = VIOLATION_LINE.exec(facts)?.[1];
  if (violation !== undefined) return violation;
  const name = server ?? 'a server';
  const panic = PANIC_LINE.exec(facts)?.[1];
  const place = OWN_FRAME.exec(facts)?.[1];
  if (panic !== undefined) return `${name} panics${place ? ` at ${place}` : ''}: ${panic}`;
  // This is how log.Fatal ends a process.
  const lastWords = splitQuotedStderr(facts).stderrLines.at(-1);
  return lastWords === undefined ? facts : `${name} stops responding, after it has printed: ${lastWords}`;
}
