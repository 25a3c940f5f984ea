/** Searches the states around a run. A change that only moves a bug by some steps leaves the bug close to its run. */
import {
  type Counterexample,
  canonical,
  type Envelope,
  type ReferenceState,
  type ReferenceStep,
  type System,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';

/** Without this limit, a design with one step in each state would be followed very far, through ever larger states. */
const MAX_FURTHER_STEPS = 30;

/**
 * Searches breadth-first from all states of a run, the last one first, until it has met `maxSize` further states.
 *
 * @param judge returns a counterexample if the last state or the last step of a run is a violation
 * @returns the number of further states, and the first counterexample
 */
export function searchAround<S, M extends Envelope, E>(
  system: System<S, M, E>,
  initialState: ReferenceState<S, M>,
  taken: readonly ReferenceStep<S, M, E>[],
  maxSize: number,
  judge: (run: readonly ReferenceStep<S, M, E>[]) => Counterexample | undefined,
): { readonly size: number; readonly found?: Counterexample } {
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
      const found = judge(steps);
      if (found) return { size, found };
      if (steps.length < taken.length + MAX_FURTHER_STEPS)
        runsByState.getOrInsert(canonical(step.next), steps);
    }
  }
  return { size: runsByState.size - startCount };
}
