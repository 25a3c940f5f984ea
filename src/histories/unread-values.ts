/**
 * Simplifies a history before the linearizability search (search.ts) by merging the written values that
 * nobody reads. The fields `invoked` and `returned` of an operation are line numbers.
 */
import type { HistoryReply, Operation } from './format.ts';

/**
 * Replaces the recorded reply of an operation by a wildcard, which matches all but the excluded replies. The
 * checker uses a wildcard to find out which replies would have been valid in place of a wrong reply.
 */
export interface WildcardReply {
  readonly operation: Operation;
  readonly excludedReplies: readonly HistoryReply[];
}

/**
 * Makes all `set` commands on one key whose values are never read write the same value. No operation can
 * distinguish these values, so no verdict changes, and equal commands leave fewer orders to try. The
 * operation with the wildcard is left unchanged.
 *
 * @param wildcard an operation with a wildcard reply. It may read any value, so the values in its excluded
 *   replies are kept distinct.
 */
export function mergeUnreadValues(operations: readonly Operation[], wildcard?: WildcardReply): Operation[] {
  const mayBeRead = createMayBeReadTest(operations);
  const excludedValues = new Set(wildcard?.excludedReplies.flatMap(listReplyValues));
  const firstUnreadValues = new Map<string, string>();
  return operations.map((operation) => {
    const { command, reply, invoked } = operation;
    if (command.op !== 'set' || invoked === wildcard?.operation.invoked) return operation;
    const hasValueReply = reply !== null && 'value' in reply;
    if (hasValueReply && reply.value !== command.value) return operation;
    // A correct reply repeats the written value, which may be replaced below. So reduce the reply to `done`,
    // which says only that the write succeeded. A write with a wrong reply was returned unchanged above.
    const simplified: Operation = hasValueReply ? { ...operation, reply: { done: true } } : operation;
    if (excludedValues.has(command.value) || mayBeRead(command.key, command.value, invoked))
      return simplified;
    const value = firstUnreadValues.getOrInsertComputed(command.key, () => command.value);
    return { ...simplified, command: { ...command, value } };
  });
}

function listReplyValues(reply: HistoryReply): (string | null)[] {
  if ('values' in reply) return [...reply.values];
  return 'value' in reply ? [reply.value] : [];
}

/**
 * Returns a test of whether a value of a key might be read by an operation that ends after a given line, or
 * never ends.
 */
function createMayBeReadTest(operations: readonly Operation[]) {
  // The last line on which a value may be read, by key and then by value.
  const lastReads = new Map<string, Map<string | null | undefined, number>>();
  // The keys with commands that depend on a value without naming it, such as `increment`.
  const opaqueKeys = new Set<string>();
  for (const { command, reply, returned } of operations) {
    for (const [index, part] of (command.op === 'all' ? command.operations : [command]).entries()) {
      const singleValue = reply && 'value' in reply ? reply.value : null;
      const repliedValue = reply && 'values' in reply ? reply.values[index] : singleValue;
      // A `delete` reads too: its reply is the old value.
      if (part.op === 'get' || part.op === 'delete' || part.op === 'compare-and-set') {
        const value = part.op === 'compare-and-set' ? part.expected : repliedValue;
        const lines = lastReads.getOrInsertComputed(part.key, () => new Map());
        lines.set(value, Math.max(returned ?? Infinity, lines.get(value) ?? 0));
      } else if (part.op !== 'set' && part.op !== 'expire') opaqueKeys.add(part.key);
    }
  }
  return (key: string, value: string, afterLine: number) =>
    opaqueKeys.has(key) || (lastReads.get(key)?.get(value) ?? 0) > afterLine;
}
