/** Compares the variants of a design with their expected verdicts, for `--variants` and `assertVariants`. */
import {
  type AcceptedWarning,
  concludeCheck,
  type Design,
  type InternalCheckOptions,
  listRefutedWarnings,
  listWarnings,
  NO_EXCEPTION,
  PURITY_ASSUMED,
  type Report,
  SystemError,
  toAcceptedForm,
  type WarningName,
  type WarningPolicy,
} from '../../model-check/internal.ts';
import { formatAssumptions, formatGrowth, formatWarnings } from '../report/caveats.ts';
import { formatReportLines } from '../report/print.ts';
import { formatReductions } from '../report/reductions.ts';
import { formatStepCount } from '../report/rows.ts';
import { holdsSymbol, incompleteSymbol, violatedSymbol } from '../report/tables.ts';
import { listNamesWithSuggestion } from '../support/names.ts';
import { formatCount } from '../support/words.ts';
import type { AnySystem } from '../systems/registry.ts';

export interface Expectation {
  /** The name of the variant, or null for the design with its default parameters. */
  readonly variant: string | null;
  /** The property that must be violated, or null if all properties must hold. */
  readonly violates: string | null;
}

export interface VariantResult extends Expectation {
  readonly system: AnySystem;
  readonly report: Report;
}

export const listExpectations = ({ variants }: Pick<Design, 'variants'>): Expectation[] => [
  { variant: null, violates: null },
  ...Object.entries(variants).map(([variant, { violates = null }]) => ({ variant, violates })),
];

/**
 * Returns the properties to check, or undefined for all. A variant that must violate a property is checked for
 * that property alone, because a violation of another property would end the search too early.
 *
 * @throws SystemError if the variant has no such property
 */
export function selectExpectedProperty(
  { variant, violates }: Expectation,
  system: AnySystem,
): string[] | undefined {
  if (system.invalidBecause) throw system.invalidBecause;
  if (violates === null || violates === NO_EXCEPTION) return undefined;
  const names = system.properties.map(({ name }) => name);
  if (names.includes(violates)) return [violates];
  throw new SystemError(
    `the variant "${variant}": violates: "${violates}": expected one of ${listNamesWithSuggestion(violates, names)}`,
  );
}

/** Checks one variant with these options, in place of the caller's own `strict`. */
export type VariantSearch = (
  options: Pick<InternalCheckOptions, 'strict' | 'onVariantExplored'>,
) => Promise<Report>;

/** These warnings suspect that a property cannot be violated. */
const DOUBTS_OF_PROPERTY = ['constant-property', 'never-false', 'trivial-property'] as const;

/**
 * Checks the variants, and concludes each check once all are done. A warning says that something never happens, so it
 * is void if that has happened in any variant.
 */
export async function checkVariants(
  checks: readonly (Expectation & { readonly system: AnySystem; readonly search: VariantSearch })[],
  policy: WarningPolicy,
): Promise<VariantResult[]> {
  const refuted = new Set<string>();
  const refute = (name: WarningName, subject: string): void => {
    refuted.add(toAcceptedForm({ name, subject }));
  };
  const results: VariantResult[] = [];
  for (const { search, ...check } of checks) {
    const report = await search({
      strict: false,
      onVariantExplored(explored) {
        for (const entry of listRefutedWarnings(explored, check.system.actors)) refuted.add(entry);
      },
    });
    for (const { name, tabulated } of report.rules) if (tabulated > 0) refute('unfired-rule', name);
    for (const { name, verdict } of report.properties)
      if (verdict === 'violated') for (const doubt of DOUBTS_OF_PROPERTY) refute(doubt, name);
    results.push({ ...check, report });
  }
  return results.map(({ report, ...check }) => {
    const entries = listWarnings(report).map(toAcceptedForm);
    const acceptedWarnings = entries.filter((entry) => refuted.has(entry)) as AcceptedWarning[];
    return { ...check, report: concludeCheck(report, { strict: policy.strict, acceptedWarnings }) };
  });
}

export type Outcome = 'expected' | 'unexpected' | 'incomplete';

export function judgeVariant({ violates, report }: VariantResult): Outcome {
  if (report.properties.some(({ name, verdict }) => name === violates && verdict === 'violated'))
    return 'expected';
  if (report.verdict === 'incomplete') return 'incomplete';
  return violates === null && report.verdict === 'holds' ? 'expected' : 'unexpected';
}

export const nameVariant = ({ variant }: Expectation): string => variant ?? '(default)';

/** Says what the check of a variant found, and what was expected if that differs. */
export function describeVariantResult(result: VariantResult): string {
  const { violates, report } = result;
  const violations = report.properties
    .filter(({ verdict }) => verdict === 'violated')
    .map(({ name, length }) => `"${name}" in ${formatStepCount(length)}`);
  let found = `holds in ${formatCount(report.distinctStates, 'state')}`;
  if (violations.length > 0) found = `violates ${violations.join(', ')}`;
  else if (report.verdict === 'incomplete') found = `incomplete: stopped by ${report.stopped}`;
  if (judgeVariant(result) === 'expected') return found;
  return `${found}; expected ${violates === null ? 'to hold' : `to violate "${violates}"`}`;
}

const SYMBOLS = { expected: holdsSymbol, unexpected: violatedSymbol, incomplete: incompleteSymbol };

/** Lists the warnings of all variants, each with the name of its variant. */
export const listVariantWarnings = (results: readonly VariantResult[]): string[] =>
  results.flatMap((result) => formatWarnings(result.report).map((line) => `${nameVariant(result)}: ${line}`));

/** Formats the report of each unexpected violation, a line for each variant, and a summary. */
export function formatVariantLines(results: readonly VariantResult[]): string[] {
  const nameWidth = Math.max(...results.map((result) => nameVariant(result).length));
  const surprises = results.filter(
    (result) => judgeVariant(result) === 'unexpected' && result.report.counterexample,
  );
  const assumptions = new Map<string, { names: string[]; lines: string[] }>();
  for (const result of results) {
    const lines = [
      ...formatReductions(result.report, result.system).map((line) => `  ${line}`),
      ...formatAssumptions(result.report),
      ...formatGrowth(result.report),
      ...result.report.covers.filter((line) => line.startsWith(PURITY_ASSUMED)).map((line) => `  ${line}`),
    ];
    if (lines.length > 0)
      assumptions.getOrInsert(JSON.stringify(lines), { names: [], lines }).names.push(nameVariant(result));
  }
  const expectedCount = results.filter((result) => judgeVariant(result) === 'expected').length;
  return [
    ...surprises.flatMap(({ report, system }) => [...formatReportLines(report, system), '']),
    ...results.map(
      (result) =>
        `${SYMBOLS[judgeVariant(result)]()} ${nameVariant(result).padEnd(nameWidth)}  ${describeVariantResult(result)}`,
    ),
    '',
    ...[...assumptions.values()].flatMap(({ names, lines }) => [`${names.join(', ')}:`, ...lines, '']),
    ...listVariantWarnings(results),
    `${expectedCount} of ${results.length} as expected`,
  ];
}
