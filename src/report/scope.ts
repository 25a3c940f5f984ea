/** Formats what a verdict applies to. */
import { isWalkReport } from './formats.ts';
import type { AnyReport } from './rows.ts';

const HEADING_COLUMNS = 14;

/** Names the actors of stateful programs, which keep their state themselves and only report it. */
export function listStatefulActors(report: AnyReport): string {
  const programs = 'foreign' in report ? (report.foreign ?? []) : [];
  return [...new Set(programs.flatMap(({ kind, actors }) => (kind === 'stateful' ? actors : [])))].join(', ');
}

/** A check of programs has a summary, and lists its bounds and faults one by one only if it is `verbose`. */
export function formatScope(report: AnyReport, verbose: boolean): string[] {
  const { covers, scope } = report;
  const bullets = [...covers, ...(scope ? [] : describeAcceptedWarnings(report))].map(
    (line) => `  - ${line}`,
  );
  if (!scope) return bullets;

  const summary = [
    ...formatSection('searched:', orElse(scope.searched, 'no configuration to its end')),
    ...formatSection('sampled:', orElse(scope.sampled, 'nothing')),
    ...formatLimits(report),
  ];
  if (!verbose) return summary;
  const isFinished = isWalkReport(report) || report.verdict === 'holds' || report.failedByWarnings;
  return [...summary, isFinished ? '  In detail:' : '  In detail, covered only in part:', ...bullets];
}

/** Formats what the table of a port's roles leaves to say. */
export function formatPortScope(report: AnyReport, sampled: readonly string[]): string[] {
  return [
    ...formatSection('sampled:', sampled),
    ...formatLimits(report),
    '  --verbose lists each search and sample.',
  ];
}

/** Every form of the scope has these lines in full, because the verdict would claim too much without them. */
function formatLimits(report: AnyReport): string[] {
  const { notChecked = [], assumed = [] } = report.scope ?? {};
  const stateful = listStatefulActors(report);
  const ofState = stateful ? [`the behaviour of ${stateful} is a function of the reported state`] : [];
  return [
    ...formatSection('not checked:', orElse(notChecked, 'all other runs')),
    ...formatSection('assumed:', [...ofState, ...assumed, ...describeAcceptedWarnings(report)]),
  ];
}

const describeAcceptedWarnings = ({ acceptedWarnings }: AnyReport): string[] =>
  acceptedWarnings ? [`accepted warnings: ${acceptedWarnings.join(', ')}`] : [];

const orElse = (lines: readonly string[], text: string): readonly string[] =>
  lines.length > 0 ? lines : [text];

const formatSection = (heading: string, lines: readonly string[]): string[] =>
  lines.map((line, index) => `  ${(index === 0 ? heading : '').padEnd(HEADING_COLUMNS)}${line}`);
