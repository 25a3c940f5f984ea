/** Gives a kind of program the threads, signals, progress line and lock file of the command, and prints its report. */
import { checkPrograms } from '../../conformance/frame.ts';
import type { ProgramKind, Status } from '../../conformance/index.ts';
import type { BuiltSystem } from '../../systems/registry.ts';
import { openLockFile } from '../lock.ts';
import { outputReport } from '../output.ts';
import {
  type CheckRequest,
  getExternalCallLimits,
  getWarningPolicy,
  resolvePropertyNames,
} from '../request.ts';
import { withSearchOptions, withWalkOptions } from '../resources.ts';

/**
 * Returns the exit status.
 *
 * @param built the built-in system with the user's bounds, which only a kind that chooses the bounds of its walks leaves out
 */
export function runPrograms(kind: ProgramKind, given: CheckRequest, built: BuiltSystem): Promise<number>;
export function runPrograms(
  kind: Exclude<ProgramKind, { method: 'search' }>,
  given: CheckRequest,
): Promise<number>;
export async function runPrograms(
  kind: ProgramKind,
  given: CheckRequest,
  built?: BuiltSystem,
): Promise<number> {
  const request = resolvePropertyNames(given, kind);
  const { run, place } = request;
  const createRequest = <Options>(options: Options, status: Status) => ({
    options,
    callOptions: getExternalCallLimits(run, status),
    skipLemmas: { names: run.skipLemma, place: place(['skipLemma']) },
    acceptSampled: run.acceptSampled,
    lock: run.lock === undefined ? undefined : openLockFile(run.lock),
    ...getWarningPolicy(run),
  });

  if (kind.method === 'search') {
    const since = performance.now();
    const { report, system, overview } = await withSearchOptions(built!, request, (options, status) =>
      checkPrograms(kind, createRequest({ ...options, since }, status)),
    );
    return outputReport(report, system, run, { overview });
  }
  const { report, system } = await withWalkOptions(built?.configuration ?? {}, request, (options, status) =>
    checkPrograms(kind, createRequest(options, status)),
  );
  return outputReport(
    report,
    { ...system, ...(kind.method === 'sample' && { foldsRepeats: !run.verbose }) },
    run,
  );
}
