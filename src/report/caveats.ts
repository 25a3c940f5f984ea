/**
 * Formats the parts of a search's report that qualify its verdict. The site shows the same lines, so this file
 * must not load anything of Node.
 */

import { describeStopReason, listWarnings, type Report, toAcceptedForm } from '../../model-check/internal.ts';
import { shellQuote } from '../support/shell-quote.ts';
import { formatCount, formatInteger } from '../support/words.ts';
import type { PrintedSystem } from './counterexample.ts';
import { isWalkReport } from './formats.ts';
import type { AnyReport } from './rows.ts';

/** Says where the search has ended: in states without a successor, and beyond a constraint. */
export function formatSearchEnds(report: Report, system: PrintedSystem, verbose = true): string[] {
  const { deadEnds, beyondConstraints, verdict, configuration } = report;
  const lines = verbose ? formatDeadEnds(report) : [];
  const isUsersSystem = 'module' in configuration || system.describeMessage !== undefined;
  const checksDeadlocks = system.properties?.some(({ finalStates }) => finalStates);
  if (deadEnds?.states && verdict !== 'violated' && isUsersSystem && !checksDeadlocks)
    lines.push('some runs come to an end; to check that none ends in a deadlock, add deadlockFree');
  if (beyondConstraints)
    lines.push(`${formatCount(beyondConstraints, 'state')} beyond the constraints, checked but not expanded`);
  return lines;
}

function formatDeadEnds({ deadEnds, frontier, reductions }: Report): string[] {
  if (!deadEnds)
    return reductions ? ['states without a successor are not counted with these reductions'] : [];
  const count = deadEnds.states === 0 ? 'no state' : formatCount(deadEnds.states, 'state');
  const nearest =
    deadEnds.nearest === undefined ? '' : `, the nearest after ${formatCount(deadEnds.nearest, 'step')}`;
  return [`${count} without a successor${frontier > 0 ? ' so far' : ''}${nearest}`];
}

/**
 * Returns the properties that a verdict of `violated` names. A bug that violates a requirement also violates the
 * lemmas that lead to the requirement, which would read as further bugs, so only the table lists those lemmas.
 */
export function nameViolations({ properties }: AnyReport): string[] {
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  const requirements = violated.filter(({ kind }) => kind === 'requirement');
  return (requirements.length > 0 ? requirements : violated).map(({ name }) => name);
}

/** Says in which states an incomplete search has found no violation. */
export function describeExtent({ deadMessages, covering, diameter }: Report): string {
  return deadMessages?.unverified || covering ? 'in the states explored' : `up to depth ${diameter}`;
}

export interface AssumptionGroup {
  /** Names the properties whose verdicts rest on the assumptions. */
  readonly heading: string;
  readonly assumptions: readonly string[];
}

/** Returns the assumptions of the liveness verdicts. Properties with equal assumptions share a group. */
export function groupAssumptions(report: AnyReport): AssumptionGroup[] {
  if (isWalkReport(report)) return [];
  const groups = new Map<string, { names: string[]; assumptions: readonly string[] }>();
  for (const { name, assumptions } of report.properties) {
    if (!assumptions?.length) continue;
    const key = JSON.stringify(assumptions);
    groups.getOrInsert(key, { names: [], assumptions }).names.push(`"${name}"`);
  }
  return [...groups.values()].map(({ names, assumptions }) => ({
    heading: `${names.length === 1 ? 'The verdict on' : 'The verdicts on'} ${names.join(', ')} ${names.length === 1 ? 'assumes' : 'assume'}:`,
    assumptions,
  }));
}

/** Lists the assumptions of the liveness verdicts as lines of text. */
export function formatAssumptions(report: AnyReport): string[] {
  return groupAssumptions(report).flatMap(({ heading, assumptions }) => [
    `  ${heading}`,
    ...assumptions.map((assumption) => `  - ${assumption}`),
  ]);
}

/** Formats a line for each warning, which ends with the warning's name, and says how to accept a false alarm. */
export function formatWarnings(report: AnyReport, isAssertion = false): string[] {
  const warnings = isWalkReport(report) ? (report.namedWarnings ?? []) : listWarnings(report);
  const lines = warnings.map(({ name, text }) => `warning: ${text} [${name}]`);
  if (!report.failedByWarnings) return lines;
  const names = new Set(warnings.map(({ name }) => name));
  const example = warnings.find(({ subject }) => subject !== undefined) ?? (names.size === 1 && warnings[0]);
  const entry = example ? toAcceptedForm(example) : 'NAME';
  const option = `acceptedWarnings: ['${entry.replaceAll(/['\\]/g, '\\$&')}']`;
  return [
    ...lines,
    `for a false alarm, add ${isAssertion ? option : `--accept-warning ${shellQuote(entry)}, or ${option} in code`}`,
  ];
}

/** Lists the variables and links that keep growing, which may be why an incomplete search would never finish. */
export function formatGrowth({ growing = [] }: Report): string[] {
  if (growing.length === 0) return [];
  const isLink = ({ actor, field }: (typeof growing)[number]) => field === 'sent' && actor.includes('->');
  const parts = growing.map((part) =>
    isLink(part)
      ? `the link ${part.actor} (up to ${formatCount(part.size, 'message')})`
      : `${part.field || 'the state'} of ${part.actor} (up to ${formatInteger(part.size)})`,
  );
  return [
    `  Possibly unbounded: ${parts.join(', ')}`,
    ...(growing.some(isLink) ? ['  To bound a link, give it a capacity, as in links: { capacity: 3 }.'] : []),
  ];
}

/** Says what has ended a check. The published reason for a violation does not fit after "stopped by". */
export const describeStop = (reason: string): string =>
  `stopped by ${reason === describeStopReason({ kind: 'violation' }) ? 'a violation' : reason}`;
