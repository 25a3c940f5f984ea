/** The type of an entry of `synod suite`, and the comparison of a report with the entry's expected result. */
import { type Report, unreached } from '../../model-check/index.ts';
import type { Recipe } from '../systems/registry.ts';

/** One search of the suite, with its expected result. `synod suite --json` prints these fields. */
export interface SuiteEntry extends Recipe {
  /**
   * - `holds`: every property holds, every applicable coverage goal is reached, and every rule that can fire
   *   does.
   * - `safe`: no property is violated. The configuration may be too small for some goals and rules.
   * - `caught`: a requirement is violated.
   * - `harmless`: every requirement holds, although lemmas may be violated.
   */
  readonly expected: 'holds' | 'safe' | 'caught' | 'harmless';
  /**
   * The only requests that each acceptor or server receives, such as `prepare 1.p1`, keyed by actor. In the
   * log, a request is named by its leader. This restricts the runs of the search.
   */
  readonly hears?: Readonly<Record<string, readonly string[]>>;
  /** The properties to check, if not all. */
  readonly properties?: readonly string[];
  /** Whether the search uses symmetry reduction. */
  readonly symmetry?: boolean;
  /** Whether the search uses every exact reduction that applies, as `synod check --reduce` does. */
  readonly reduce?: boolean;
}

/**
 * The limits of each search, in states and in seconds. They are needed because a changed rule may make a
 * state space infinite.
 */
export const SUITE_SEARCH_LIMITS = { maxStates: 5_000_000, timeLimit: 120 };

/** Returns one sentence for each way in which a report differs from the entry's expected result. */
export function findUnexpectedResults({ expected, hears }: SuiteEntry, report: Report): string[] {
  const requirements = report.properties.filter(({ kind }) => kind === 'requirement');
  const violated = report.properties.filter(({ verdict }) => verdict === 'violated');
  if (expected === 'caught') {
    const isCaught = requirements.some(({ verdict }) => verdict === 'violated');
    return isCaught ? [] : ['no requirement is found violated: the checker would not notice this mistake'];
  }

  const unexpected =
    expected === 'harmless' ? violated.filter(({ kind }) => kind === 'requirement') : violated;
  // The verdict does not say whether the search finished, because a harmless mutant may violate a lemma.
  // Normally `stopped`, the reason for an early end, says it. But a search that `hears` restricts always
  // counts as stopped, so that search has finished if no state is left to expand.
  const isFinished = hears ? report.frontier === 0 : report.stopped === null;
  const unfinished =
    !isFinished && unexpected.length === 0 ? [`not finished: ended by ${report.stopped}`] : [];
  // `unreached` describes the coverage goals that were missed, and the rules that never fired.
  const missedCoverage = expected === 'holds' ? unreached(report) : [];
  return [...unfinished, ...unexpected.map(({ name }) => `${name} is violated`), ...missedCoverage];
}
