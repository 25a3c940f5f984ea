import { countMembersInText } from '../../support/json.ts';

/**
 * A parsed value, or the reason why the text was rejected. `problem` completes the sentence "The line ...".
 */
export type ExactJsonResult = { readonly value: unknown } | { readonly problem: string };

/** Nesting is limited because the checker traverses values recursively. */
const MAX_NESTING_DEPTH = 100;

/**
 * Matches JSON strings and numbers. Strings are matched so that digits inside them are not taken for numbers.
 */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
/** A text without a match has only numbers that are exact: integers of at most 15 digits. */
const MAY_BE_ROUNDED = /\d[.eE]|\d{16}/;

/**
 * Parses one line of JSON without losing information. It rejects duplicate keys, and numbers that JavaScript
 * would round, because two different states of a program could otherwise become the same value. Values that
 * are nested too deeply are rejected as well.
 */
export function parseExactJson(text: string): ExactJsonResult {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return { problem: `is not JSON (${(error as Error).message.replaceAll(/\s+/g, ' ')})` };
  }

  for (const [token] of MAY_BE_ROUNDED.test(text) ? text.matchAll(STRING_OR_NUMBER) : []) {
    if (!token.startsWith('"') && normalizeNumber(token) !== normalizeNumber(String(Number(token))))
      return { problem: `has the number ${token}, which JavaScript rounds; send it as a string` };
  }
  const members = countMembers(value, /* depth */ 0);
  if (members === Infinity) return { problem: `is nested more than ${MAX_NESTING_DEPTH} levels deep` };
  // Parsing keeps only one member for each key.
  if (members < countMembersInText(text)) return { problem: 'has an object with a duplicate key' };
  return { value };
}

/**
 * Rewrites a number as its sign, its significant digits and an exponent, so that equal numbers have equal
 * texts. For example, `1.50` and `0.15e1` both become `15e-1`.
 */
function normalizeNumber(token: string): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(token) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '');
  const significant = digits.replace(/0+$/, '');
  if (significant === '') return `${sign}0`;
  const trailingZeros = digits.length - significant.length;
  return `${sign}${significant}e${Number(exponent) - fraction.length + trailingZeros}`;
}

/** Counts the members of all objects in a value, or returns Infinity if the value is nested too deeply. */
function countMembers(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (depth >= MAX_NESTING_DEPTH) return Infinity;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += countMembers(item, depth + 1);
  else for (const key in value) count += 1 + countMembers(value[key as keyof typeof value], depth + 1);
  return count;
}
