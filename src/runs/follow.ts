/**
 * Replays the steps that a report has recorded, with the reference checker. The functions with the suffix
 * `Unvalidated` are the reference checker's, without its validation of the system.
 */

import {
  canonical,
  type Envelope,
  initialStatesUnvalidated,
  initialStateUnvalidated,
  type Property,
  type ReferenceState,
  type ReferenceStep,
  type System,
  stepsFromUnvalidated,
  toTaggedJson,
  violationUnvalidated,
} from '../../model-check/internal.ts';
import { replaceLoneSurrogates } from '../support/escape.ts';

/** The actor and the event of a step, as a report records them. */
export interface RecordedStep {
  readonly actor: string;
  readonly event: unknown;
}

/**
 * Takes the recorded steps one after the other, and yields each with the state that it leads to. Stops early,
 * without an error, at the first step that is not enabled.
 *
 * @param initial the state to start in; by default, the system's first initial state
 */
export function* followRecordedSteps<S, M extends Envelope, E>(
  system: System<S, M, E>,
  steps: readonly RecordedStep[],
  initial = initialStateUnvalidated(system),
): Generator<ReferenceStep<S, M, E>, void> {
  let state: ReferenceState<S, M> = initial;
  for (const recorded of steps) {
    const matchingStep = findRecordedStep(stepsFromUnvalidated(system, state), recorded);
    if (!matchingStep) return;
    yield matchingStep;
    state = matchingStep.next;
  }
}

/** A step in which several actors take part is identified by the first of its local `steps`. */
export function findRecordedStep<S, M extends Envelope, E>(
  enabled: readonly ReferenceStep<S, M, E>[],
  { actor, event }: RecordedStep,
): ReferenceStep<S, M, E> | undefined {
  const key = toComparisonKey([actor, event]);
  return enabled.find(({ steps: [first] }) => first && toComparisonKey([first.actor, first.event]) === key);
}

/**
 * Returns the initial state in which a recorded run starts, or undefined if the system has no such state.
 *
 * @param recordedStates the initial state of each actor. If it is undefined, the first initial state is used.
 */
export function findRecordedInitialState<S, M extends Envelope, E>(
  system: System<S, M, E>,
  recordedStates: Readonly<Record<string, unknown>> | undefined,
): ReferenceState<S, M> | undefined {
  if (!recordedStates) return initialStateUnvalidated(system);
  const actorStatesOf = ({ actors }: ReferenceState<S, M>) =>
    Object.fromEntries(Object.entries(actors).map(([name, { state }]) => [name, state]));
  return initialStatesUnvalidated(system).find(
    (state) => toComparisonKey(actorStatesOf(state)) === toComparisonKey(recordedStates),
  );
}

/**
 * Returns a string by which a value can be compared with its copy in a report. This is the value's JSON with
 * sorted keys, in which lone UTF-16 surrogates are replaced, as they are in a report.
 */
export const toComparisonKey = (value: unknown): string =>
  replaceLoneSurrogates(canonical(toTaggedJson(value)));

/**
 * Checks a property's `clauses` in a state, and its condition `step` on each local step that led to the
 * state. Returns a description of the violation, or undefined if there is none.
 *
 * @param lastStep the step that led to the state; undefined for an initial state
 */
export function findViolationAfterStep<S, M extends Envelope, E>(
  property: Property<S, M, E>,
  state: ReferenceState<S, M>,
  lastStep: ReferenceStep<S, M, E> | undefined,
): string | undefined {
  return (
    lastStep?.steps.map((localStep) => property.step?.(localStep)).find((message) => message !== undefined) ??
    property.clauses
      ?.map((clause) => violationUnvalidated(clause, state))
      .find((message) => message !== undefined)
  );
}
