/** Decides with the reference checker whether a run violates a property of any kind. */
import {
  type Counterexample,
  describeStep,
  type Envelope,
  findDeadlock,
  findGlobalStepViolation,
  findImpossibleStep,
  isOfKindUnvalidated,
  leadsToUnvalidated,
  OUT_OF_REACH,
  type Property,
  type ReferenceState,
  type ReferenceStep,
  type System,
} from '../../model-check/internal.ts';
import { LimitError } from '../support/input-error.ts';
import { findViolationAfterStep } from './follow.ts';
import { confirmLivenessViolation } from './liveness.ts';

export interface TakenRun<S, M extends Envelope, E> {
  readonly initialState: ReferenceState<S, M>;
  /** The initial state as the report has recorded it. */
  readonly initial?: Counterexample['initial'];
  readonly steps: readonly ReferenceStep<S, M, E>[];
  /** The number of final steps that repeat forever. It matters only for a liveness property. */
  readonly repeated: number;
}

/** The most states that `synod replay` explores to confirm that a goal is unreachable. */
const MAX_REPLAYED_LATER_STATES = 20_000;

/** Means that more states can follow a run than may be explored. */
export const TOO_MANY_STATES = Symbol('too many states');

/**
 * Returns a description of the violation at the end of a run, or undefined if there is none.
 *
 * @param maxLaterStates the most states to explore for an `alwaysReachable` property
 */
export function findViolationOfRun<S, M extends Envelope, E>(
  system: System<S, M, E>,
  property: Property<S, M, E>,
  { initialState, steps, repeated }: TakenRun<S, M, E>,
  maxLaterStates: number,
): string | undefined | typeof TOO_MANY_STATES {
  const states = [initialState, ...steps.map(({ next }) => next)];
  const finalState = states.at(-1)!;
  const { alwaysReachable, eventually } = property;
  if (alwaysReachable) return confirmUnreachable(system, alwaysReachable, finalState, maxLaterStates);
  if (eventually) return confirmLivenessViolation(system, eventually, states, steps, repeated);
  if (property.possibleRun) return findImpossibleStep(system, property)?.facts;
  if (property.finalStates) return findDeadlock(system, property, finalState);
  if (property.globalStep) return findGlobalStepViolation(property, states.at(-2) ?? finalState, finalState);
  return findViolationAfterStep(property, finalState, steps.at(-1));
}

/**
 * Returns the run as a counterexample, if it violates the property.
 *
 * @param place names the report in the error
 * @throws LimitError if too many states can follow the run
 */
export function toCounterexample<S, M extends Envelope, E>(
  system: System<S, M, E>,
  property: Property<S, M, E>,
  run: TakenRun<S, M, E>,
  place?: string,
): Counterexample | undefined {
  const facts = findViolationOfRun(system, property, run, MAX_REPLAYED_LATER_STATES);
  if (facts === undefined) return undefined;
  if (facts === TOO_MANY_STATES) {
    const problem = `cannot confirm the violation: more than ${MAX_REPLAYED_LATER_STATES} states can follow the last step, too many for a replay to explore`;
    throw new LimitError(place === undefined ? problem : `${place}: ${problem}`);
  }
  return {
    property: property.name,
    statement: property.statement,
    length: run.steps.length,
    steps: run.steps.map((step, index) => describeStep(system, step, index + 1)),
    facts,
    ...(run.initial && { initial: run.initial }),
    ...(property.eventually && { repeated: run.repeated }),
  };
}

/** Returns undefined if the goal is reachable, or if the property's condition `unless` exempts the state. */
function confirmUnreachable<S, M extends Envelope, E>(
  system: System<S, M, E>,
  goal: NonNullable<Property<S, M, E>['alwaysReachable']>,
  state: ReferenceState<S, M>,
  maxLaterStates: number,
): string | undefined | typeof TOO_MANY_STATES {
  if (goal.unless && isOfKindUnvalidated(goal.unless, state)) return undefined;
  const result = leadsToUnvalidated(system, state, goal, maxLaterStates);
  if (!result) return TOO_MANY_STATES;
  const { leads: canReachGoal, met: exploredCount } = result;
  return canReachGoal
    ? undefined
    : `${OUT_OF_REACH} (all later states explored: ${exploredCount} ${exploredCount === 1 ? 'state' : 'states'}, this one included)`;
}
