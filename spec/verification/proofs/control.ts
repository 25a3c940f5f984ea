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
const omitFormula = (formulas: Theory['invariant'], name: string) =>
  Object.fromEntries(Object.entries(formulas).filter(([formulaName]) => formulaName !== name));

/** A broken theory, with the query in which the damage shows. */
type Breakage = Pick<Control, 'theory' | 'from'>;

/** Returns the functions that break one part of a theory. */
export function createBreakers(theory: Theory) {
  /** The result of `change` overwrites part of the action `from`. */
  function breakAction(from: string, change: (action: Action) => Partial<Action>): Breakage {
    const actions = theory.actions.map((action) =>
      action.name === from ? { ...action, ...change(action) } : action,
    );
    return { from, theory: { ...theory, actions } };
  }
  return {
    breakAction,
    /** Replaces the guard with this index in the action `from`. The default, `true`, removes the guard. */
    breakGuard: (from: string, index: number, replacement: Formula = 'true'): Breakage =>
      breakAction(from, ({ guard }) => ({ guard: guard.with(index, replacement) })),
    /** Replaces what the action `from` does to some relations. */
    breakEffect: (from: string, effects: Action['next']): Breakage =>
      breakAction(from, ({ next }) => ({ next: { ...next, ...effects } })),
    dropAxiom: (from: string, name: string): Breakage => ({
      from,
      theory: { ...theory, axioms: omitFormula(theory.axioms, name) },
    }),
  };
}

/** Returns one control for each entry of `needs`, in which that conjunct is removed from the invariant. */
export const createConjunctControls = (theory: Theory, needs: readonly NeededConjunct[]): Control[] =>
  needs.map(([name, from, claim]) => ({
    broken: `without the conjunct "${name}"`,
    theory: { ...theory, invariant: omitFormula(theory.invariant, name) },
    from,
    claim,
  }));
