/** Applies the formulas of spec/verification/proofs/theorem.ts to the states and messages of the code. */
import { expand, type Theorem } from '../../spec/verification/proofs/statement.ts';
import type { Formula } from '../../spec/verification/proofs/theory.ts';
import { getBallot, getType } from './protocol.ts';
import type { Paths } from './translator/paths.ts';
import { listSymbols } from './translator/terms.ts';
import { byCases, isPrimitive, Outdated, object, tokenOf, type Value } from './translator/values.ts';

export const THEOREM_FILE = 'spec/verification/proofs/theorem.ts';

/**
 * Gives a value to each name in the formula that starts with `name`, such as `state.applied`. The result says that the
 * formula holds for each element of a list, and says nothing if a field that the formula names is null.
 */
export function bindFields(formula: Formula, name: string, value: Value, paths: Paths): Formula {
  const isWithin = (symbol: string, path: string) => symbol === path || symbol.startsWith(`${path}.`);
  const symbols = listSymbols(formula).filter((symbol) => isWithin(symbol, name));
  if (symbols.length === 0) return formula;
  const bindTo = (term: Formula) => `(let ((${name} ${term})) ${formula})`;
  if (name.endsWith('.ballot')) return bindTo(getBallot(object({ ballot: value })));
  return byCases(value, (plain) => {
    if (plain.kind === 'null') return 'true';
    if (plain.kind === 'list')
      return paths.every(plain, (element) => bindFields(formula, name, element, paths));
    const isBound = (symbol: string) =>
      plain.kind === 'object'
        ? [...plain.fields.keys()].some((field) => isWithin(symbol, `${name}.${field}`))
        : symbol === name;
    const missing = symbols.find((symbol) => !isBound(symbol));
    if (missing) throw new Outdated(`the theorem names ${missing}, which the code lacks`, THEOREM_FILE);
    if (plain.kind !== 'object') return bindTo(isPrimitive(plain) ? plain.term : tokenOf(plain));
    return [...plain.fields].reduce(
      (inner, [field, fieldValue]) => bindFields(inner, `${name}.${field}`, fieldValue, paths),
      formula,
    );
  });
}

/** Returns what the theorem assumes of a client's event or message, or undefined for any other input. */
export function findClientAssumption(theorem: Theorem, input: Value, paths: Paths): Formula | undefined {
  const { formula } =
    Object.values(theorem.assumptions).find(({ received }) => received === getType(input)) ?? {};
  return formula && bindFields(expand(theorem, formula), 'event', input, paths);
}

export const isAssumed = ({ assumptions }: Theorem, formula: Formula): boolean =>
  Object.values(assumptions).some((assumption) => assumption.formula === formula);

/** Says that a formula holds for k = 0, and for k + 1 if it holds for k. `step` leads from k to k + 1. */
export const holdsByInduction = (formula: Formula, step: Formula): Formula => `(and
  (let ((k 0)) ${formula})
  (forall ((k Int)) (=> (and (>= k 0) ${step} ${formula}) (let ((k (+ k 1))) ${formula}))))`;
