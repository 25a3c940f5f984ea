import type { Report } from '../../../model-check/index.ts';
import { type ExternalCheckOptions, limitsOf, repeatBackwards } from '../programs/check.ts';
import type { ExternalRole } from '../programs/role.ts';
import { reportOf } from '../programs/verdict.ts';
import { type Table, transitionsToRepeat } from './table.ts';

/**
 * The part of a report about programs, if they still give the answers in some tables. As in a whole check every call is made
 * twice, forwards and backwards.
 */
export async function repeatTables(
  roles: readonly ExternalRole[],
  tables: readonly Table[],
  options: ExternalCheckOptions,
): Promise<Report['foreign']> {
  if (roles.flatMap(({ actors }) => actors).length !== tables.length) return undefined;
  const { ended } = limitsOf(options);
  const foreign: Report['foreign'] = [];
  for (const role of roles) {
    const answered = transitionsToRepeat(role, tables);
    if (!answered || !role.repeat(answered)) return undefined;
    const again = await repeatBackwards(role, answered, ended, options.mostOtherPaths);
    if (!again.isComplete) return undefined;
    foreign.push({ ...reportOf(role, again), questions: answered.length });
  }
  return foreign;
}
