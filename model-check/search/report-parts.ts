/** Converts the results of a search into the parts of a report. */

import { declaredRules } from '../gateway/declaration.ts';
import { getOwn } from '../json/get-own.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { Report } from '../report/report.ts';
import type { Envelope, System } from '../system/system.ts';
import type { SystemTables } from './system-tables.ts';

/**
 * Returns the violated property whose counterexample the report shows. Those in `showFirst` come first, requirements
 * come before lemmas, and otherwise the shortest counterexample wins. A property's `depth` is the length of its
 * counterexample.
 */
export function selectViolationToShow<S, M extends Envelope, E>(
  { checker, violated }: SystemTables<S, M, E>,
  showFirst: readonly string[] = [],
): TrackedProperty | undefined {
  const rank = (property: TrackedProperty) =>
    (showFirst.includes(property.name) ? 0 : 2) +
    (checker.definitionOf(property).kind === 'requirement' ? 0 : 1);
  return [...violated].sort((a, b) => rank(a) - rank(b) || a.depth - b.depth)[0];
}

/**
 * Lists every rule. `tabulated` is the number of distinct pairs of local state and event for which the rule
 * fired, and `idle` is the reason why it cannot fire, if the system declares one.
 */
export function summarizeRules<S, M extends Envelope, E>(
  { system, firingCounts }: SystemTables<S, M, E>,
  moreIdleRules?: System['idleRules'],
): Report['rules'] {
  const names = new Set([...declaredRules(system), ...firingCounts.keys()]);
  return [...names].map((name) => {
    const idle = getOwn(system.idleRules, name) ?? getOwn(moreIdleRules, name);
    return { name, tabulated: firingCounts.get(name) ?? 0, ...(idle === undefined ? {} : { idle }) };
  });
}

/** Returns whether a search stops by default: when a requirement is violated, or when all properties are. */
export function hasDecisiveViolation<S, M extends Envelope, E>({
  checker,
  violated,
}: SystemTables<S, M, E>): boolean {
  const areAllViolated = violated.length === checker.properties.length;
  return violated.some((property) => areAllViolated || checker.definitionOf(property).kind === 'requirement');
}

/** Lists every coverage goal, with the length of the shortest run that reaches the goal if there is one. */
export function summarizeCoverageGoals<S, M extends Envelope, E>({
  system,
  checker,
}: SystemTables<S, M, E>): Report['reached'] {
  return (system.coverageGoals ?? []).map(({ name, statement, notApplicable }, index) => {
    // A depth of -1 means that the goal was not reached. `notApplicable` is the declared reason why the
    // system is too small to reach it.
    const length = checker.coverageGoals[index]?.depth ?? -1;
    return length === -1
      ? { name, statement, reached: false, ...(notApplicable === undefined ? {} : { notApplicable }) }
      : { name, statement, reached: true, length };
  });
}
