/**
 * Enforces `Program.budgets`, which limit how often a program takes each type of internal step in one run,
 * for example `{ 'time-out': 1 }`. The counts are kept in the actor's state, in an extra field `taken`. That
 * field is removed before the program is called. The state of a program without budgets is left as it is.
 */
import { previewValue } from '../../support/input-error.ts';
import type { Program, StateWithStepCounts } from './program.ts';

type Budgets = Program['budgets'];

/** Adds the step counts to a state that a program has reported. */
export function withStepCounts(
  budgets: Budgets,
  state: unknown,
  taken: StateWithStepCounts['taken'],
): unknown {
  if (!budgets) return state;
  if (typeof state !== 'object' || state === null || Array.isArray(state) || 'taken' in state)
    throw new Error(
      `state: ${previewValue(state)}: expected an object without the field "taken", since the program has budgets`,
    );
  return { ...state, taken };
}

/** Removes the step counts, and returns the state as the program reported it. */
export function withoutStepCounts(budgets: Budgets, state: unknown): unknown {
  if (!budgets) return state;
  const { taken: _, ...programState } = state as StateWithStepCounts;
  return programState;
}

/**
 * Returns the step counts after an event. They are unchanged if `eventType` is omitted or if its budget is
 * `Infinity`, which means no limit.
 */
export function stepCountsAfter(
  budgets: Budgets,
  state: unknown,
  eventType = '',
): StateWithStepCounts['taken'] {
  if (!budgets) return {};
  const { taken } = state as StateWithStepCounts;
  return Number.isFinite(budgets[eventType]) ? { ...taken, [eventType]: (taken[eventType] ?? 0) + 1 } : taken;
}

/** Returns whether the budgets allow one more internal step of this type. */
export function isWithinBudget(budgets: Budgets, state: unknown, eventType: string): boolean {
  if (!budgets) return true;
  // A missing budget is an error, so that a misspelt name does not silently remove the limit.
  if (!Object.hasOwn(budgets, eventType))
    throw new Error(
      `budgets: ${previewValue(Object.keys(budgets))}: expected a budget for each type of internal step, including "${eventType}"`,
    );
  return ((state as StateWithStepCounts).taken[eventType] ?? 0) < budgets[eventType]!;
}
