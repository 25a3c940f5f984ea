/**
 * The errors that result from executing a command. Replicas keep the last reply to each client in their
 * snapshots, which they also send to other nodes. These texts are therefore part of the stored format and
 * must not change.
 */
import type { StoreReply } from './reply.ts';

export const NOT_A_NUMBER: StoreReply = { error: 'ERR value is not an integer or out of range' };
export const OVERFLOW: StoreReply = { error: 'ERR increment or decrement would overflow' };
export const LEASE_TOO_LONG: StoreReply = { error: "ERR invalid expire time in 'pexpire' command" };

/** Creates the error that is sent instead of a reply that exceeds the size limit on its own. */
export function createTooLongReply(bytes: number, maxBytes: number): StoreReply {
  return { error: `ERR a reply of ${bytes} bytes; at most ${maxBytes}` };
}

/**
 * Creates the error that is sent instead of a reply that would take the total size of the replies to its
 * batch over `maxBytes`.
 */
export function createLeftOutReply(maxBytes: number): StoreReply {
  return {
    error: `ERR this reply is left out: with it, those to a transaction take more than ${maxBytes} bytes`,
  };
}
