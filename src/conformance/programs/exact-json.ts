import { compareNumber } from 'lossless-json';
import { countMembers, countMembersInText } from '../../support/json.ts';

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
 * are nested too deeply are rejected as well. Every response of a program comes this way, so `JSON.parse` does the work,
 * and not the slower parser of `lossless-json`.
 */
export function parseExactJson(text: string): ExactJsonResult {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return { problem: `is not JSON (${(error as Error).message.replaceAll(/\s+/g, ' ')})` };
  }

  for (const [token] of MAY_BE_ROUNDED.test(text) ? text.matchAll(STRING_OR_NUMBER) : []) {
    if (!token.startsWith('"') && isRounded(token))
      return { problem: `has the number ${token}, which JavaScript rounds; send it as a string` };
  }
  const members = countMembers(value, MAX_NESTING_DEPTH);
  if (members === Infinity) return { problem: `is nested more than ${MAX_NESTING_DEPTH} levels deep` };
  // Parsing keeps only one member for each key.
  if (members < countMembersInText(text)) return { problem: 'has an object with a duplicate key' };
  return { value };
}

function isRounded(token: string): boolean {
  const number = Number(token);
  return !Number.isFinite(number) || compareNumber(token, String(number)) !== 0;
}
