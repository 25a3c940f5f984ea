import { RECOMMENDED_BOUNDS } from '../../../src/report/recommended.ts';
import { type CheckSpec, formatCheckCommand } from '../../../src/runs/check-spec.ts';

/** Returns the command for a form's settings. Without any bound, it would check the larger recommended bounds instead. */
export function commandFor(question: CheckSpec): string {
  const { system, mutant, configuration = {} } = question;
  const isBare = mutant === undefined && Object.keys(configuration).length === 0;
  const needsBound = isBare && RECOMMENDED_BOUNDS.has(system);
  return formatCheckCommand(needsBound ? { ...question, configuration: { crashes: 0 } } : question);
}
