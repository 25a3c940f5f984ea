/** Builds terms in SMT-LIB, the language of SMT solvers. Constants are folded, so that dead branches are never taken. */
export type Term = string;

export interface Variable {
  readonly name: string;
  readonly sort: string;
}

/** Matches the names that `Paths` generates for unknowns and bound variables, such as `round!7`. */
export const GENERATED_NAME = /[A-Za-z]+!\d+/g;

export function not(term: Term): Term {
  if (term === 'true' || term === 'false') return `${term === 'false'}`;
  return term.startsWith('(not ') ? term.slice('(not '.length, -1) : `(not ${term})`;
}

function connect(operator: string, neutral: Term, terms: readonly Term[]): Term {
  const operands = terms.filter((term) => term !== neutral);
  if (operands.includes(not(neutral))) return not(neutral);
  return operands.length > 1 ? `(${operator} ${operands.join(' ')})` : (operands[0] ?? neutral);
}

export const and = (...terms: Term[]): Term => connect('and', 'true', terms);
export const or = (...terms: Term[]): Term => connect('or', 'false', terms);
export const implies = (premise: Term, conclusion: Term): Term => or(not(premise), conclusion);

export function ite(condition: Term, yes: Term, no: Term): Term {
  if (condition === 'true' || yes === no) return yes;
  return condition === 'false' ? no : `(ite ${condition} ${yes} ${no})`;
}

export function equals(left: Term, right: Term): Term {
  if (left === right) return 'true';
  return decodeText(left) !== undefined && decodeText(right) !== undefined ? 'false' : `(= ${left} ${right})`;
}

export function exists(variables: readonly Variable[], body: Term): Term {
  if (variables.length === 0 || body === 'true' || body === 'false') return body;
  return `(exists (${variables.map(({ name, sort }) => `(${name} ${sort})`).join(' ')}) ${body})`;
}

export const forAll = (variables: readonly Variable[], body: Term): Term => not(exists(variables, not(body)));

export const encodeInteger = (value: number | bigint): Term =>
  value < 0 ? `(- ${-BigInt(value)})` : `${BigInt(value)}`;

/**
 * A string is an integer, because the subset only compares strings, and the strings of a run can be numbered in
 * their order. A literal is a constant whose name spells its text.
 */
export const encodeText = (text: string): Term => `text.${Buffer.from(text, 'utf16le').toString('hex')}`;

export function decodeText(term: Term): string | undefined {
  return /^text\.\w*$/.test(term) ? Buffer.from(term.slice(5), 'hex').toString('utf16le') : undefined;
}

/** Returns the literals that a script mentions, in JavaScript's order of strings. */
export const findTexts = (script: string): string[] =>
  [...new Set(script.match(/\btext\.\w*/g))].map((term) => decodeText(term) as string).sort();

/** Up to this magnitude, JavaScript represents every integer. */
const MAX_EXACT = 2 ** 53;

/** Defines the functions that translated code uses. A sum beyond 2^53 is rounded to some number out there. */
export const PRELUDE = `
(declare-fun text-length (Int) Int)
(declare-fun excess (Int) Int)
(define-fun rounded ((x Int)) Int
  (ite (> x ${MAX_EXACT}) (+ ${MAX_EXACT} (abs (excess x)))
    (ite (< x (- ${MAX_EXACT})) (- (- ${MAX_EXACT}) (abs (excess x))) x)))`;

/** Defines the same functions for a proof which assumes that no sum reaches 2^53. */
export const EXACT_PRELUDE = '(declare-fun text-length (Int) Int) (define-fun rounded ((x Int)) Int x)';

/** Returns the names and literals in a term. SMT-LIB reads `|name|` as `name`. */
export const listSymbols = (term: Term): string[] => term.split(/[\s()|]+/);
