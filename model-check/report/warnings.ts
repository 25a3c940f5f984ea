/** The warnings of a check, and the strict mode in which they fail it. docs/warnings.md explains each warning. */

import type { Warning } from '../system/warning.ts';
import { describeCoverageGap, findCoverageGaps } from './coverage-gaps.ts';
import type { ReportBody } from './draft-report.ts';
import type { Report } from './report.ts';
import { describeStopReason } from './stop-reason.ts';

/** Returns a report with further warnings, except those that the system accepts or the report already has. */
export function addWarnings<R extends ReportBody>(report: R, added: readonly Warning[]): R {
  const all = [...(report.namedWarnings ?? []), ...added.filter(({ name }) => !isAccepted(report, name))];
  const namedWarnings = [...new Map(all.map((warning) => [warning.text, warning])).values()];
  if (namedWarnings.length === 0) return report;
  return { ...report, warnings: namedWarnings.map(({ text }) => text), namedWarnings };
}

const isAccepted = ({ acceptedWarnings = [] }: ReportBody, name: string) => acceptedWarnings.includes(name);

/** Lists the likely mistakes in the system, and the signs that a verdict of `holds` is vacuous. */
export function listWarnings(
  report: ReportBody,
): readonly { readonly name: string; readonly text: string }[] {
  const { verdict, properties, namedWarnings = [] } = report;
  if (verdict !== 'holds') return namedWarnings;
  // An external program may differ from Synod's roles, and still meet the requirements.
  const lemmas = properties.filter((property) => property.verdict === 'violated').map(({ name }) => name);
  const derived: Warning[] = findCoverageGaps(report).map((gap) => ({
    name: gap.kind,
    text: `possibly vacuous: ${describeCoverageGap(gap)}`,
  }));
  if (lemmas.length > 0)
    derived.push({
      name: 'violated-lemma',
      text: `the checked requirements hold, but these lemmas of the usual proof are violated: ${lemmas.join(', ')}`,
    });
  return [...namedWarnings, ...derived.filter(({ name }) => !isAccepted(report, name))];
}

/** Applies strict mode: turns the verdict `holds` into `incomplete` if the report has warnings. */
export function failOnWarnings(report: Report): Report {
  const failing = [...listWarnings(report)];
  if (report.verdict !== 'holds' || failing.length === 0) return report;
  return {
    ...report,
    verdict: 'incomplete',
    stopped: describeStopReason({ kind: 'warnings' }),
    failedByWarnings: true,
    warnings: failing.map(({ text }) => text),
    namedWarnings: failing,
  };
}
