/**
 * Decides the properties about whole runs as part of `check`: liveness (`eventually`) and scripted runs
 * (`possibleRun`). Each gets its own search after the main search, and its result is added to the report.
 */

import { createThrottledYield } from '../search/pacing.ts';
import { describeStep } from '../system/describe-step.ts';
import type { DraftReport } from '../system/draft-report.ts';
import { verifyPurity } from '../system/fresh-realm.ts';
import type { Counterexample, Report } from '../system/report.ts';
import type { StopReason } from '../system/stop-reason.ts';
import type { Envelope, Property, System } from '../system/system.ts';
import { type WrappedSystem, wrapWithProperties } from '../system/wrap-system.ts';
import { type LivenessResult, searchEventually } from './eventually.ts';
import type { Lasso } from './lasso.ts';
import { findImpossibleStep } from './possible-run.ts';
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
 *
 * @param checkLimits returns the reason to stop at a given number of states, or null to go on
 */
export async function addRunResults<S, M extends Envelope, E>(
  baseReport: DraftReport,
  system: System<S, M, E>,
  runProperties: readonly Property<S, M, E>[],
  checkLimits: (stateCount: number) => StopReason | null,
): Promise<DraftReport> {
  let report = baseReport;
  for (const property of runProperties) {
    const { name, kind, statement } = property;
    const { row, warning, ...fields }: Decision =
      report.verdict === 'holds'
        ? await decide(system, property, checkLimits)
        : { row: { verdict: 'incomplete' } };
    report = {
      ...report,
      ...fields,
      verdict: report.verdict === 'holds' ? row.verdict : report.verdict,
      properties: [...report.properties, { name, kind, statement, ...row }],
      ...(warning !== undefined && { warnings: [...(report.warnings ?? []), warning] }),
    };
  }
  return report;
}

async function decide<S, M extends Envelope, E>(
  system: System<S, M, E>,
  property: Property<S, M, E>,
  checkLimits: (stateCount: number) => StopReason | null,
): Promise<Decision> {
  // `notApplicable` says why this configuration is too small for the property, which then holds trivially.
  const { name, notApplicable, possibleRun } = property;
  if (notApplicable !== undefined) return { row: { verdict: 'holds', notApplicable } };
  const wrapped = wrapWithProperties(system, [property]);
  if (possibleRun) {
    const counterexample = findImpossibleStep(
      wrapped.system,
      wrapped.system.properties[0] as typeof property,
    );
    return counterexample
      ? { row: { verdict: 'violated', length: counterexample.length }, counterexample }
      : { row: { verdict: 'holds' } };
  }

  const result = await decideLiveness(wrapped, checkLimits);
  // Only a stop reason has a `kind`.
  if ('kind' in result) return { row: { verdict: 'incomplete' }, stopped: result };
  const { lasso, triviality } = result;
  const assumptions = [...result.assumptions];
  if (!lasso)
    return {
      row: { verdict: 'holds', assumptions },
      warning: triviality && `property "${name}" is trivially true, because ${triviality}`,
    };
  const counterexample = describeLasso(system, property, lasso);
  return { row: { verdict: 'violated', length: counterexample.length, assumptions }, counterexample };
}

/** Runs the liveness search for the system's one property. Returns its result, or why it stopped early. */
async function decideLiveness<S, M extends Envelope, E>(
  { gateway, system }: WrappedSystem<S, M, E>,
  checkLimits: (stateCount: number) => StopReason | null,
): Promise<LivenessResult<S, M, E> | StopReason> {
  const search = searchEventually(system);
  const throttledYield = createThrottledYield();
  for (;;) {
    // `value` is the number of states so far while the search runs, and the result once it is done.
    const { done, value } = search.next();
    if (done) {
      const getStopReason = () => checkLimits(value.distinctStates);
      // Repeat the calls to detect impure functions: first here, and then in a worker thread that loads the
      // system's module again, if one is set up. `isViolated` would skip that worker. It is false even after
      // a violation, because a liveness violation depends on all calls, not only on those in its run.
      const isRepetitionComplete = await verifyPurity(
        gateway,
        throttledYield,
        () => getStopReason() !== null,
        /* isViolated */ false,
      );
      // `holds` needs the complete repetition. A limit that has cut it short stays exceeded, so this returns
      // the stop reason, and `?? value` only satisfies the type checker.
      if (!isRepetitionComplete && value.verdict === 'holds') return getStopReason() ?? value;
      return value.stopped ?? value;
    }
    await throttledYield();
    const reason = checkLimits(value);
    if (reason !== null) return reason;
  }
}

/**
 * Converts a lasso, which is a path followed by a cycle, to the counterexample of a report, whose last
 * `repeated` steps are the cycle. `untakenSteps` holds the steps that are enabled at the end of the run but
 * not taken there.
 */
function describeLasso<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { name, statement, eventually }: Property<S, M, E>,
  { initial, steps, cycle, ...untakenSteps }: Lasso<S, M, E>,
): Counterexample {
  const run = [...steps, ...cycle];
  const repeated = cycle.length;
  return {
    property: name,
    statement,
    length: run.length,
    repeated,
    // The initial state is reported only if the system declares several.
    ...(system.initials && { initial: initial as Counterexample['initial'] }),
    steps: run.map((localSteps, index) => describeStep(system, { steps: localSteps }, index + 1)),
    // `facts` is the published name for the description of the violation.
    facts: describeLivenessViolation(eventually ?? {}, repeated, untakenSteps, system.describe),
  };
}
