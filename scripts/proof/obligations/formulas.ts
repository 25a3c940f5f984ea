/** Helpers for formulas that are carried from one state of the model to the next. */
import { prime } from '../../../spec/verification/proofs/queries.ts';
import type { Action, Formula } from '../../../spec/verification/proofs/theory.ts';
import { listSymbols } from '../translator/terms.ts';
import { Outdated } from '../translator/values.ts';

/** Throws if a formula uses one of `symbols`. Their values differ between steps or actors, but the solver gives each one value. */
export function refuseSymbols(
  subject: string,
  formulas: readonly Formula[],
  symbols: readonly string[],
): void {
  const used = formulas.flatMap(listSymbols).find((symbol) => symbols.includes(symbol));
  if (used)
    throw new Outdated(
      `${subject} must not use \`${used}\`, whose value depends on the step or on the actor`,
    );
}

/** Returns F' for a formula F: each relation `r` that `next` changes is replaced by `r+`, its value afterwards. */
export const primeChanged = (next: Action['next'], formula: Formula): Formula =>
  Object.keys(next).length === 0 ? formula : prime({ state: next }, formula);
