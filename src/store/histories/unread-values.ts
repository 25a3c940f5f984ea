import { getOrAdd } from '../../collections.ts';
import type { HistoryReply, Operation } from './format.ts';

/** Replaces the recorded response of an operation by a wildcard: any response except those in `than`. */
export interface AnyOtherReply {
  readonly operation: Operation;
  readonly than: readonly HistoryReply[];
}

/**
 * Makes all writes of never-read values to a key write the same value. No operation can distinguish these values, so no
 * verdict changes, and equal commands leave fewer orders to try.
 *
 * @param free an operation with a wildcard response: it may read any value, and distinguishes the excluded ones
 */
export function withoutUnreadValues(operations: readonly Operation[], free?: AnyOtherReply): Operation[] {
  const mayBeRead = readersOf(operations);
  const kept = new Set(free?.than.flatMap(valuesIn));
  const first = new Map<string, string>();
  return operations.map((operation) => {
    const { command, reply, invoked } = operation;
    if (command.op !== 'set' || command.ttl !== undefined || invoked === free?.operation.invoked)
      return operation;
    const isValue = reply !== null && 'value' in reply;
    if (isValue && reply.value !== command.value) return operation;
    // A correct response says only that the write succeeded.
    const same: Operation = isValue ? { ...operation, reply: { done: true } } : operation;
    if (kept.has(command.value) || mayBeRead(command.key, command.value, invoked)) return same;
    const value = getOrAdd(first, command.key, () => command.value);
    return { ...same, command: { ...command, value } };
  });
}

function valuesIn(reply: HistoryReply): (string | null)[] {
  if ('values' in reply) return [...reply.values];
  return 'value' in reply ? [reply.value] : [];
}

/** Returns a function that says whether an operation that ends after a line may read a value. */
function readersOf(operations: readonly Operation[]) {
  /** By key and value, the last line at which it may be read. */
  const lastReads = new Map<string, Map<string | null | undefined, number>>();
  /** Keys with commands that depend on a value without naming it. */
  const opaque = new Set<string>();
  for (const { command, reply, returned } of operations) {
    for (const [at, each] of (command.op === 'all' ? command.operations : [command]).entries()) {
      const answer =
        reply && 'values' in reply ? reply.values[at] : reply && 'value' in reply ? reply.value : null;
      if (each.op === 'get' || each.op === 'delete' || each.op === 'compare-and-set') {
        const value = each.op === 'compare-and-set' ? each.expected : answer;
        const lines = getOrAdd(lastReads, each.key, () => new Map());
        lines.set(value, Math.max(returned ?? Infinity, lines.get(value) ?? 0));
      } else if (each.op !== 'set') opaque.add(each.key);
    }
  }
  return (key: string, value: string, after: number) =>
    opaque.has(key) || (lastReads.get(key)?.get(value) ?? 0) > after;
}
