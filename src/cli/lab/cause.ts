/** Finds out from the output of the adapter's process why that process has ended. */

/** Matches the line that `reportViolation` in examples/go/lab/process.go prints. */
export const VIOLATION_LINE = /\bsynod-violation: (.*)/;
/** Matches the line with which Go's runtime ends a process, without the note that the package testing adds. */
const PANIC_LINE = /\b(?:panic|fatal error): (.*?)(?: \[recovered.*)?$/m;

/**
 * Returns the cause of a violation of `well-behaved` as a plain sentence. The checker's `facts` quote the call
 * and then the end of standard error, but the steps of a counterexample already show the call.
 *
 * @param server the server that has taken the last step
 */
export function describeCause(facts: string, server: string | undefined): string {
  const violation = VIOLATION_LINE.exec(facts)?.[1];
  const panic = PANIC_LINE.exec(facts)?.[1];
  return violation ?? (panic === undefined ? facts : `${server ?? 'a server'} panics: ${panic}`);
}
