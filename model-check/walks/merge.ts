/**
 * Merges the reports of the shards of a simulation. Walk w belongs to shard w mod `shards.of`.
 *
 * In a report, `shards.done` lists the shards that it covers, and `reached` holds the results of the coverage
 * goals. A property's `first` is its violation in the walk with the lowest index.
 */

import { canonical } from '../json/canonical.ts';
import { type SimulationReport, selectPropertyToShow } from './simulation-report.ts';

/** Thrown when reports cannot be merged, because they are not distinct shards of one simulation. */
export class MergeError extends Error {
  override name = 'MergeError';
}

/** The fields of a report that must be equal in all shards of a simulation. */
const SHARED_FIELDS = [
  'system',
  'configuration',
  'mutant',
  'restricted',
  'covers',
  'episodes',
  'seed',
  'walks',
  'steps',
] as const;

/**
 * Merges the reports of shards of a simulation into the report that a single process would have produced for
 * the same walks, apart from the measurements of time and memory. For each violated property, the violation
 * in the walk with the lowest index is kept.
 *
 * @param reports at least one report. The result lists the shards that none of them covers in
 *   `shards.missing`.
 * @param nameOf returns the name by which error messages refer to the report at an index
 * @throws MergeError if the reports are not from the same simulation, or if a shard occurs twice or is out of
 *   range
 */
export function mergeSimulations(
  reports: readonly SimulationReport[],
  nameOf: (index: number) => string = (index) => `report ${index + 1}`,
): SimulationReport {
  const [first, ...remaining] = reports;
  if (!first) throw new MergeError('there are no reports to merge');

  const { of: shardCount } = first.shards;
  const reportNameByShard = new Map<number, string>();
  reports.forEach((report, index) => {
    const name = nameOf(index);
    assertSameSimulation(first, report, name, nameOf(0));
    for (const shard of report.shards.done) {
      const earlierName = reportNameByShard.get(shard);
      const expected =
        earlierName === undefined
          ? `less than ${shardCount}`
          : `each shard once, but this one is also in ${earlierName}`;
      if (earlierName !== undefined || shard >= shardCount)
        throw new MergeError(`${name}: shards.done: ${shard}: expected ${expected}`);
      reportNameByShard.set(shard, name);
    }
  });

  const merged = remaining.reduce(mergeTwoReports, first);
  const missing = Array.from({ length: shardCount }, (_, shard) => shard).filter(
    (shard) => !reportNameByShard.has(shard),
  );
  return { ...merged, shards: { ...merged.shards, missing } };
}

/** Throws unless `report` has the same settings, properties and coverage goals as `reference`. */
function assertSameSimulation(
  reference: SimulationReport,
  report: SimulationReport,
  reportName: string,
  referenceName: string,
): void {
  const listSettings = (source: SimulationReport) => [
    ...SHARED_FIELDS.map((field) => [field, source[field]] as const),
    ['shards.of', source.shards.of] as const,
    ['properties', source.properties.map((property) => property.name)] as const,
    ['reached', source.reached.map((goal) => goal.name)] as const,
  ];
  const expectedSettings = listSettings(reference);
  const actualSettings = listSettings(report);
  actualSettings.forEach(([field, actualValue], index) => {
    const [, expectedValue] = expectedSettings[index]!;
    const [actualText, expectedText] = [actualValue, expectedValue].map((value) =>
      value === undefined ? 'nothing' : canonical(value),
    );
    if (actualText !== expectedText)
      throw new MergeError(
        `${reportName}: ${field}: ${actualText}: expected ${expectedText}, as in ${referenceName}`,
      );
  });
}

