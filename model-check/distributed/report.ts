import type { Report, Verdict } from '../report/report.ts';
import type { StopReason } from '../report/stop-reason.ts';
import { summarizeCoverageGoals, summarizeRules } from '../search/report-parts.ts';
import type { Review, System } from '../system/system.ts';
import type { LevelSearch } from './level-search.ts';

/**
 * Returns the counts and verdicts for the report of a distributed search.
 *
 * @param selectedProperties the properties that were asked for, including those that a cluster cannot decide
 * @param stopped the reason why the search stopped early, or null if it explored every state
 */
export function summarizeSearch(
  { systemTables, counts }: LevelSearch,
  selectedProperties: System['properties'],
  { covers, idleRules }: Review,
  stopped: StopReason | null,
) {
  const { system, checker, gateway } = systemTables;
  const { restricted } = system;
  // Why some runs within the bounds were not explored: the search stopped early, or the system allows only
  // some of its runs (`restricted`). Null if all runs were explored.
  const unexploredReason: StopReason | null =
    stopped ?? (restricted === undefined ? null : { kind: 'restricted' });

  const properties = selectedProperties.map(
    ({ name, kind, statement, notApplicable }): Report['properties'][number] => {
      // The depth of the violation: -1 if there is none, and undefined if the search left the property out.
      const depth = checker.properties.find((tracked) => tracked.name === name)?.depth;
      if (depth !== undefined && depth !== -1)
        return { name, kind, statement, verdict: 'violated', length: depth };
      // `notApplicable` says why this configuration is too small for the property. The property then holds
      // trivially, even if the search left it out.
      const isDecided = unexploredReason === null && (depth !== undefined || notApplicable !== undefined);
      return {
        name,
        kind,
        statement,
        verdict: isDecided ? 'holds' : 'incomplete',
        ...(notApplicable && { notApplicable }),
      };
    },
  );

  const undecidedNames = properties.filter(({ verdict }) => verdict === 'incomplete').map(({ name }) => name);
  const stopReason: StopReason | null =
    unexploredReason ??
    (undecidedNames.length > 0 ? { kind: 'unsupported-properties', properties: undecidedNames } : null);
  const verdictWithoutViolation = stopReason === null ? 'holds' : 'incomplete';
  const verdict: Verdict = systemTables.violated.length > 0 ? 'violated' : verdictWithoutViolation;
  return {
    verdict,
    stopped: stopReason,
    // Descriptions of the bounds and faults that a verdict of `holds` applies to.
    covers: [...covers],
    ...(restricted === undefined ? {} : { restricted }),
    distinctStates: counts.states,
    transitions: counts.transitions,
    // The depth of the last level that was checked.
    diameter: counts.depth,
    frontier: counts.frontier,
    ...(system.acceptedWarnings?.length && { acceptedWarnings: [...system.acceptedWarnings] }),
    // `questions` is the published name for the number of calls of transition functions.
    questions: gateway.transitionCalls,
    properties,
    // `reached` is the published name for the results of the coverage goals.
    reached: summarizeCoverageGoals(systemTables),
    rules: summarizeRules(systemTables, idleRules),
  };
}
