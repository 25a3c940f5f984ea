/** Parses the Redis commands EXPIRE and PEXPIRE, and encodes the replies to TTL and PTTL. */

import type { StoreCommand } from '../machine/commands.ts';
import { Refused, truncateWord } from './errors.ts';
import { encodeInteger } from './reply.ts';
import type { ReplyEncoder } from './request.ts';
import { parseMilliseconds } from './set.ts';
import { validateKey } from './words.ts';

/**
 * Parses `EXPIRE key seconds [NX | XX]` or `PEXPIRE key milliseconds [NX | XX]`. With NX the key must have no
 * expiry yet, and with XX it must have one. A duration of 0 or less removes the key.
 */
export function parseExpire(args: readonly string[], msPerUnit: 1 | 1000, commandName: string): StoreCommand {
  const [key = '', duration = '', ...options] = args;

  const conditions = new Set<string>();
  for (const option of options) {
    const upperCaseOption = option.toUpperCase();
    if (upperCaseOption === 'GT' || upperCaseOption === 'LT')
      throw new Refused(`ERR the option ${upperCaseOption} of ${commandName.toUpperCase()} is not supported`);
    if (upperCaseOption !== 'NX' && upperCaseOption !== 'XX')
      throw new Refused(`ERR Unsupported option ${truncateWord(option)}`);
    conditions.add(upperCaseOption);
  }
  if (conditions.size > 1)
    throw new Refused('ERR NX and XX, GT or LT options at the same time are not compatible');

  // `leased` says whether the key must already have a lease, and `lasts` is the new duration in milliseconds.
  const leaseCondition = conditions.size === 0 ? {} : { leased: conditions.has('XX') };
  const lasts = Math.max(0, parseMilliseconds(duration, msPerUnit, commandName));
  return { op: 'lease', key: validateKey(key), lasts, ...leaseCondition };
}

/**
 * Creates the encoder for the reply to TTL (seconds) or PTTL (milliseconds). As in Redis, the reply is -2 for
 * an absent key, and -1 for a key that does not expire.
 */
export function createTtlEncoder(msPerUnit: 1 | 1000): ReplyEncoder {
  return (reply) => {
    if (reply === null) return encodeInteger(-2);

    // The store replies with the number that identifies the lease and its full duration, or with an empty
    // list if the key has no lease. The node appends the remaining time that the leader guarantees
    // (store/src/key-value/node/ttl-requests.ts).
    const [, , guaranteedMs] = (reply as readonly string[]).map(Number);
    return encodeInteger(guaranteedMs === undefined ? -1 : Math.round(guaranteedMs / msPerUnit));
  };
}
