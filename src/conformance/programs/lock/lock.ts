/**
 * The contents of a lock file (docs/in-your-ci.md). A `Lock` (unrelated to the locks of the store) records a
 * check whose verdict is `holds`, with every response that the programs gave. The search depends on a program
 * only through those responses, so the verdict can be reused as long as they are unchanged. src/cli/lock.ts
 * reads and writes the file.
 */
import { canonical, type Report } from '../../../../model-check/internal.ts';
import { uniqueBy } from '../../../support/collections.ts';
import type { CheckResult, ConformanceResult, SearchPart } from '../plan/stage.ts';
import type { ExternalRole } from '../role.ts';
import { describeActorChanges, type ResponseFormatter } from './changes.ts';
import { buildResponseTables, type ResponseTable, restoreLocalStates } from './table.ts';

/** A recorded check. This object is stored as JSON, and is valid only for the build that wrote it. */
export interface Lock {
  /** The version and the code digest of the Synod that wrote the lock. */
  readonly checker: string;
  /** The inputs of the check: its bounds and its selected properties. */
  readonly question: unknown;
  readonly report: Report;
  readonly scope: ConformanceResult['scope'];
  /**
   * `report.covers` has lines of text that say what the verdict covers. This is the number of its leading
   * lines, which describe the system and its programs. These lines are generated anew when the report is
   * reused, because they contain the programs' commands.
   */
  readonly systemLines: number;
  /**
   * The recorded responses, indexed by scenario. Each scenario has one table for each actor that a program
   * plays.
   */
  readonly tables: readonly (readonly ResponseTable[])[];
}

/** A part of a plan whose verdict can be kept in a lock file. */
export interface LockablePart extends SearchPart {
  /** The bounds and the selected properties. A lock applies only if it was written for equal inputs. */
  readonly checkInputs: Lock['question'];
  readonly formatter: ResponseFormatter;
  /** Repeats the calls in a lock. Returns undefined if a response has changed. */
  confirm(lock: Lock): Promise<Confirmation | undefined>;
}

/** The system with the current programs, and their figures. */
export interface Confirmation extends Pick<ConformanceResult, 'system'> {
  readonly foreign: NonNullable<Report['foreign']>;
}

/** Returns the result that a lock has stored, with the commands and figures of the current programs. */
export function restoreResult(
  { report, scope, systemLines }: Lock,
  { system, foreign }: Confirmation,
): CheckResult {
  const covers = [...system.covers, ...report.covers.slice(systemLines)];
  return {
    report: { ...report, covers, foreign, lock: { unchanged: true, changed: [] } },
    scope,
    system,
  };
}

/** Creates the lock for a check, or returns undefined if the check is violated or incomplete. */
export function createLock(
  checker: string,
  checkInputs: unknown,
  { report, scope, system, roles }: ConformanceResult,
): Lock | undefined {
  if (report.verdict !== 'holds' || report.stopped !== null) return undefined;
  // A report's `lock` field says how that check used a lock file, so it is not stored.
  const { lock: _lock, ...storedReport } = report;
  const tables = roles.map((scenarioRoles) => scenarioRoles.flatMap(buildResponseTables));
  return {
    checker,
    question: checkInputs,
    report: storedReport,
    scope,
    systemLines: system.covers.length,
    tables,
  };
}

/** Returns the reason why a lock does not apply to the current check, or undefined if it applies. */
export function staleReason(lock: Lock, checker: string, checkInputs: unknown): string | undefined {
  if (lock.checker !== checker) return 'it was written by another version of Synod';
  const wasReduced = Object(lock.question).reduce;
  if (wasReduced !== Object(checkInputs).reduce)
    return `it was written by a check ${wasReduced ? 'with' : 'without'} reductions`;
  if (canonical(lock.question) !== canonical(checkInputs))
    return 'it was written for other bounds or properties';
  return undefined;
}

/**
 * Describes the responses that have changed since a lock was written. A change that occurs in several actors
 * or scenarios is listed once, for the first actor.
 *
 * @param rolesByScenario the programs of the current check, with their recorded responses
 */
export function describeChangedResponses(
  { tables }: Lock,
  rolesByScenario: readonly (readonly ExternalRole[])[],
  formatter: ResponseFormatter,
): { readonly actor: string; readonly text: string }[] {
  const allChanges = rolesByScenario.flatMap((scenarioRoles, scenarioIndex) =>
    scenarioRoles.flatMap((role) =>
      role.actors.flatMap((actor) => {
        const table = tables[scenarioIndex]?.find((candidate) => candidate.actor === actor);
        // The first restored local state is the initial one, from which all others can be reached.
        const [lockedInitial] = table ? restoreLocalStates(table) : [];
        const texts = lockedInitial
          ? describeActorChanges(lockedInitial, role.getInitialState(actor), formatter)
          : [];
        return texts.map((text) => ({ actor, text }));
      }),
    ),
  );
  return uniqueBy(allChanges, ({ text }) => text);
}
