/** Formats what a verdict applies to. */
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
  const accepted =
    'acceptedWarnings' in report ? [`accepted warnings: ${report.acceptedWarnings?.join(', ')}`] : [];
  const bullets = [...covers, ...accepted].map((line) => `  - ${line}`);
  if (!scope) return bullets;

  const orElse = (lines: readonly string[], text: string) => (lines.length > 0 ? lines : [text]);
  const stateful = listStatefulActors(report);
  const linesByHeading = {
    'searched:': orElse(scope.searched, 'no configuration to its end'),
    'sampled:': orElse(scope.sampled, 'nothing'),
    'not checked:': orElse(scope.notChecked, 'all other runs'),
    'assumed:': [
      ...(stateful ? [`the behaviour of ${stateful} is a function of the reported state`] : []),
      ...scope.assumed,
    ],
  };
  const summary = Object.entries(linesByHeading).flatMap(([heading, lines]) =>
    lines.map((line, index) => `  ${(index === 0 ? heading : '').padEnd(HEADING_COLUMNS)}${line}`),
  );
  if (!verbose) return summary;
  const isFinished = 'walked' in report || report.verdict === 'holds' || report.failedByWarnings;
  return [...summary, isFinished ? '  In detail:' : '  In detail, covered only in part:', ...bullets];
}
