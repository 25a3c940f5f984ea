/**
 * Explains a liveness violation by the steps that are enabled at the end of its run but never taken there.
 */

import { canonical } from '../json/canonical.ts';
import {
  actionEventOf,
  describeStepByDefault,
  formatExplanation,
  formatList,
  formatNamedSteps,
  isFault,
} from '../report/describe-step.ts';
import type { Liveness, LocalStep, NamedStep } from '../system/system.ts';

/** The steps that are enabled in the cycle of a fair run, or in its last state, and are not taken there. */
export interface UntakenSteps<S, M, E> {
  /** The steps that would change the state, but may be postponed forever because they are not due. */
  readonly postponed: readonly LocalStep<S, M, E>[];
  /** The steps that would not change the state, and that the run has not taken earlier either. */
  readonly idle: readonly LocalStep<S, M, E>[];
}

/** An enabled step, and whether it would change the state. */
export interface EnabledStep<S, M, E> {
  readonly step: LocalStep<S, M, E>;
  readonly changes: boolean;
}

/** What a liveness property itself tells about the end of a run that violates it. */
export interface Diagnosis {
  /** The text that the goal has returned. */
  readonly explanation: string | undefined;
  /** The fair steps that are enabled nowhere in the cycle, because they would change nothing. */
  readonly ineffective: readonly NamedStep[];
}

export function findIneffectiveSteps<S, M, E>(
  { expectedSteps = [] }: Liveness<S, M, E>,
  enabledSteps: readonly EnabledStep<S, M, E>[],
): NamedStep[] {
  const ownerOf = (step: LocalStep<S, M, E>) => actionEventOf(step)?.actors[0] ?? step.actor;
  return expectedSteps.filter(
    ({ actor, rule }) => !enabledSteps.some(({ step }) => step.rule === rule && ownerOf(step) === actor),
  );
}

/** A description lists at most this many postponed steps, and at most this many idle steps. */
const MAX_LISTED_STEPS = 4;

/**
 * Returns the enabled steps that a run leaves untaken, each step once. Faults, such as crashes, are ignored.
 *
 * @param run all steps of the run, including the cycle at its end
 * @param cycleLength the number of steps in the cycle
 * @param enabledSteps the steps enabled in the states of the cycle, or in the last state if there is no cycle
 */
export function findUntakenSteps<S, M, E>(
  run: readonly LocalStep<S, M, E>[],
  cycleLength: number,
  enabledSteps: readonly EnabledStep<S, M, E>[],
): UntakenSteps<S, M, E> {
  const excludedKeys = new Set(run.slice(run.length - cycleLength).map(stepKey));
  // Returns the steps that are not excluded yet, and excludes them from later calls.
  const collectSteps = (shouldChangeState: boolean) => {
    const stepsByKey = new Map<string, LocalStep<S, M, E>>();
    for (const { step, changes } of enabledSteps)
      if (changes === shouldChangeState && !isFault(step) && !excludedKeys.has(stepKey(step)))
        stepsByKey.set(stepKey(step), step);
    for (const key of stepsByKey.keys()) excludedKeys.add(key);
    return [...stepsByKey.values()];
  };

  const postponed = collectSteps(/* shouldChangeState */ true);
  // A step that the run has already taken, such as a duplicate delivery, is not worth listing as idle.
  for (const step of run) excludedKeys.add(stepKey(step));
  return { postponed, idle: collectSteps(/* shouldChangeState */ false) };
}

/**
 * Returns the identity of a step for the purpose of fairness: its actor and event, or its action and that
 * action's actors. The outcome of the step does not matter.
 */
export function stepKey(step: LocalStep<unknown, unknown, unknown>): string {
  const action = actionEventOf(step);
  return canonical(action ? [action.name, action.actors] : [step.actor, step.event]);
}

export const isCrash = ({ event }: LocalStep<unknown, unknown, unknown>): boolean =>
  (event as { type?: unknown }).type === 'crash';

const RECURRENCE_FAILURES = {
  'always-eventually': 'the goal is never true again',
  'eventually-always': 'the goal does not stay true',
};

/** Describes a liveness violation in words. `cycleLength` is 0 if the run simply ends. */
export function describeLivenessViolation<S, M, E>(
  { whenever, recurrence }: Pick<Liveness<S, M, E>, 'whenever' | 'recurrence'>,
  cycleLength: number,
  { postponed, idle }: UntakenSteps<S, M, E>,
  { explanation, ineffective }: Diagnosis,
  describe: (step: LocalStep<S, M, E>) => string = describeStepByDefault,
): string {
  const stepsRepeat = cycleLength === 1 ? 'step repeats' : `${cycleLength} steps repeat`;
  const ending =
    cycleLength === 0
      ? 'the run may end here, because fairness requires no further step'
      : `the last ${stepsRepeat} forever`;
  const formatSteps = (heading: string, steps: readonly LocalStep<S, M, E>[]) =>
    formatList(heading, [...new Set(steps.map(describe))].sort(), MAX_LISTED_STEPS);
  const failure = recurrence
    ? RECURRENCE_FAILURES[recurrence]
    : `the goal has not been reached${whenever ? ' since the condition became true' : ''}`;
  return [
    `${failure}${formatExplanation(explanation)}, and ${ending}`,
    formatNamedSteps('Fair steps without effect', ineffective),
    formatSteps('Fairness does not force these steps', postponed),
    formatSteps('Enabled but without effect', idle),
  ].join('');
}
