/**
 * Decides the properties about whole runs as part of `check`: liveness (`eventually`) and scripted runs
 * (`possibleRun`). Each gets its own search after the main search, and its result is added to the report.
 */

import { type Recordings, verifyPurity } from '../gateway/fresh-realm.ts';
import { areInterchangeableFunctions } from '../gateway/standalone.ts';
import { wrapWithProperties } from '../gateway/wrap-system.ts';
import type { Reuse } from '../purity/reuse.ts';
import { describeStep, toReported } from '../report/describe-step.ts';
import type { DraftReport } from '../report/draft-report.ts';
import type { Counterexample, Report } from '../report/report.ts';
import type { StopReason } from '../report/stop-reason.ts';
import { addWarnings } from '../report/warnings.ts';
import { createThrottledYield, MIN_TURN_MS } from '../search/pacing.ts';
import type { Envelope, Liveness, Property, System } from '../system/system.ts';
import type { KnownOutcomes } from '../tables/outcomes.ts';
import { isSatisfiedOnce, type LivenessResult, LivenessSearch } from './eventually.ts';
import type { Lasso } from './lasso.ts';
import { findImpossibleStep } from './possible-run.ts';
import type { SubstituteFactory } from './step-graph.ts';
import { describeLivenessViolation } from './untaken-steps.ts';

/** Splits off the properties about whole runs. Returns them, and the system without them for the main search. */
export function splitOffRunProperties<S, M extends Envelope, E>(system: System<S, M, E>) {
  const isAboutRuns = ({ eventually, possibleRun }: Property<S, M, E>) =>
    (eventually ?? possibleRun) !== undefined;
  return {
    safetySystem: { ...system, properties: system.properties.filter((property) => !isAboutRuns(property)) },
    runProperties: system.properties.filter(isAboutRuns),
  };
}

/** What the searches for the properties about whole runs get from the check. */
interface RunContext<S, M, E> {
  /** Returns the reason to stop at a given number of states, or null to go on. */
  readonly checkLimits: (stateCount: number) => StopReason | null;
  readonly recordings: Recordings | undefined;
  /** The outcomes of the main search, if it has explored all actors. */
  readonly known: KnownOutcomes<S, M, E> | undefined;
  readonly createSubstitute: SubstituteFactory | undefined;
  readonly reuse: Reuse;
}

/** The fields that deciding one property sets, in its row and in the report. */
interface Decision {
  readonly row: Pick<Report['properties'][number], 'verdict' | 'length' | 'notApplicable' | 'assumptions'>;
  readonly counterexample?: Counterexample;
  readonly stopped?: StopReason;
  readonly warning?: string | undefined;
}

/**
 * Returns the report with the results of the properties about whole runs added. A property is decided only while
 * the report's verdict is `holds`, that is, if every state was explored and nothing has been violated.
 */
export async function addRunResults<S, M extends Envelope, E>(
  baseReport: DraftReport,
  system: System<S, M, E>,
  runProperties: readonly Property<S, M, E>[],
  context: RunContext<S, M, E>,
): Promise<DraftReport> {
  let report = baseReport;
  for (const group of groupByFairness(runProperties)) {
    const decisions = report.verdict === 'holds' ? await decideGroup(system, group, context) : [];
    for (const [index, { name, kind, statement, notApplicable }] of group.entries()) {
      const undecided: Decision = {
        row: { verdict: 'incomplete', ...(notApplicable !== undefined && { notApplicable }) },
      };
      const { row, warning, ...fields } = decisions[index] ?? undecided;
      report = {
        ...report,
        ...fields,
        verdict: report.verdict === 'holds' ? row.verdict : report.verdict,
        properties: [...report.properties, { name, kind, statement, ...row }],
      };
      if (warning !== undefined) report = addWarnings(report, [{ name: 'trivial-property', text: warning }]);
    }
  }
  return report;
}

/** Groups consecutive properties that can be decided on one graph. */
function groupByFairness<S, M extends Envelope, E>(
  properties: readonly Property<S, M, E>[],
): Property<S, M, E>[][] {
  const needsWholeGraph = ({ eventually, notApplicable }: Property<S, M, E>) =>
    eventually !== undefined && notApplicable === undefined && !isSatisfiedOnce(eventually);
  const haveSameFairness = (first?: Liveness<S, M, E>, second?: Liveness<S, M, E>) =>
    (['isDue', 'fairness', 'delivery'] as const).every((key) =>
      areInterchangeableFunctions(first?.[key], second?.[key]),
    );
  const groups: Property<S, M, E>[][] = [];
  for (const property of properties) {
    const group = groups.at(-1);
    const leader = group?.[0];
    if (
      leader &&
      needsWholeGraph(leader) &&
      needsWholeGraph(property) &&
      haveSameFairness(leader.eventually, property.eventually)
    )
      group.push(property);
    else groups.push([property]);
  }
  return groups;
}

