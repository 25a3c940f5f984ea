/**
 * Splits a client's pipelined requests into *portions*. A portion is a sequence of consecutive requests that
 * are submitted to the store together.
 */
import { isQuery, MAX_REPLY_BYTES, type StoreCommand } from '../machine/commands.ts';
import { estimateCommandBytes } from '../machine/sizes.ts';

/**
 * The size up to which the replies to a portion with writes count as short. The limit is low because several
 * such portions may be batched into one slot of the log, and every replica keeps the replies to that batch.
 */
const MAX_SHORT_REPLY_BYTES = 32 * 1024;

/** The size of a portion of several requests. Even when escaped, it is within the limit of every heap. */
const MAX_PORTION_BYTES = 2 ** 20;

/** The node serves no other client while it executes a portion, and one SCAN may take a millisecond. */
const MAX_PORTION_SCANS = 8;

export interface Portion {
  /** The number of requests in the portion, counted from the first pending request. */
  readonly count: number;
  /** The estimated size of the portion's replies. It is 0 if no command returns stored values or keys. */
  readonly replyBytes: number;
  /** Whether the portion is a single request that writes and has a long reply. */
  readonly isLongWrite: boolean;
}

/**
 * Chooses the next portion of a client's requests. Usually the portion is all of them. However, a portion
 * with a write goes through the log, and replicas keep its replies, so queries with long replies are
 * separated from writes.
 *
 * @param pending the store commands of each request; the commands of one request are never split
 * @param estimateReplyBytes estimates the size of the reply to each command
 */
export function nextPortion(
  pending: readonly (readonly StoreCommand[])[],
  estimateReplyBytes: (commands: readonly StoreCommand[]) => readonly number[],
): Portion {
  const requests = takeWithinLimits(pending);
  const commands = requests.flat();
  if (!commands.some(returnsValues)) return { count: requests.length, replyBytes: 0, isLongWrite: false };

  // `prefixBytes[n]` is the size of the replies to the first n requests.
  const replySizes = estimateReplyBytes(commands)[Symbol.iterator]();
  const prefixBytes = [0];
  for (const request of requests)
    prefixBytes.push(
      request.reduce((sum) => sum + (replySizes.next().value ?? 0), prefixBytes.at(-1) as number),
    );
  const takeFirst = (count: number) => ({
    count,
    replyBytes: prefixBytes[count]!,
    isLongWrite: false,
  });

  // The index of the first request that writes, or -1 if all requests only read.
  const firstWriteIndex = requests.findIndex((request) => !request.every(isQuery));
  // The number of leading requests whose replies stay within the limit for short replies. It is negative if
  // the limit is never exceeded.
  const shortCount = prefixBytes.findIndex((sum) => sum > MAX_SHORT_REPLY_BYTES) - 1;

  if (firstWriteIndex >= 0 && shortCount < 0) return takeFirst(requests.length);
  if (firstWriteIndex !== 0) {
    // Take the leading queries. The store stops at `MAX_REPLY_BYTES`, and the rest is submitted again.
    const queries = takeFirst(firstWriteIndex < 0 ? requests.length : firstWriteIndex);
    return { ...queries, replyBytes: Math.min(queries.replyBytes, MAX_REPLY_BYTES) };
  }
  // The first request writes. Take as many requests as have short replies, or else that request alone.
  return shortCount > 0 ? takeFirst(shortCount) : { ...takeFirst(1), isLongWrite: true };
}

/** Returns the leading requests that stay within the limits of a portion, and at least one request. */
function takeWithinLimits(requests: readonly (readonly StoreCommand[])[]): typeof requests {
  let bytes = 0;
  let scans = 0;
  const end = requests.findIndex((commands, index) => {
    bytes += estimateCommandBytes(commands);
    for (const { op } of commands) if (op === 'scan') scans++;
    return index > 0 && (bytes > MAX_PORTION_BYTES || scans > MAX_PORTION_SCANS);
  });
  return end < 0 ? requests : requests.slice(0, end);
}

/** Returns whether the reply to a command contains stored values or keys, and so may be long. */
function returnsValues(command: StoreCommand): boolean {
  const { op } = command;
  return op === 'get' || op === 'mget' || op === 'scan' || ('get' in command && command.get === true);
}
