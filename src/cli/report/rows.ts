/** The rows of a report, of a search or of random walks. Text, Markdown and JUnit are rendered from these. */
import type { Report, SimulationReport } from '../../../model-check/index.ts';
import { countOf, digits } from '../../words.ts';
import { colors as pc } from './colors.ts';

export type AnyReport = Report | SimulationReport;

export interface Row {
  readonly status: Report['verdict'] | 'skipped';
  readonly name: string;
  readonly text: string;
}

export const steps = (length: number | undefined): string =>
  length === 1 ? '1 step' : `${length ?? '?'} steps`;

export const walks = (count: number): string => countOf(count, 'walk');

const skipped = (name: string, why: string): Row => ({
  status: 'skipped',
  name,
  text: `not applicable: ${why}`,
});

export function propertyRows(report: AnyReport): (Row & { readonly statement: string })[] {
  const texts =
    'walked' in report
      ? report.properties.map((property) => sampledProperty(property, report.walked))
      : report.properties.map(exploredProperty);
  return report.properties.map(({ name, statement, verdict, notApplicable }, at) => ({
    ...(notApplicable ? skipped(name, notApplicable) : { status: verdict, name, text: texts[at] as string }),
    statement,
  }));
}

function exploredProperty(property: Report['properties'][number]): string {
  const { name, verdict, statement, length, kind, outOfReach } = property;
  const lead = verdict === 'violated' ? `violated in ${steps(length)}${statement === name ? '' : ': '}` : '';
  const remarks = [
    ...(kind === 'requirement' ? ['requirement'] : []),
    ...(outOfReach && outOfReach.states > 0 ? [unreachableFrom(outOfReach)] : []),
  ];
  // A property may be its own statement.
  return `${lead}${statement === name ? '' : statement}${remarks.length > 0 ? pc.dim(` (${remarks.join('; ')})`) : ''}`;
}

/** The states from which the goal of an `alwaysReachable` property is unreachable. */
function unreachableFrom({ states, exempt }: { states: number; exempt: number }): string {
  const from = `unreachable from ${countOf(states, 'state')}`;
  return exempt === 0 ? from : `${from}, of which ${exempt === states ? 'all' : digits(exempt)} are exempt`;
}

function sampledProperty(property: SimulationReport['properties'][number], walked: number): string {
  const { kind, statement, first } = property;
  const lead = first
    ? `violated in ${digits(property.walks)} of ${walks(walked)}, first in walk ${digits(first.walk)} after ${steps(first.length)}: `
    : '';
  return `${lead}${statement}${kind === 'requirement' ? pc.dim(' (requirement)') : ''}`;
}

const isUnfinished = (report: AnyReport) => 'walked' in report || report.frontier > 0;

export function coverageRows(report: AnyReport): Row[] {
  return report.reached.map((goal) => {
    const { name, statement, notApplicable } = goal;
    const text =
      'walks' in goal
        ? goal.walks > 0 && `${statement} (in ${walks(goal.walks)})`
        : goal.reached && `${statement === name ? '' : `${statement} `}(after ${steps(goal.length)})`;
    if (text) return { status: 'holds', name, text };
    if (notApplicable) return skipped(name, notApplicable);
    const soFar = isUnfinished(report) ? ' so far' : '';
    return { status: 'incomplete', name, text: `not reached${soFar}: ${statement}` };
  });
}

export function ruleRows(report: AnyReport): Row[] {
  return report.rules.map((rule) => {
    const { name, idle } = rule;
    const [count, unit] = 'walks' in rule ? [rule.walks, 'walk'] : [rule.tabulated, 'local transition'];
    if (count > 0) return { status: 'holds', name, text: `fires in ${countOf(count, unit)}` };
    if (idle) return skipped(name, idle);
    return {
      status: 'incomplete',
      name,
      text: isUnfinished(report) ? 'has not fired so far' : 'never fires',
    };
  });
}
