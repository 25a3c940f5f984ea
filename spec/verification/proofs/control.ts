/**
 * Negative controls: variants of a proof that must fail. They would expose a solver that always said
 * "proved", and the query that fails shows why a rule or a conjunct of the invariant is needed.
 */
import type { Action, Formula, Theory } from './theory.ts';

/** A deliberately broken theory, and the query for which the solver must find a counterexample. */
export interface Control {
  /** A sentence that says what is broken. */
  readonly broken: string;
  readonly theory: Theory;
  /** The `from` of the query that must fail. */
  readonly from: string;
  /** The `claim` of the query that must fail. */
  readonly claim: string;
}

/**
 * Says why a conjunct of the invariant is needed: without it, the query with this `from` and `claim` fails.
 */
export type NeededConjunct = readonly [conjunct: string, from: string, claim: string];

/** Returns the formulas except for the one with the given name. */
export const omitFormula = (formulas: Theory['invariant'], name: string) =>
  Object.fromEntries(Object.entries(formulas).filter(([formulaName]) => formulaName !== name));

/** Returns a theory in which the result of `change` overwrites part of the named action. */
export function changeAction(
  theory: Theory,
  name: string,
  change: (action: Action) => Partial<Action>,
): Theory {
  const actions = theory.actions.map((action) =>
    action.name === name ? { ...action, ...change(action) } : action,
  );
  return { ...theory, actions };
}

/**
 * Returns a theory in which one guard of the named action is replaced. The default, `true`, removes the
 * guard.
 */
export function replaceGuard(
  theory: Theory,
  name: string,
  guardIndex: number,
  replacement: Formula = 'true',
): Theory {
  return changeAction(theory, name, ({ guard }) => ({ guard: guard.with(guardIndex, replacement) }));
}

/** Returns one control for each entry of `needs`, in which that conjunct is removed from the invariant. */
export const createConjunctControls = (theory: Theory, needs: readonly NeededConjunct[]): Control[] =>
  needs.map(([name, from, claim]) => ({
    broken: `without the conjunct "${name}"`,
    theory: { ...theory, invariant: omitFormula(theory.invariant, name) },
    from,
    claim,
  }));
