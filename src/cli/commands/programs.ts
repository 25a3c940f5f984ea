/** Gives a kind of program the threads, signals and progress line of the command, and prints its report. */
import { checkPrograms } from '../../conformance/frame.ts';
import type { ProgramKind, Status } from '../../conformance/index.ts';
import type { BuiltSystem } from '../../systems/registry.ts';
import { outputReport } from '../output.ts';
import {
  type CheckRequest,
  getExternalCallLimits,
  getWarningPolicy,
  resolvePropertyNames,
} from '../request.ts';
import { withSearchOptions, withWalkOptions } from '../resources.ts';

/** Returns what a search and walks both pass to `checkPrograms`, next to their options. */
const toProgramSettings = ({ run, place }: CheckRequest, status: Status) => ({
  callOptions: getExternalCallLimits(run, status),
  skipLemmas: { names: run.skipLemma, place: place(['skipLemma']) },
  acceptSampled: run.acceptSampled,
  ...getWarningPolicy(run),
});

/**
 * Returns the exit status.
 *
 * @param built the built-in system with the user's bounds
 */
export async function searchPrograms(
  kind: Extract<ProgramKind, { method: 'search' }>,
  given: CheckRequest,
  built: BuiltSystem,
): Promise<number> {
  const request = resolvePropertyNames(given, kind);
  const since = performance.now();
  const { report, system, overview } = await withSearchOptions(built, request, (options, status) =>
    checkPrograms(kind, { options: { ...options, since }, ...toProgramSettings(request, status) }),
  );
  return outputReport(report, system, request.run, { overview });
}

/**
 * Returns the exit status.
 *
 * @param configuration the user's bounds, unless the kind chooses the bounds of its walks
 */
export async function walkPrograms(
  kind: Exclude<ProgramKind, { method: 'search' }>,
  given: CheckRequest,
  configuration: BuiltSystem['configuration'] = {},
): Promise<number> {
  const request = resolvePropertyNames(given, kind);
  const { run } = request;
  const { report, system } = await withWalkOptions(configuration, request, (options, status) =>
    checkPrograms(kind, { options, ...toProgramSettings(request, status) }),
  );
  return outputReport(
    report,
    { ...system, ...(kind.method === 'sample' && { foldsRepeats: !run.verbose }) },
    run,
  );
}
