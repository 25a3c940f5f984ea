/** Formats the results of `synod suite`: a line for each system, or with `--verbose` a line for each task. */
import type { Report } from '../../model-check/index.ts';
import type { SuiteEntry } from '../suite/entry.ts';
import { formatEffort, formatViolation, type StatementVerdict } from '../suite/statement.ts';
import { statements } from '../suite/statements.ts';
import { formatCount, formatInteger } from '../support/words.ts';
import { colors as pc } from './colors.ts';
import { wrapWithHangingIndent } from './fit.ts';
import { holdsSymbol, incompleteSymbol, violatedSymbol } from './tables.ts';

export interface EntryResult {
  readonly entry: SuiteEntry;
  /** The report of the search, or null if the search threw an error. */
  readonly report: Report | null;
  /** The ways in which the result differs from the expected result. Empty if the entry passed. */
  readonly problems: readonly string[];
}

/** The result of checking a statement. `--json` prints these objects. */
export interface StatementResult extends Omit<StatementVerdict, 'verdict'> {
  readonly name: string;
  /** The verdict, or null if the check threw an error, whose message is then in `wrong`. */
  readonly verdict: Report['verdict'] | null;
  readonly seconds: number;
}

const MAX_OVERVIEW_COLUMNS = 100;

/** Formats a line for each system and each kind of statement, followed by the details of every unexpected result. */
export function formatOverview(
  entries: readonly SuiteEntry[],
  entryResults: readonly EntryResult[],
  statementResults: readonly StatementResult[],
): string[] {
  const systemLines = [...Map.groupBy(entries, ({ system }) => system)].map(([system, { length }]) =>
    formatSystemLine(
      system,
      entryResults.filter(({ entry }) => entry.system === system),
      length,
    ),
  );
  const held = statementResults.filter(({ verdict }) => verdict === 'holds');
  const failed = statementResults.filter(({ verdict }) => verdict !== 'holds');
  const sampleCount = held.filter(({ sample }) => sample !== undefined).length;
  const statementLine = formatOverviewLine(
    'other checks',
    `${formatCount(held.length - sampleCount, 'bounded check')} and ${formatCount(sampleCount, 'sample')} of random walks hold`,
    failed.length,
    statements.length - statementResults.length,
  );
  const surprises = [
    ...entryResults.flatMap(formatUnexpectedEntry),
    ...failed.flatMap(formatFailedStatement),
  ];
  return [...systemLines, statementLine, ...(surprises.length > 0 ? ['', ...surprises] : [])].flatMap(
    (line) => wrapWithHangingIndent(line, MAX_OVERVIEW_COLUMNS),
  );
}

function formatSystemLine(system: string, results: readonly EntryResult[], entryCount: number): string {
  const passed = results.filter(({ problems }) => problems.length === 0).map(({ entry }) => entry);
  const count = (...outcomes: SuiteEntry['expected'][]) =>
    passed.filter(({ expected }) => outcomes.includes(expected)).length;
  const caughtMutants = countCaughtMutants(results);
  const brokenDesigns = count('caught') - caughtMutants;
  const parts = [
    `no violation in ${formatCount(count('holds', 'safe'), 'configuration')}`,
    ...(caughtMutants > 0 ? [`${formatCount(caughtMutants, 'mutant')} caught`] : []),
    ...(count('harmless') > 0 ? [`${count('harmless')} harmless`] : []),
    ...(brokenDesigns > 0 ? [`${formatCount(brokenDesigns, 'unreplicated log')} caught`] : []),
  ];
  return formatOverviewLine(
    system,
    parts.join(', '),
    results.length - passed.length,
    entryCount - results.length,
  );
}

function formatOverviewLine(
  name: string,
  text: string,
  failedCount: number,
  unfinishedCount: number,
): string {
  const symbolIfNoFailure = unfinishedCount > 0 ? incompleteSymbol : holdsSymbol;
  const symbol = failedCount > 0 ? violatedSymbol : symbolIfNoFailure;
  return `${symbol()} ${name.padEnd(17)} ${text}${formatShortfall(failedCount, unfinishedCount)}`;
}

const formatShortfall = (failedCount: number, unfinishedCount: number) =>
  (failedCount > 0 ? pc.red(`, ${failedCount} not as expected`) : '') +
  (unfinishedCount > 0 ? pc.yellow(`, ${unfinishedCount} not finished`) : '');

const countCaughtMutants = (results: readonly EntryResult[]) =>
  results.filter(
    ({ entry, problems }) => entry.mutant !== null && entry.expected === 'caught' && problems.length === 0,
  ).length;

function formatUnexpectedEntry({ entry, problems }: EntryResult): string[] {
  if (problems.length === 0) return [];
  const mutant = entry.mutant === null ? '' : ` with the mutant ${entry.mutant}`;
  return [
    `${violatedSymbol()} ${entry.system}${mutant} (${formatConfiguration(entry)})`,
    ...problems.map((problem) => `  ${problem}`),
  ];
}

const formatFailedStatement = ({ name, verdict, ...result }: StatementResult) => [
  pc.red(`✗ ${name}: ${verdict ?? 'not decided'}`),
  ...formatViolation(result),
];

/** The widths of the table's columns, as named in `formatHeader`. The last column is not padded. */
const COLUMN_WIDTHS = [36, 44, 12, 13, 8] as const;

