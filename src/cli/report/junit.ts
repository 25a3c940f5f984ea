import { escapeXml } from '../../escape.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { heading, printCounterexample } from './print.ts';
import { type AnyReport, propertyRows } from './rows.ts';
import { plain } from './terminal.ts';

/** A test case of JUnit. Without `ended` it has passed. */
export interface TestCase {
  /** Its `classname`, such as a system. */
  readonly of: string;
  readonly name: string;
  readonly seconds?: number;
  /** `failure`: the assertion is false. `error`: it could not be decided. `skipped`: it was not checked. */
  readonly ended?: {
    readonly as: 'failure' | 'error' | 'skipped';
    readonly message: string;
    readonly lines?: readonly string[];
  };
}

/** Test results as JUnit XML. */
export function junitFile(name: string, seconds: number, cases: readonly TestCase[]): string {
  const count = (as: string) => cases.filter(({ ended }) => ended?.as === as).length;
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}" time="${seconds.toFixed(3)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="${escapeXml(name)}" ${counts}>`,
    ...cases.map(element),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/** A check as tests: one for each property, and one for the completeness of the search. */
export function casesOf(report: AnyReport, system: Pick<AnySystem, 'show'>): TestCase[] {
  const { counterexample, seconds } = report;
  const of = report.mutant ?? report.system;
  const properties = propertyRows(report).map(({ status, name, text, statement }): TestCase => {
    if (status === 'holds') return { of, name };
    if (status !== 'violated') return { of, name, ...skipped(status === 'skipped' ? text : 'undecided') };
    // A program that breaks a lemma differs from our roles, and may be as safe.
    if (report.verdict === 'holds') return { of, name, ...skipped('violated, but not a requirement') };
    const lines = counterexample?.property === name ? printCounterexample(counterexample, system, '') : [];
    return { of, name, ended: { as: 'failure', message: `violated: ${statement}`, lines: lines.map(plain) } };
  });
  return [...properties, { of, name: 'explored to the end', seconds, ...endOf(report) }];
}

const skipped = (message: string) => ({ ended: { as: 'skipped' as const, message } });

/** The title of a check: its system and bounds. */
export function titleOf(report: AnyReport): string {
  return plain(heading(report)).replace(/ +/g, ' ');
}

/** Whether everything was explored, which random walks never do. */
function endOf(report: AnyReport): Pick<TestCase, 'ended'> {
  if (report.verdict === 'holds') return {};
  if (report.verdict === 'violated') return skipped('the search stopped at the violation');
  const why =
    typeof report.stopped === 'string'
      ? `stopped by ${report.stopped}`
      : 'random walks cover only some interleavings';
  return { ended: { as: 'error', message: `incomplete: ${why}` } };
}

function element({ of, name, seconds = 0, ended }: TestCase): string {
  const open = `    <testcase classname="${escapeXml(of)}" name="${escapeXml(name)}" time="${seconds.toFixed(3)}"`;
  if (!ended) return `${open}/>`;
  const { as, message, lines = [] } = ended;
  const text = lines.map(escapeXml).join('\n');
  return `${open}><${as} message="${escapeXml(message)}">${text}</${as}></testcase>`;
}
