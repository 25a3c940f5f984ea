/** Parses the Redis command SET. Other commands share its parsers for conditions and durations. */

import { withoutUndefined } from '../../../../src/support/collections.ts';
import type { Condition, StoreCommand } from '../machine/commands.ts';
import { invalidExpireTime, Refused, syntaxError } from './errors.ts';
import { parseIntegerArgument, validateKey } from './words.ts';

/**
 * Parses a duration in seconds or milliseconds, and returns it in milliseconds. The result may be 0 or
 * negative.
 *
 * @param command the name of the command, for the error message
 * @throws Refused if the word is not an integer, or if the result is not a safe integer
 */
export function parseMilliseconds(word: string, msPerUnit: 1 | 1000, command: string): number {
  const milliseconds = Number(parseIntegerArgument(word)) * msPerUnit;
  if (!Number.isSafeInteger(milliseconds)) throw invalidExpireTime(command);
  return milliseconds;
}

/** Works like `parseMilliseconds`, but also refuses a duration of 0 or less. */
export function parsePositiveMilliseconds(word: string, msPerUnit: 1 | 1000, command: string): number {
  const milliseconds = parseMilliseconds(word, msPerUnit, command);
  if (milliseconds <= 0) throw invalidExpireTime(command);
  return milliseconds;
}

/**
 * Returns the condition that an uppercase option stands for, or undefined if the option is not a condition.
 * `nextWord` supplies the value for IFEQ and IFNE. The comparisons by digest, IFDEQ and IFDNE, are refused.
 */
export function parseCondition(option: string, nextWord: () => string): Condition | undefined {
  if (option === 'NX') return 'absent';
  if (option === 'XX') return 'present';
  if (option === 'IFEQ') return { equals: nextWord() };
  if (option === 'IFNE') return { differs: nextWord() };
  if (option === 'IFDEQ' || option === 'IFDNE')
    throw new Refused(`ERR the option ${option} is not supported: use IFEQ or IFNE`);
  return undefined;
}

const MS_PER_UNIT_BY_OPTION: Readonly<Record<string, 1 | 1000>> = { PX: 1, PXAT: 1, EX: 1000, EXAT: 1000 };

/**
 * Parses the arguments of `SET key value` with its options:
 *
 * - a condition: `NX`, `XX`, `IFEQ value` or `IFNE value`
 * - `GET`
 * - an expiry: `EX seconds`, `PX milliseconds`, `EXAT time`, `PXAT time` or `KEEPTTL`
 */
export function parseSet([key = '', value = '', ...options]: readonly string[]): StoreCommand {
  const remainingWords = options[Symbol.iterator]();
  const nextWord = () => {
    const { done, value: word } = remainingWords.next();
    if (done) throw syntaxError();
    return word;
  };

  // As in Redis, an option may be repeated, and then its last argument counts. Two different conditions, or
  // two different kinds of expiry, are a syntax error.
  let conditionOption: string | undefined;
  let condition: Condition | undefined;
  let expiryOption: string | undefined;
  let expiryArgument = '';
  let get = false;
  for (const word of remainingWords) {
    const option = word.toUpperCase();
    const parsedCondition = parseCondition(option, nextWord);
    if (parsedCondition !== undefined) {
      if ((conditionOption ?? option) !== option) throw syntaxError();
      conditionOption = option;
      condition = parsedCondition;
    } else if (option === 'KEEPTTL' || Object.hasOwn(MS_PER_UNIT_BY_OPTION, option)) {
      if ((expiryOption ?? option) !== option) throw syntaxError();
      expiryOption = option;
      if (option !== 'KEEPTTL') expiryArgument = nextWord();
    } else if (option === 'GET') get = true;
    else throw syntaxError();
  }

  const lasts = expiryOption === undefined ? undefined : parseExpiry(expiryOption, expiryArgument);
  const fields = { key: validateKey(key), value, ...(get ? { get } : {}) };
  if (lasts === undefined && typeof condition !== 'object')
    return { op: 'set', ...fields, ...(condition ? { if: condition } : {}) };
  return { op: 'put', ...fields, ...withoutUndefined({ if: condition, lasts }) };
}

/** Returns the duration in milliseconds that an expiry option stands for, or 'keep' for KEEPTTL. */
function parseExpiry(option: string, argument: string): number | 'keep' {
  const msPerUnit = MS_PER_UNIT_BY_OPTION[option];
  if (msPerUnit === undefined) return 'keep';
  const milliseconds = parsePositiveMilliseconds(argument, msPerUnit, 'set');
  // EXAT and PXAT give a Unix time, which this node's clock converts to a duration. A time in the past
  // becomes 0, which removes the key.
  return option.endsWith('AT') ? Math.max(0, milliseconds - Date.now()) : milliseconds;
}