/** Joins the texts of one row of the table. The numeric columns are aligned to the right. */
function alignCells(cells: readonly string[]): string {
  return cells
    .map((cell, index) => {
      const width = COLUMN_WIDTHS[index] ?? 0;
      const isNumeric = index >= 2 && index <= 4;
      return isNumeric ? cell.padStart(width) : cell.padEnd(width);
    })
    .join('  ');
}

export function formatHeader(): string {
  return pc.dim(alignCells(['system', 'configuration', 'states', 'transitions', 'seconds', 'outcome']));
}

export function formatRow({ entry, report, problems }: EntryResult): string {
  const numericCells = report
    ? [formatInteger(report.distinctStates), formatInteger(report.transitions), report.seconds.toFixed(1)]
    : ['', '', ''];
  const resultCell =
    problems.length > 0
      ? pc.red(`✗ ${problems.join('; ')}`)
      : `${pc.green('✓')} ${report ? describeSuccess(entry, report) : ''}`;
  return alignCells([entry.mutant ?? entry.system, formatConfiguration(entry), ...numericCells, resultCell]);
}

/**
 * Describes the result of an entry that turned out as expected. In the report, `reached` lists the coverage
 * goals, and `restricted` is set if only some of the runs were explored.
 */
function describeSuccess({ expected }: SuiteEntry, { properties, reached, restricted }: Report): string {
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  // Each item has the name of a property and the number of steps in its counterexample.
  const listViolated = (kind: string) =>
    violated.filter((property) => property.kind === kind).map(({ name, length }) => `${name} in ${length}`);
  const restrictionNote = restricted === undefined ? '' : ' (only some runs were explored)';
  const lemmasNote =
    listViolated('lemma').length > 0 ? pc.dim(` (also violated: ${listViolated('lemma').join(', ')})`) : '';

  if (expected === 'caught')
    return `caught: ${listViolated('requirement').join(', ')} steps${restrictionNote}${lemmasNote}`;
  if (expected === 'harmless') return `harmless here: the requirements hold${lemmasNote}`;
  if (expected === 'safe') return `safe: no property is violated${restrictionNote}`;

  const goalCount = reached.filter(({ notApplicable }) => notApplicable === undefined).length;
  const propertyCount = properties.filter(({ notApplicable }) => notApplicable === undefined).length;
  return `holds: ${formatCount(propertyCount, 'property', 'properties')}; ${formatCount(goalCount, 'coverage goal')} reached`;
}

/**
 * Abbreviates an entry's configuration, for example as `3a 2p 1l, ballots 1, crashes 1`. The letters stand
 * for acceptors, proposers or leaders, learners, replicas and servers.
 */
export function formatConfiguration({ configuration, symmetry, reduce, properties }: SuiteEntry): string {
  const { acceptors, proposers, learners, leaders, replicas, servers, ...otherOptions } = configuration;
  const abbreviate = (actorCount: unknown, letter: string) =>
    actorCount === undefined || actorCount === 0 ? [] : [`${String(actorCount)}${letter}`];
  const actors = [
    ...abbreviate(acceptors, 'a'),
    ...abbreviate(proposers ?? leaders, 'p'),
    ...abbreviate(learners, 'l'),
    ...abbreviate(replicas, 'r'),
    ...abbreviate(servers, 's'),
  ].join(' ');

  const settings = Object.entries(otherOptions)
    .filter(([, value]) => value !== false && value !== 0)
    .map(([name, value]) => {
      if (name === 'quorums') return 'explicit quorums';
      return value === true ? name : `${name} ${String(value)}`;
    });
  const reductions = [...(symmetry ? ['by symmetry'] : []), ...(reduce ? ['reduced'] : [])];
  const selection = properties ? [`only ${properties.join(' and ')}`] : [];
  return [...(actors ? [actors] : []), ...settings, ...reductions, ...selection].join(', ');
}

export function formatStatementResults(results: readonly StatementResult[]): string[] {
  const formatSection = (heading: string, isSampled: boolean) => [
    '',
    pc.bold(heading),
    ...results
      .filter(({ sample }) => (sample !== undefined) === isSampled)
      .flatMap((result) =>
        result.verdict === 'holds'
          ? [`${pc.green('✓')} ${result.name} (${formatEffort(result)})`]
          : formatFailedStatement(result),
      ),
  ];
  return [
    ...formatSection('bounded checks: induction, refinement, lemmas of each role, termination', false),
    ...formatSection('random walks: a fixed sample with up to nine acceptors and hundreds of slots', true),
  ];
}

export function formatSummary(
  entryResults: readonly EntryResult[],
  statementResults: readonly StatementResult[],
  entryCount: number,
  seconds: number,
): string[] {
  const states = entryResults.reduce((sum, { report }) => sum + (report?.distinctStates ?? 0), 0);
  const failedEntries = entryResults.filter((result) => result.problems.length > 0).length;
  const caughtMutants = countCaughtMutants(entryResults);
  const unfinishedEntries = entryCount - entryResults.length;
  const failedStatements = statementResults.filter(({ verdict }) => verdict !== 'holds').length;

  const statementsNote =
    failedStatements > 0 ? pc.red(`; ${failedStatements} of ${statements.length} other checks failed`) : '';
  return [
    '',
    `${formatInteger(states)} states in ${seconds.toFixed(0)} s; ${entryResults.length - failedEntries} of ${entryCount} as expected, ${caughtMutants} mutants caught` +
      `${formatShortfall(failedEntries, unfinishedEntries)}${statementsNote}`,
  ].flatMap((line) => wrapWithHangingIndent(line, MAX_OVERVIEW_COLUMNS));
}
