/**
 * The frame of every check of external programs: Paxos roles, whole servers, and the programs in a design. A safeguard
 * that concerns programs belongs here, so that no kind of check goes without it.
 */
import { addWarnings, type Warning } from '../../../model-check/internal.ts';
import { type CheckLimits, createCheckLimits, type ExternalCheckOptions } from './limits.ts';
import { checkWithoutBlamingProbes } from './recheck.ts';
import type { ConformanceResult, ConformanceResultDraft } from './result.ts';
import type { ExternalRole } from './role.ts';
import { describeScopePart } from './scope.ts';
import { finishConformanceReport } from './stop-reason.ts';

/** @param check starts new programs, checks them, and stops them; it may be called twice */
export function runProgramCheck(
  options: ExternalCheckOptions,
  check: (options: ExternalCheckOptions, limits: CheckLimits) => Promise<ConformanceResultDraft>,
): Promise<ConformanceResult> {
  // All parts of the check share one time limit.
  const timed = { ...options, since: options.since ?? performance.now() };
  const limits = createCheckLimits(timed);
  return checkWithoutBlamingProbes(timed, async (chosen) => conclude(await check(chosen, limits), limits));
}

function conclude(draft: ConformanceResultDraft, limits: CheckLimits): ConformanceResult {
  const { system, roles, scope = [], warnings = [] } = draft;
  const seconds = limits.elapsedSeconds();
  const report = finishConformanceReport({
    ...draft.report,
    covers: [...draft.report.covers, ...scope.map(describeScopePart)],
    seconds,
    statesPerSecond: Math.round(draft.report.distinctStates / Math.max(seconds, 0.001)),
  });
  return {
    report:
      report.verdict === 'violated'
        ? report
        : addWarnings(report, [...listUncheckedCrashes(draft), ...warnings]),
    system,
    roles,
    furtherLines: scope.flatMap((part) =>
      part.kind === 'configuration'
        ? { text: describeScopePart(part), isRestricted: part.isRestricted ?? false }
        : [],
    ),
  };
}

/** Warns of programs that were never crashed, although one of the checked systems allows crashes. */
function listUncheckedCrashes({ system, otherSystems = [], roles }: ConformanceResultDraft): Warning[] {
  if (![system, ...otherSystems].some(({ crashes }) => crashes?.budget)) return [];
  return warnOfMissingRestart(roles.flat());
}

export function warnOfMissingRestart(roles: readonly ExternalRole[]): Warning[] {
  return roles
    .filter(({ hello }) => !hello.restart)
    .map(({ options: { command } }) => ({
      name: 'no-restart',
      text: `${command} does not answer hello with "restart":true, so what it writes to disk is not checked`,
    }));
}
