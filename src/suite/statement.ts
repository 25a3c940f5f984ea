/** The type of a statement of `synod suite`, and the text of its result. */
import type { Verdict } from '../../model-check/index.ts';
import { formatCount, formatInteger } from '../support/words.ts';

/** The result of checking a statement. `synod suite --json` prints these fields. */
export interface StatementVerdict {
  readonly verdict: Verdict;
  /** This is 0 for random walks, which do not compare states. */
  readonly distinctStates: number;
  /** The number of random walks and of their steps, if the statement is checked by random walks. */
  readonly sample?: { readonly runs: number; readonly steps: number };
  /** A sentence that describes the violation, if there is one and the check can describe it. */
  readonly wrong?: string;
  /** The smallest random walk that was found to violate a lemma, with the statement of that lemma. */
  readonly shrunkRun?: {
    readonly statement: string;
    readonly settings: readonly string[];
    readonly steps: readonly string[];
  };
}

export interface Statement {
  /** The claim, as a sentence. It also identifies the statement. */
  readonly name: string;
  /** One line for each configuration in which the statement is checked. Nothing is claimed beyond these. */
  readonly bounds: readonly string[];
  /** Checks the statement within its bounds. */
  decide(): StatementVerdict | Promise<StatementVerdict>;
}

/** Says how much was explored, as in `68 states` or `200 runs, 9,000 steps`. */
export function formatEffort({ distinctStates, sample }: Omit<StatementVerdict, 'verdict'>): string {
  return sample
    ? `${formatCount(sample.runs, 'run')}, ${formatCount(sample.steps, 'step')}`
    : `${formatInteger(distinctStates)} states`;
}

/** Of a longer run, only this many steps from the start and from the end are printed. */
const PRINTED_STEPS = { first: 15, last: 25 };

/** Returns the indented lines that explain why a statement does not hold, with the cause last. */
export function formatViolation({ wrong, shrunkRun }: Omit<StatementVerdict, 'verdict'>): string[] {
  const cause = wrong ? [`  ${wrong}`] : [];
  if (!shrunkRun) return cause;
  const { statement, settings, steps } = shrunkRun;
  const lines = steps.map((step, index) => `  ${`${index + 1}`.padStart(5)}  ${step}`);
  const omitted = lines.length - PRINTED_STEPS.first - PRINTED_STEPS.last;
  if (omitted > 1)
    lines.splice(
      PRINTED_STEPS.first,
      omitted,
      `         … ${omitted} steps; synod suite --json has them all`,
    );
  return [`  ${statement}`, ...settings.map((setting) => `    ${setting}`), ...lines, ...cause];
}
