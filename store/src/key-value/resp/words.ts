/** Validates the words of a Redis request, which are the command's name and its arguments. */

import { parseInt64 } from '../machine/int64.ts';
import { Refused } from './errors.ts';

/**
 * Parses an integer argument.
 *
 * @throws Refused if the word is not a signed 64-bit integer
 */
export function parseIntegerArgument(word: string): bigint {
  const value = parseInt64(word);
  if (value === null) throw new Refused('ERR value is not an integer or out of range');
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
    throw new Refused(`ERR a key of ${key.length} bytes; at most ${MAX_KEY_BYTES}`);
  return key;
}
