import type { Report } from '../../../../model-check/index.ts';
import { createCheckLimits, type ExternalCheckOptions } from '../limits.ts';
import { repeatBackwards } from '../repetition.ts';
import type { ExternalRole } from '../role.ts';
import { buildProgramReport } from '../verdict.ts';
import { loadTransitionsToRepeat, type ResponseTable } from './table.ts';

/**
 * Checks that running programs still give the responses that a lock file has stored for one scenario. `roles`
 * has one element for each program, and `tables` has one table of responses for each actor. As in a full
 * check, the calls are made in the recorded order, and then again in reverse.
 *
 * @returns the report's list of external programs (`foreign`), or undefined if anything has changed or the
 * check had to stop
 */
export async function verifyResponseTables(
  roles: readonly ExternalRole[],
  tables: readonly ResponseTable[],
  options: ExternalCheckOptions,
): Promise<Report['foreign']> {
  if (roles.flatMap(({ actors }) => actors).length !== tables.length) return undefined;

  const limits = createCheckLimits(options);
  const programReports: Report['foreign'] = [];
  for (const role of roles) {
    // `transitions` is undefined if the program's capabilities or initial states have changed. `repeat`
    // returns false if a response is missing or differs.
    const transitions = loadTransitionsToRepeat(role, tables);
    if (!transitions || !role.repeat(transitions)) return undefined;
    const repetition = await repeatBackwards(
      role,
      transitions,
      limits.getStopReason,
      options.maxAlternativePaths,
    );
    if (!repetition.isComplete) return undefined;
    // `questions` is the report's name for the number of distinct calls.
    programReports.push({ ...buildProgramReport(role, repetition), questions: transitions.length });
  }
  return programReports;
}
