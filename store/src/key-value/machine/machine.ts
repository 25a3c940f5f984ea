/**
 * The state machine that the nodes replicate: a map from keys to strings. An operation is a batch of the
 * commands in commands.ts, and its reply is a JSON list with one reply per command.
 */

import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';
import { MAX_JSON_CHARS_PER_BYTE } from '../../../../src/support/json.ts';
import type { StoredMachine } from '../../node/contracts/stored-machine.ts';
import { executeCommand, executeCommands, MAX_REPLY_BYTES, type StoreCommand } from './commands.ts';
import { decodeCommands, encodeRepliesUnescaped } from './encoding.ts';
import { createLeftOutReply } from './error-replies.ts';
import { countReplyBytes, type StoreReply } from './reply.ts';
import { countEncodedReplyBytes } from './sizes.ts';
import { diffRows, type StoreState, withRow } from './state.ts';

/**
 * The size limit of all replies to one operation of the log. It is needed because replicas keep these
 * replies, to repeat them after a retry, until the client's next operation.
 */
const MAX_BATCH_REPLY_BYTES = 2 * MAX_REPLY_BYTES;
const LEFT_OUT_REPLY: StoreReply = createLeftOutReply(MAX_BATCH_REPLY_BYTES);

/** Returns the size in bytes of the reply that each command would get, if the commands ran on this state. */
export function replyLengths(state: StoreState, commands: readonly StoreCommand[]): number[] {
  return Array.from(executeCommands(state, commands), ({ reply }) => countReplyBytes(reply));
}

/**
 * Creates the store as a state machine.
 *
 * An invalid operation changes nothing and has no replies, but an unknown command throws
 * `UnsupportedVersion`. A valid operation is executed completely, even if some replies exceed the size limit
 * and are replaced by an error, so that the state does not depend on the size limit of replies.
 *
 * A query stops before the reply that would take the total over `MAX_REPLY_BYTES`, though its first command
 * always gets a reply. The caller has to send the remaining commands again.
 *
 * @param maxEncodedBytes the size that the replies to one operation may have as JSON. It has no influence on
 *   the state, so replicas with different limits agree on all keys, leases and watches.
 */
export const createStore = (
  maxEncodedBytes: number,
): StoredMachine<StoreState & StateMachine['initial']> => ({
  // Null is the empty store.
  initial: null,
  apply(state, operation) {
    let nextState: StoreState = state;
    let totalBytes = 0;
    const replies: StoreReply[] = [];
    for (const result of executeCommands(state, decodeCommands(operation))) {
      nextState = result.state;
      const replyBytes = countReplyBytes(result.reply);
      const isLeftOut = totalBytes + replyBytes > MAX_BATCH_REPLY_BYTES;
      if (!isLeftOut) totalBytes += replyBytes;
      replies.push(isLeftOut ? LEFT_OUT_REPLY : result.reply);
    }
    const mayBeTooLong = MAX_JSON_CHARS_PER_BYTE * totalBytes > maxEncodedBytes;
    const keptReplies = mayBeTooLong ? leaveOutLongReplies(replies, maxEncodedBytes) : replies;
    return { state: nextState as typeof state, reply: JSON.stringify(keptReplies) };
  },
  query(state, query) {
    const replies: StoreReply[] = [];
    let totalBytes = 0;
    for (const command of decodeCommands(query)) {
      const { reply } = executeCommand(state, command);
      totalBytes += countReplyBytes(reply);
      if (replies.length > 0 && totalBytes > MAX_REPLY_BYTES) break;
      replies.push(reply);
    }
    const mayBeTooLong = MAX_JSON_CHARS_PER_BYTE * totalBytes > maxEncodedBytes;
    return mayBeTooLong ? encodeRepliesUnescaped(replies) : JSON.stringify(replies);
  },
  changes: diffRows,
  withChanges(state, changes) {
    let nextState: StoreState = state;
    for (const [row, value] of changes) nextState = withRow(nextState, row, value);
    return nextState as typeof state;
  },
});

/** The store without a limit that depends on the heap. */
export const store = createStore(Number.POSITIVE_INFINITY);

/**
 * Replaces by an error each reply that would take the total over `maxBytes` as JSON. A node refuses a request
 * with such replies beforehand, so this happens only if the values have grown since.
 */
function leaveOutLongReplies(replies: readonly StoreReply[], maxBytes: number): StoreReply[] {
  const leftOutReply = createLeftOutReply(maxBytes);
  const errorBytes = JSON.stringify(leftOutReply).length;
  let totalBytes = 0;
  return replies.map((reply) => {
    const replyBytes = countEncodedReplyBytes(reply);
    if (replyBytes > errorBytes && totalBytes + replyBytes > maxBytes) return leftOutReply;
    totalBytes += replyBytes;
    return reply;
  });
}
