/** Checks the properties and the coverage goals in each state that the simple checker visits. */
import { describeDeadlock, isFault } from '../report/describe-step.ts';
import type { Envelope, LocalStep, Property, System } from '../system/system.ts';
import {
  canonicalText,
  deepCopy,
  evaluateFact,
  explainUnvalidated,
  isOfKindUnvalidated,
  isWithinConstraints,
  type ReferenceState,
  violationUnvalidated,
} from './state.ts';
import { stepsFromUnvalidated } from './steps.ts';

export class Findings<S, M extends Envelope, E> {
  /** The length of the shortest run that violates each property, or reaches each goal, by name. */
  readonly lengths = new Map<string, number>();
  private readonly system: System<S, M, E>;

  constructor(system: System<S, M, E>) {
    this.system = system;
  }

  record(name: string, length: number): void {
    this.lengths.set(name, Math.min(length, this.lengths.get(name) ?? length));
  }

  /** Checks a state at the end of a run of `length` steps. */
  checkState(state: ReferenceState<S, M>, length: number): void {
    for (const property of this.system.properties) {
      const { name, clauses = [] } = property;
      if (clauses.some((clause) => violationUnvalidated(clause, state) !== undefined))
        this.record(name, length);
      if (findDeadlock(this.system, property, state) !== undefined) this.record(name, length);
    }
    for (const { name, state: goal } of this.system.coverageGoals ?? []) {
      if (!goal || !isOfKindUnvalidated(goal, state)) continue;
      const values = goal.facts.map((fact) => evaluateFact(fact, state));
      // `extra` is the number of further steps that the goal declares to be needed from this state.
      this.record(name, length + (goal.extra?.(...values) ?? 0));
    }
  }

  /** Checks the last step of a run, as a change of the global state. */
  checkGlobalStep(from: ReferenceState<S, M>, to: ReferenceState<S, M>, length: number): void {
    for (const property of this.system.properties)
      if (findGlobalStepViolation(property, from, to) !== undefined) this.record(property.name, length);
  }

  /** Checks what one actor does in the last step of a run. */
  checkLocalStep(step: LocalStep<S, M, E>, length: number): void {
    for (const property of this.system.properties)
      if (property.step?.(deepCopy(step)) !== undefined) this.record(property.name, length);
    for (const goal of this.system.coverageGoals ?? [])
      if (goal.step?.(deepCopy(step))) this.record(goal.name, length);
  }
}

/** Returns a description of the deadlock if a state violates the `finalStates` of a property. */
export function findDeadlock<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { finalStates }: Property<S, M, E>,
  state: ReferenceState<S, M>,
): string | undefined {
  if (!finalStates || !isWithinConstraints(system, state) || isOfKindUnvalidated(finalStates, state))
    return undefined;
  const textOf = ({ actors, links = {} }: ReferenceState<S, M>) => canonicalText([actors, links]);
  const canMove = stepsFromUnvalidated(system, state).some(
    ({ steps, next }) => !steps.some(isFault) && textOf(next) !== textOf(state),
  );
  const states = system.actors.map(({ name }) => [name, state.actors[name]?.state]);
  if (canMove) return undefined;
  return describeDeadlock(
    Object.fromEntries(states),
    explainUnvalidated(finalStates, state),
    finalStates.expectedSteps,
  );
}

/** Returns a description of the violation if the step between two states violates a property's `globalStep`. */
export function findGlobalStepViolation<S, M extends Envelope, E>(
  { globalStep }: Property<S, M, E>,
  from: ReferenceState<S, M>,
  to: ReferenceState<S, M>,
): string | undefined {
  if (!globalStep) return undefined;
  const before = globalStep.facts.map((fact) => evaluateFact(fact, from));
  const after = globalStep.facts.map((fact) => evaluateFact(fact, to));
  return canonicalText(before) === canonicalText(after) ? undefined : globalStep.check(before, after);
}