/** Decides the properties of a group in order, up to the first that does not hold. */
async function decideGroup<S, M extends Envelope, E>(
  declaredSystem: System<S, M, E>,
  group: readonly Property<S, M, E>[],
  { checkLimits, recordings, known, createSubstitute, reuse }: RunContext<S, M, E>,
): Promise<Decision[]> {
  // `notApplicable` says why this configuration is too small for the property, which then holds trivially.
  const { notApplicable, possibleRun } = group[0]!;
  if (notApplicable !== undefined) return [{ row: { verdict: 'holds', notApplicable } }];
  const { gateway, system } = wrapWithProperties(declaredSystem, group);
  if (possibleRun) {
    const counterexample = findImpossibleStep(system, system.properties[0]!);
    if (!counterexample) return [{ row: { verdict: 'holds' } }];
    return [{ row: { verdict: 'violated', length: counterexample.length }, counterexample }];
  }

  const search = reuse.during(
    () =>
      new LivenessSearch(system, /* maxStates */ undefined, known, (graph) =>
        createSubstitute?.(graph, group),
      ),
  );
  const throttledYield = createThrottledYield();
  const decisions: Decision[] = [];
  for (const [index, property] of group.entries()) {
    const task = search.decide(index);
    // Returns the result, the reason to stop, or undefined when it is time to let timers and signals run.
    const takeTurn = () => {
      for (const turnEnd = performance.now() + MIN_TURN_MS; performance.now() < turnEnd;) {
        const { done, value } = task.next();
        if (done) return value;
        const stopped = checkLimits(value);
        if (stopped !== null) return stopped;
      }
      return undefined;
    };
    let result = reuse.during(takeTurn);
    for (; !result; result = reuse.during(takeTurn)) await throttledYield();
    if ('kind' in result) return [{ row: { verdict: 'incomplete' }, stopped: result }];
    decisions.push(toDecision(declaredSystem, property, result));
    if (result.verdict !== 'holds') break;
  }

  // The calls are recorded for the fresh realm even after a violation, because a liveness violation depends on all
  // calls, not only on those in its run.
  const stopped = await verifyPurity(
    gateway,
    throttledYield,
    () => checkLimits(/* stateCount */ 0),
    recordings,
  );
  const isViolated = decisions.some(({ counterexample }) => counterexample);
  return stopped === null || isViolated ? decisions : [{ row: { verdict: 'incomplete' }, stopped }];
}

function toDecision<S, M extends Envelope, E>(
  system: System<S, M, E>,
  property: Property<S, M, E>,
  { stopped, lasso, triviality, assumptions: [...assumptions] }: LivenessResult<S, M, E>,
): Decision {
  if (stopped) return { row: { verdict: 'incomplete' }, stopped };
  const warning = triviality && `property "${property.name}" is trivially true, because ${triviality}`;
  if (!lasso) return { row: { verdict: 'holds', assumptions }, warning };
  const counterexample = describeLasso(system, property, lasso);
  return { row: { verdict: 'violated', length: counterexample.length, assumptions }, counterexample };
}

/**
 * Converts a lasso, which is a path followed by a cycle, to the counterexample of a report, whose last
 * `repeated` steps are the cycle. `untakenSteps` holds the steps that are enabled at the end of the run but
 * not taken there.
 */
function describeLasso<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { name, statement, eventually }: Property<S, M, E>,
  { initial, steps, cycle, diagnosis, ...untakenSteps }: Lasso<S, M, E>,
): Counterexample {
  const run = [...steps, ...cycle];
  const repeated = cycle.length;
  const actors = Object.fromEntries(Object.entries(initial).map(([actor, state]) => [actor, { state }]));
  const described = run.map((localSteps, index) => {
    for (const { actor, after } of localSteps) actors[actor] = after;
    return describeStep(system, { steps: localSteps, next: { actors } }, index + 1);
  });
  return {
    property: name,
    statement,
    length: run.length,
    repeated,
    // The initial state is reported only if the system declares several.
    ...(system.initials && { initial: toReported(initial) as Counterexample['initial'] }),
    steps: described,
    // `facts` is the published name for the description of the violation.
    facts: describeLivenessViolation(eventually ?? {}, repeated, untakenSteps, diagnosis, system.describe),
  };
}
