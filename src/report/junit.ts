/** Renders results as JUnit XML (`--junit`), which CI systems display as a list of tests. */

import { escapeXml } from '../support/escape.ts';
import { formatAssumptions, formatWarnings } from './caveats.ts';
import { formatCounterexampleLines, type PrintedSystem } from './counterexample.ts';
import { formatReportHeading } from './print.ts';
import { describeRole, formatCompleteness, formatRoleLines, listRoleRows, type RoleRow } from './roles.ts';
import { type AnyReport, buildPropertyRows } from './rows.ts';
import { formatScope } from './scope.ts';
import { renderWithoutColors } from './terminal.ts';

/** One `<testcase>` element. */
export interface TestCase {
  /** The group to which the test belongs, such as the name of a system. */
  readonly className: string;
  readonly name: string;
  readonly seconds?: number;
  /** The reason why the test did not pass. Absent if the test passed. */
  readonly problem?: {
    /**
     * The XML element: `failure` if the claim is false, `error` if the check did not finish, and `skipped` if
     * the test has no bearing on the result.
     */
    readonly kind: 'failure' | 'error' | 'skipped';
    readonly message: string;
    /** The content of the element, such as a counterexample with its reason. The default is the message. */
    readonly lines?: readonly string[];
  };
}

/**
 * Renders a JUnit XML document with one test suite.
 *
 * @param notes the lines of the suite's `<system-out>`
 */
export function renderJunitXml(
  name: string,
  seconds: number,
  cases: readonly TestCase[],
  notes: readonly string[] = [],
): string {
  const countCases = (kind: string) => cases.filter(({ problem }) => problem?.kind === kind).length;
  const attributes = `tests="${cases.length}" failures="${countCases('failure')}" errors="${countCases('error')}" skipped="${countCases('skipped')}" time="${seconds.toFixed(3)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${attributes}>`,
    `  <testsuite name="${escapeXml(name)}" ${attributes}>`,
    ...cases.map(renderTestCase),
    ...(notes.length > 0 ? [`    <system-out>${notes.map(escapeXml).join('\n')}</system-out>`] : []),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/**
 * Converts a report into one test case for each property, and one for the completeness of the search. A
 * property that is undecided or not applicable counts as skipped, and so does a violated lemma if the verdict
 * is `holds`.
 */
export function reportToTestCases(report: AnyReport, system: PrintedSystem): TestCase[] {
  const { counterexample, seconds } = report;
  const groupName = report.mutant ?? report.system;
  const propertyCases = buildPropertyRows(report).map(({ status, name, text, statement }): TestCase => {
    if (status === 'holds') return { className: groupName, name };
    if (status !== 'violated')
      return { className: groupName, name, ...markSkipped(status === 'skipped' ? text : 'undecided') };
    // An external program that violates only a lemma differs from Synod's roles, but can be just as safe.
    if (report.verdict === 'holds')
      return { className: groupName, name, ...markSkipped('violated, but not a requirement') };
    const lines = counterexample?.property === name ? formatRunLines(report, system) : [];
    return {
      className: groupName,
      name,
      problem: { kind: 'failure', message: `violated: ${statement}`, lines },
    };
  });
  return [
    ...propertyCases,
    ...listRoleRows(report).map((row) => ({
      className: groupName,
      name: `the ${row.role}`,
      ...getRoleResult(row),
    })),
    { className: groupName, name: 'explored to the end', seconds, ...getCompletenessResult(report) },
  ];
}

/** Formats the counterexample of a report as plain text. A report without a counterexample has no lines. */
export function formatRunLines({ counterexample }: AnyReport, system: PrintedSystem): string[] {
  if (!counterexample) return [];
  return formatCounterexampleLines(counterexample, system, /* lengthRemark */ '').map(renderWithoutColors);
}

/** Lists the scope, the assumptions and the warnings of a report, which a list of test results would otherwise hide. */
export const listReportNotes = (report: AnyReport): string[] => [
  ...(report.verdict === 'violated' ? [] : [nameScope(report), ...formatScope(report, /* verbose */ false)]),
  ...formatRoleLines(report).map(renderWithoutColors),
  ...formatCompleteness(report),
  ...formatAssumptions(report),
  ...formatWarnings(report),
];

function nameScope({ scope, verdict, failedByWarnings }: AnyReport): string {
  return scope || verdict === 'holds' || failedByWarnings ? 'Scope:' : 'Covered only in part:';
}

const markSkipped = (message: string): Pick<TestCase, 'problem'> => ({
  problem: { kind: 'skipped' as const, message },
});

/** Returns the title of a report as plain text: the system and its bounds. */
export function formatReportTitle(report: AnyReport): string {
  return renderWithoutColors(formatReportHeading(report)).replace(/ +/g, ' ');
}

/** The tests of the properties and of the completeness have the details. */
function getRoleResult(row: RoleRow): Pick<TestCase, 'problem'> {
  if (row.verdict === 'holds') return {};
  const message = `the ${row.role}: ${describeRole(row)}`;
  return row.verdict === 'violated' ? { problem: { kind: 'failure', message } } : markSkipped(message);
}

/** Returns the result of the test "explored to the end". Random walks never pass this test. */
function getCompletenessResult(report: AnyReport): Pick<TestCase, 'problem'> {
  if (report.verdict === 'holds') return {};
  if (report.verdict === 'violated') return markSkipped('the search stopped at the violation');
  if ('accepted' in report) return markSkipped('a sample of the interleavings was accepted');
  // In the report of a search, `stopped` names what ended it. In that of random walks, it is a list.
  const cause =
    typeof report.stopped === 'string'
      ? `stopped by ${report.stopped}`
      : 'random walks cover only some interleavings';
  return { problem: { kind: 'error', message: withFailingWarnings(`incomplete: ${cause}`, report) } };
}

/** Appends the warnings that failed a check to a test's message, which is all that many CI systems show. */
export function withFailingWarnings(message: string, report: AnyReport): string {
  const hasFailed = 'failedByWarnings' in report && report.failedByWarnings;
  return [message, ...(hasFailed ? formatWarnings(report) : [])].join('; ');
}

function renderTestCase({ className: groupName, name, seconds = 0, problem }: TestCase): string {
  const openingTag = `    <testcase classname="${escapeXml(groupName)}" name="${escapeXml(name)}" time="${seconds.toFixed(3)}"`;
  if (!problem) return `${openingTag}/>`;
  const { kind: tag, message, lines = [] } = problem;
  // GitLab shows only the content of the element, and not its attribute.
  const needsMessage = tag !== 'skipped' && lines.length === 0;
  const text = (needsMessage ? [message] : lines).map(escapeXml).join('\n');
  return `${openingTag}><${tag} message="${escapeXml(message)}">${text}</${tag}></testcase>`;
}
