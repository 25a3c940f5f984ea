/** Searches the states around a run. A change that only moves a bug by some steps leaves the bug close to its run. */
import {
  canonical,
  type Envelope,
  type ReferenceState,
  type ReferenceStep,
  type System,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';
import { findViolationOfReplay } from './violation.ts';

/** Without this limit, a design with one step in each state would be followed very far, through ever larger states. */
const MAX_FURTHER_STEPS = 30;

export interface Neighbourhood<S, M extends Envelope, E> {
  /** The number of states that the search has met besides those of the run. */
  readonly size: number;
  /** The steps from the initial state to a violation, if there is one. */
  readonly violating?: readonly ReferenceStep<S, M, E>[];
}

/**
 * Searches breadth-first from all states of a run, the last one first, until it has met `maxSize` further states.
 *
 * @param system has only properties that one state or one step can violate
 */
export function searchAround<S, M extends Envelope, E>(
  system: System<S, M, E>,
  initialState: ReferenceState<S, M>,
  taken: readonly ReferenceStep<S, M, E>[],
  maxSize: number,
): Neighbourhood<S, M, E> {
  const runsByState = new Map<string, readonly ReferenceStep<S, M, E>[]>();
  for (let length = taken.length; length >= 0; length--)
    runsByState.set(canonical(taken[length - 1]?.next ?? initialState), taken.slice(0, length));
  const startCount = runsByState.size;
  // The iterator of a Map also yields the entries that are added during the loop.
  for (const run of runsByState.values()) {
    for (const step of stepsFromUnvalidated(system, run.at(-1)?.next ?? initialState)) {
      const size = runsByState.size - startCount;
      if (size === maxSize) return { size };
      const steps = [...run, step];
      const isViolated = system.properties.some(
        (property) =>
          findViolationOfReplay(system, property, { initialState, steps, repeated: 0 }) !== undefined,
      );
      if (isViolated) return { size, violating: steps };
      if (steps.length < taken.length + MAX_FURTHER_STEPS)
        runsByState.getOrInsert(canonical(step.next), steps);
    }
  }
  return { size: runsByState.size - startCount };
}
