/**
 * Validates the words of a Redis request (the command's name and its arguments), and creates the most common
 * errors for invalid arguments.
 */

import { parseInt64 } from '../machine/int64.ts';
import { Refused } from './errors.ts';

export const syntaxError = (): Refused => new Refused({ kind: 'syntax' });

export const wrongArity = (commandName: string): Refused =>
  new Refused({ kind: 'wrong-arity', command: commandName });

/**
 * Parses an integer argument.
 *
 * @throws Refused if the word is not a signed 64-bit integer
 */
export function parseIntegerArgument(word: string): bigint {
  const value = parseInt64(word);
  if (value === null) throw new Refused({ kind: 'not-an-integer' });
  return value;
}

export const MAX_KEY_BYTES = 16_384;

/**
 * Returns the key unchanged if its size is within the limit.
 *
 * @throws Refused if the key is too long
 */
export function validateKey(key: string): string {
  if (key.length > MAX_KEY_BYTES)
    throw new Refused({ kind: 'key-too-long', bytes: key.length, maxBytes: MAX_KEY_BYTES });
  return key;
}
