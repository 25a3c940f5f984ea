/**
 * Builds the runs of the explorer, in which the user picks one step at a time, and encodes these runs for
 * URLs. The steps come from the reference checker, whose functions have the suffix `Unvalidated` because they
 * do not validate the system. A run is a list of `Moment`s, and is determined by the index of the `Choice`
 * that was taken at each moment.
 */

import {
  type CounterexampleStep,
  canonical,
  describeStep,
  describeStepByDefault,
  type Envelope,
  initialStateUnvalidated,
  isOfKindUnvalidated,
  type ReferenceState,
  type ReferenceStep,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';
import { InputError } from '../support/input-error.ts';
import type { AnySystem } from '../systems/registry.ts';
import { findViolationAfterStep } from './follow.ts';

type State = ReferenceState<unknown, Envelope>;
type Step = ReferenceStep<unknown, Envelope, unknown>;

/** An enabled step that the user can pick. `actor` and `event` are those of its first local step. */
export interface Choice {
  readonly actor: string;
  /** The event, as JSON with sorted keys. */
  readonly event: string;
  /** The description of the step. */
  readonly text: string;
  /** The step itself, with the state that it leads to. */
  readonly referenceStep: Step;
}

/** A point in a run: a state, how the run got there, and how it can go on. */
export interface Moment {
  readonly state: State;
  /** The step that led here; absent in the initial state. */
  readonly step?: CounterexampleStep;
  /** The same step, as the reference checker has taken it. */
  readonly referenceStep?: Step;
  /** The steps that the explorer offers. */
  readonly choices: readonly Choice[];
  /**
   * The other enabled steps, which change nothing. A counterexample to liveness may repeat such a step forever. Their
   * indices follow those of `choices`.
   */
  readonly idleChoices: readonly Choice[];
  /**
   * The descriptions of the violations in this state or in the step that led here, keyed by property name.
   */
  readonly violations: Readonly<Record<string, string>>;
  /** The names of the coverage goals that are reached in this state or by the step that led here. */
  readonly reachedGoals: readonly string[];
}

/** Returns the moment at which every run starts. */
export function firstMoment(system: AnySystem): Moment {
  return createMoment(system, initialStateUnvalidated(system));
}

/** Returns the moment after a choice. `stepNumber` is the position of the step in the run, counted from 1. */
export function momentAfter(system: AnySystem, stepNumber: number, { referenceStep }: Choice): Moment {
  return {
    ...createMoment(system, referenceStep.next, referenceStep),
    step: describeStep(system, referenceStep, stepNumber),
    referenceStep,
  };
}

/** Yields the moments of the run that takes the choices with the given indices. The run ends early at an invalid index. */
export function* generateMoments(system: AnySystem, choiceIndices: readonly number[]): Generator<Moment> {
  let moment = firstMoment(system);
  yield moment;
  for (const [index, choiceIndex] of choiceIndices.entries()) {
    const choice = allChoicesOf(moment)[choiceIndex];
    if (!choice) return;
    moment = momentAfter(system, index + 1, choice);
    yield moment;
  }
}

export const replayChoices = (system: AnySystem, choiceIndices: readonly number[]): Moment[] => [
  ...generateMoments(system, choiceIndices),
];

/**
 * Replays the steps of a report. Returns the run, and the index of each choice that was taken.
 *
 * @throws Error if a step is not enabled
 */
export function replay(system: AnySystem, steps: readonly Pick<Choice, 'actor' | 'event'>[]) {
  const run = [firstMoment(system)];
  const choiceIndices: number[] = [];
  for (const { actor, event } of steps) {
    const choices = allChoicesOf(run.at(-1)!);
    const choice = choices.find((each) => each.actor === actor && each.event === event);
    if (!choice)
      throw new Error(`the explorer cannot take step ${run.length} of this run of ${steps.length} steps`);
    choiceIndices.push(choices.indexOf(choice));
    run.push(momentAfter(system, run.length, choice));
  }
  return { run, choiceIndices };
}

const allChoicesOf = ({ choices, idleChoices }: Moment) => [...choices, ...idleChoices];

function createMoment(system: AnySystem, state: State, lastStep?: Step): Moment {
  const violations = system.properties.flatMap((property) => {
    const message = findViolationAfterStep(property, state, lastStep);
    return message === undefined ? [] : [[property.name, message] as const];
  });
  const reachedGoals = (system.coverageGoals ?? []).filter((goal) => isGoalReached(goal, state, lastStep));
  return {
    state,
    ...listChoices(system, state),
    violations: Object.fromEntries(violations),
    reachedGoals: reachedGoals.map(({ name }) => name),
  };
}

/**
 * Returns the enabled steps. A step that changes nothing is offered only if it
 * reaches a coverage goal or violates a property. For example, the refusal of a request can be a coverage
 * goal.
 */
function listChoices(system: AnySystem, state: State): Pick<Moment, 'choices' | 'idleChoices'> {
  const stateJson = canonical(state);
  const describe = system.describe ?? describeStepByDefault;
  const enabled = stepsFromUnvalidated(system, state).flatMap((taken) => {
    const [first] = taken.steps;
    if (!first) return [];
    const text = taken.steps.map((step) => describe(step)).join('; ');
    return [{ actor: first.actor, event: canonical(first.event), text, referenceStep: taken }];
  });

  const choices = enabled.filter(
    ({ referenceStep }) =>
      canonical(referenceStep.next) !== stateJson || reachesGoalOrViolates(system, referenceStep),
  );
  return {
    choices: tellApart(system, choices),
    idleChoices: enabled.filter((choice) => !choices.includes(choice)),
  };
}

/** Where several choices have the same description, adds what tells them apart. */
function tellApart(system: AnySystem, choices: readonly Choice[]): Choice[] {
  return choices.map((choice) => {
    const lookalikes = choices.filter(({ text }) => text === choice.text);
    return lookalikes.length === 1
      ? choice
      : { ...choice, text: `${choice.text} (${describeDifference(system, choice, lookalikes)})` };
  });
}

/**
 * Describes the fields in which the message that a choice receives differs from its lookalikes' messages. The
 * *lookalikes* are the choices that have the same description as this choice.
 */
function describeDifference(
  { show = canonical }: AnySystem,
  choice: Choice,
  lookalikes: readonly Choice[],
): string {
  const messageOf = ({ referenceStep }: Choice): Readonly<Record<string, unknown>> => {
    const event = referenceStep.steps[0]?.event as { readonly message?: Readonly<Record<string, unknown>> };
    return event.message ?? {};
  };
  const toJson = (value: unknown) => canonical(value ?? null);
  return Object.entries(messageOf(choice))
    .filter(([name, value]) =>
      lookalikes.some((lookalike) => toJson(messageOf(lookalike)[name]) !== toJson(value)),
    )
    .map(([name, value]) => `${name} ${show(value)}`)
    .join(', ');
}

/**
 * Returns whether a step by itself reaches a coverage goal or violates a property. A goal has `notApplicable`
 * if the system is too small to reach it. A goal's `step` returns a boolean, and a property's `step`
 * describes a violation or returns undefined.
 */
function reachesGoalOrViolates({ properties, coverageGoals = [] }: AnySystem, { steps }: Step): boolean {
  return steps.some(
    (localStep) =>
      coverageGoals.some(({ step, notApplicable }) => notApplicable === undefined && step?.(localStep)) ||
      properties.some(({ step }) => step?.(localStep) !== undefined),
  );
}

/**
 * Returns whether a coverage goal is reached: the last step is one that the goal asks for, or the state
 * satisfies the goal's condition on states, which `isOfKindUnvalidated` evaluates. A goal for which the
 * system is too small (`notApplicable`) is never reached.
 */
function isGoalReached(
  { state: goalPredicate, step: isGoalStep, notApplicable }: NonNullable<AnySystem['coverageGoals']>[number],
  state: State,
  lastStep?: Step,
): boolean {
  if (notApplicable !== undefined) return false;
  if (lastStep?.steps.some((localStep) => isGoalStep?.(localStep))) return true;
  return goalPredicate !== undefined && isOfKindUnvalidated(goalPredicate, state);
}

/**
 * Encodes a run for a link, as in `0.2.1_k3x9a`: the indices of the choices, and a checksum of the steps.
 * The checksum reveals when the indices have come to mean other steps.
 */
export function encodeRun(run: readonly Moment[], choiceIndices: readonly number[]): string {
  return choiceIndices.length === 0 ? '' : `${choiceIndices.join('.')}_${computeChecksum(run)}`;
}

/** The page keeps the states and the choices of every step, so a longer run could exhaust its memory. */
const MAX_LINKED_STEPS = 5000;

/** @throws InputError if the encoded run is too long */
export function parseChoiceIndices(text: string): number[] {
  const [indicesText = ''] = text.split('_');
  const choiceIndices = indicesText === '' ? [] : indicesText.split('.').map(Number);
  if (choiceIndices.length > MAX_LINKED_STEPS)
    throw new InputError(
      `the run in this link has ${choiceIndices.length} steps, but the explorer shows at most ${MAX_LINKED_STEPS}`,
    );
  return choiceIndices;
}

/**
 * Replays a run that `encodeRun` has encoded. Returns the run, and the index of each choice that was taken.
 *
 * @param replayed the run, if the caller has already taken the choices
 * @throws InputError if the text is not a run of this system, whose rules may have changed since the link was made
 */
export function decodeRun(
  system: AnySystem,
  text: string,
  replayed?: Moment[],
): { run: Moment[]; choiceIndices: number[] } {
  const [, checksum] = text.split('_');
  const choiceIndices = parseChoiceIndices(text);
  const run = replayed ?? replayChoices(system, choiceIndices);
  if (
    run.length !== choiceIndices.length + 1 ||
    (choiceIndices.length > 0 && computeChecksum(run) !== checksum)
  )
    throw new InputError('this link was made for another system, or for an older version of this system');
  return { run, choiceIndices };
}

const FNV_OFFSET_BASIS = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** Hashes the actors and events of a run's steps with 32-bit FNV-1a, and returns the hash in base 36. */
function computeChecksum(run: readonly Moment[]): string {
  let hash = FNV_OFFSET_BASIS;
  for (const { step } of run) {
    for (const character of step ? canonical([step.actor, step.event]) : '')
      hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), FNV_PRIME);
  }
  return (hash >>> 0).toString(36);
}
