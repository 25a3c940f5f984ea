import { getOrAdd } from '../../collections.ts';
import type { HistoryReply, Operation } from './format.ts';

/** That the answer of an operation may be any but some, in place of the one that it has. */
export interface AnyOtherReply {
  readonly operation: Operation;
  readonly than: readonly HistoryReply[];
}

/**
 * A history in which writes to a key whose values nobody reads all write the same. Nobody can distinguish these
 * values, so that no verdict changes; and equal commands need fewer orders to be tried.
 *
 * @param free an operation whose answer is free: it may read any value, and distinguishes those that it may not
 */
export function withoutUnreadValues(operations: readonly Operation[], free?: AnyOtherReply): Operation[] {
  const readers = new Readers(operations);
  const kept = new Set(free?.than.flatMap(valuesIn));
  const first = new Map<string, string>();
  return operations.map((operation) => {
    const { command, reply, invoked } = operation;
    if (command.op !== 'set' || command.ttl !== undefined || invoked === free?.operation.invoked)
      return operation;
    const isValue = reply !== null && 'value' in reply;
    if (isValue && reply.value !== command.value) return operation;
    // The right answer says no more than that the write was done.
    const same: Operation = isValue ? { ...operation, reply: { done: true } } : operation;
    if (kept.has(command.value) || readers.reads(command.key, command.value, invoked)) return same;
    const value = getOrAdd(first, command.key, () => command.value);
    return { ...same, command: { ...command, value } };
  });
}

function valuesIn(reply: HistoryReply): (string | null)[] {
  if ('values' in reply) return [...reply.values];
  return 'value' in reply ? [reply.value] : [];
}

/** Until which line somebody may read a value. */
class Readers {
  private readonly lines = new Map<string, Map<string, number>>();
  /** Keys of which values are read in ways that do not name them. */
  private readonly opaque = new Set<string>();

  constructor(operations: readonly Operation[]) {
    for (const { command, reply, returned } of operations) {
      const until = returned ?? Infinity;
      const several = command.op === 'all';
      for (const [at, each] of (several ? command.operations : [command]).entries()) {
        const answer =
          reply && 'values' in reply ? reply.values[at] : reply && 'value' in reply ? reply.value : null;
        if (each.op === 'get' || each.op === 'delete') this.add(each.key, answer, until);
        else if (each.op === 'compare-and-set') this.add(each.key, each.expected, until);
        else if (each.op !== 'set') this.opaque.add(each.key);
      }
    }
  }

  /** Whether a value may be read in an operation that ends after a line. */
  reads(key: string, value: string, after: number): boolean {
    return this.opaque.has(key) || (this.lines.get(key)?.get(value) ?? 0) > after;
  }

  private add(key: string, value: string | null | undefined, until: number): void {
    if (value === null || value === undefined) return;
    const lines = getOrAdd(this.lines, key, () => new Map());
    lines.set(value, Math.max(until, lines.get(value) ?? 0));
  }
}
