/**
 * The Redis command SCAN. The store returns a page of keys without looking at the pattern, and the node to
 * which the client is connected filters that page.
 */

import { CURSOR_END } from '../machine/map.ts';
import { Refused, syntaxError } from './errors.ts';
import { compileGlob } from './glob.ts';
import { encodeArray, encodeBulkString } from './reply.ts';
import type { Translation } from './request.ts';
import { parseIntegerArgument } from './words.ts';

const DEFAULT_COUNT = 10;
/** A larger COUNT is reduced to this value and not refused, since COUNT is only a hint. */
const MAX_COUNT = 1000;
const MAX_PATTERN_BYTES = 1024;
/** A page ends once its keys have this many bytes. */
const MAX_PAGE_BYTES = 256 * 1024;
/** A page also ends once the size of its keys times the length of the pattern reaches this number. */
const MAX_MATCH_WORK = 4_000_000;

/** Parses `SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]`. */
export function parseScan([cursor = '', ...options]: readonly string[]): Translation {
  // Every cursor that the store hands out is below `CURSOR_END`.
  if (!/^\d+$/.test(cursor) || Number(cursor) >= CURSOR_END) throw new Refused('ERR invalid cursor');

  let pattern = '*';
  let count = DEFAULT_COUNT;
  let type = 'string';
  for (let index = 0; index < options.length; index += 2) {
    const option = options[index]?.toUpperCase();
    const value = options[index + 1];
    if (value === undefined) throw syntaxError();
    if (option === 'MATCH') pattern = value;
    else if (option === 'COUNT') count = Math.min(Number(parseIntegerArgument(value)), MAX_COUNT);
    else if (option === 'TYPE') type = value.toLowerCase();
    else throw syntaxError();
    if (count < 1) throw syntaxError();
  }

  if (pattern.length > MAX_PATTERN_BYTES)
    throw new Refused(`ERR a pattern of ${pattern.length} bytes; at most ${MAX_PATTERN_BYTES}`);
  const bytes = Math.min(MAX_PAGE_BYTES, Math.floor(MAX_MATCH_WORK / pattern.length));
  return {
    command: { op: 'scan', cursor: Number(cursor), count, bytes },
    encode: (reply) => {
      const [nextCursor = '0', ...keys] = reply as readonly string[];
      // The store holds only strings, so no key has any other type.
      const matching = type === 'string' ? keys.filter(compileGlob(pattern)) : [];
      return encodeArray([encodeBulkString(nextCursor), encodeArray(matching.map(encodeBulkString))]);
    },
  };
}