function mergeTwoReports(left: SimulationReport, right: SimulationReport): SimulationReport {
  // `walked` counts the walks taken, `deadEnds` those that ended because no step changed the state, and
  // `longest` is the number of steps in the longest walk.
  const sum = (field: 'walked' | 'stepsTaken' | 'deadEnds' | 'seconds') => left[field] + right[field];
  const max = (field: 'longest' | 'peakMemoryBytes') => Math.max(left[field], right[field]);
  const done = [...left.shards.done, ...right.shards.done].sort((a, b) => a - b);
  const properties = left.properties.map((property, index) =>
    mergePropertyResults(property, right.properties[index]!),
  );

  // A report shows the counterexample of only one violated property. Take it from the report that has the
  // first violation of that property. Without a violation, a report may have the run of a stall.
  const shown = selectPropertyToShow(properties);
  const counterexampleSource = [left, right].find(({ properties: results, counterexample }) =>
    shown
      ? results.some(({ name, first }) => name === shown.name && first?.walk === shown.first?.walk)
      : counterexample,
  );

  const { counterexample: _, ...sharedFields } = left;
  return {
    ...sharedFields,
    verdict: shown ? 'violated' : 'incomplete',
    shards: { of: left.shards.of, done },
    stopped: [...left.stopped, ...right.stopped].sort((a, b) => a.shard - b.shard),
    walked: sum('walked'),
    stepsTaken: sum('stepsTaken'),
    longest: max('longest'),
    deadEnds: sum('deadEnds'),
    seconds: sum('seconds'),
    stepsPerSecond: Math.round(sum('stepsTaken') / Math.max(sum('seconds'), 0.001)),
    peakMemoryBytes: max('peakMemoryBytes'),
    properties,
    reached: left.reached.map((goal, index) =>
      dropRefutedNotApplicable({ ...goal, walks: goal.walks + (right.reached[index]?.walks ?? 0) }),
    ),
    rules: mergeRuleCounts(left.rules, right.rules),
    ...(right.namedWarnings && {
      namedWarnings: mergeWarnings(left.namedWarnings ?? [], right.namedWarnings),
    }),
    ...(counterexampleSource?.counterexample ? { counterexample: counterexampleSource.counterexample } : {}),
  };
}

type Warnings = NonNullable<SimulationReport['namedWarnings']>;

/** Each shard describes the same problem with a walk of its own, so warnings are compared by name. */
function mergeWarnings(left: Warnings, right: Warnings): Warnings {
  return [...left, ...right.filter(({ name }) => !left.some((each) => each.name === name))];
}

type PropertyResult = SimulationReport['properties'][number];

function mergePropertyResults(left: PropertyResult, right: PropertyResult): PropertyResult {
  const [first] = [left.first, right.first]
    .filter((violation) => violation !== undefined)
    .sort((a, b) => a.walk - b.walk);
  const walks = left.walks + right.walks;
  const verdict = first ? 'violated' : 'incomplete';
  return dropRefutedNotApplicable({ ...left, verdict, walks, ...(first ? { first } : {}) });
}

/**
 * Removes `notApplicable`, the claim that the configuration is too small for the property or coverage goal,
 * if some walk did violate the property or reach the goal. `walks` counts such walks.
 */
function dropRefutedNotApplicable<T extends { walks: number; notApplicable?: string | undefined }>(
  result: T,
): T {
  if (result.walks === 0) return result;
  const { notApplicable: _, ...rest } = result;
  return rest as T;
}

/**
 * Adds up the counts by rule name. The two lists may differ, because a rule that the system does not declare
 * appears only in the reports of the shards in which it fired.
 */
function mergeRuleCounts(
  left: SimulationReport['rules'],
  right: SimulationReport['rules'],
): SimulationReport['rules'] {
  const names = [...new Set([...left, ...right].map(({ name }) => name))].sort();
  return names.map((name) => {
    const [leftRule, rightRule] = [left, right].map((rules) => rules.find((rule) => rule.name === name));
    // `idle` is the declared reason why the rule cannot fire.
    const idle = leftRule?.idle ?? rightRule?.idle;
    const walks = (leftRule?.walks ?? 0) + (rightRule?.walks ?? 0);
    return { name, walks, ...(idle === undefined ? {} : { idle }) };
  });
}
