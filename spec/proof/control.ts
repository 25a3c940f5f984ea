/**
 * Negative controls: variants of a proof that must fail. They would expose a solver that always said "proved", and the
 * query that fails shows why a rule or a conjunct is needed.
 */
import type { Action, Formula, Theory } from './theory.ts';

export interface Control {
  readonly broken: string;
  readonly theory: Theory;
  /** The query that has a counterexample. */
  readonly from: string;
  readonly claim: string;
}

/** Why a conjunct is needed: without it, the claim no longer follows from this step. */
export type Need = readonly [conjunct: string, from: string, claim: string];

export const without = (formulas: Theory['invariant'], name: string) =>
  Object.fromEntries(Object.entries(formulas).filter(([each]) => each !== name));

/** A theory with one action changed. */
export function changed(theory: Theory, name: string, change: (action: Action) => Partial<Action>): Theory {
  const actions = theory.actions.map((action) =>
    action.name === name ? { ...action, ...change(action) } : action,
  );
  return { ...theory, actions };
}

/** A theory with one guard of an action removed or replaced. */
export function unguarded(theory: Theory, name: string, at: number, instead: Formula = 'true'): Theory {
  return changed(theory, name, ({ guard }) => ({ guard: guard.with(at, instead) }));
}

export const withoutConjuncts = (theory: Theory, needs: readonly Need[]): Control[] =>
  needs.map(([name, from, claim]) => ({
    broken: `without the conjunct "${name}"`,
    theory: { ...theory, invariant: without(theory.invariant, name) },
    from,
    claim,
  }));
