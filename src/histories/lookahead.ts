/**
 * Prunes the search (search.ts) by looking at the reads that are still to come. A write is not linearized
 * next if some read could then no longer get its recorded reply. For example, the string that a read returns
 * fixes the order of the appends before it.
 */

import type { Window } from './event-list.ts';
import type { Operation } from './format.ts';
import { isRefused, keysOf } from './operations.ts';
import { findNextInvoked, findPositionAfter, type Interval } from './positions.ts';
import { type KeyAndValue, listReadValues } from './values.ts';

/** A read with a reply: the index of its operation, and the value that it observed. */
interface Read extends Interval {
  readonly operation: number;
  readonly value: string | null;
}

/**
 * The effect of a write on a key: a known value (null for a deletion), an append, or a value that this file
 * does not work out.
 */
type Write = { readonly value: string | null } | 'append' | 'unknown';

/** The reads and writes of one key, in invocation order. Writes are given as invocation positions. */
interface KeyAccesses {
  readonly reads: Read[];
  readonly appends: number[];
  /** The writes other than appends. */
  readonly overwrites: number[];
  /** The reads, grouped by the value that they observed. */
  readonly readsByValue: Map<string | null, Read[]>;
  /** The writes of known values, grouped by value. */
  readonly writesByValue: Map<string | null, number[]>;
  /**
   * Whether the value of every write to the key is known from its command. An append, an increment, an
   * `acquire` or a write within `all` (several commands at once) makes this false.
   */
  hasOnlyKnownWrites: boolean;
}

/** The pending operations on a key. All other remaining operations are invoked after `position`. */
interface PendingAccesses {
  /** The accesses to the key in the whole history. */
  readonly accesses: KeyAccesses;
  /** The values that the pending operations may write. */
  readonly values: ReadonlySet<string | null>;
  /** Whether an append is pending. */
  readonly hasAppend: boolean;
  /** The pending reads, and the first read that is invoked after `position`. */
  readonly reads: readonly Read[];
  /** The position of the first remaining reply. */
  readonly position: number;
}

/** An index of the reads and writes of each key in one history. */
export class Lookahead {
  private readonly operations: readonly Operation[];
  private readonly keys = new Map<string, KeyAccesses>();
  /** The values that each operation has observed, indexed by operation. */
  private readonly observedValues: readonly (readonly KeyAndValue[])[];
  private readonly intervals: readonly Interval[];

  /**
   * @param unconstrainedOperation the index of the operation whose recorded reply is disregarded, to find out
   *   which replies would be valid; or -1 if there is none
   * @param intervals the positions of each operation's invocation and reply
   */
  constructor(
    operations: readonly Operation[],
    unconstrainedOperation: number,
    intervals: readonly Interval[],
  ) {
    this.operations = operations;
    this.intervals = intervals;
    this.observedValues = operations.map((operation, index) =>
      index === unconstrainedOperation ? [] : listObservedValues(operation),
    );
    for (const [index, operation] of operations.entries()) this.indexOperation(operation, index);
  }

  private indexOperation(operation: Operation, index: number): void {
    const interval = this.intervals[index]!;
    for (const key of new Set(keysOf(operation))) {
      const write = classifyWrite(operation, key);
      if (write === null) continue;
      const accesses = this.getOrAddKey(key);
      (write === 'append' ? accesses.appends : accesses.overwrites).push(interval.invoked);
      // A string is 'append' or 'unknown'.
      if (typeof write === 'string') accesses.hasOnlyKnownWrites = false;
      else accesses.writesByValue.getOrInsertComputed(write.value, () => []).push(interval.invoked);
    }
    for (const [key, value] of this.observedValues[index]!) {
      const accesses = this.getOrAddKey(key);
      const read = { operation: index, value, ...interval };
      accesses.reads.push(read);
      accesses.readsByValue.getOrInsertComputed(value, () => []).push(read);
    }
  }

  private getOrAddKey(key: string): KeyAccesses {
    return this.keys.getOrInsertComputed(key, () => ({
      reads: [],
      appends: [],
      overwrites: [],
      readsByValue: new Map(),
      writesByValue: new Map(),
      hasOnlyKnownWrites: true,
    }));
  }

  /**
   * Returns the pending operations on a key. Returns null if nothing can be pruned, because the key is never
   * read, or because a pending operation writes an unknown value.
   */
  findPendingAccesses(key: string, { pending, position }: Window): PendingAccesses | null {
    const accesses = this.keys.get(key);
    if (!accesses || accesses.reads.length === 0) return null;

    const writes = new Set<Write | null>();
    const reads: Read[] = [];
    for (const index of pending) {
      for (const [readKey, value] of this.observedValues[index]!)
        if (readKey === key) reads.push({ operation: index, value, ...this.intervals[index]! });
      const operation = this.operations[index]!;
      if (keysOf(operation).includes(key)) writes.add(classifyWrite(operation, key));
    }
    if (writes.has('unknown')) return null;

    const next = findNextInvoked(accesses.reads, position);
    if (next) reads.push(next);
    const values = [...writes].flatMap((write) => (typeof write === 'object' && write ? [write.value] : []));
    return { accesses, values: new Set(values), hasAppend: writes.has('append'), reads, position };
  }
}

/**
 * Returns whether the reads can still get their replies if `operation` changes their key from `oldValue` to
 * `newValue`. The test is conservative: true might be wrong, but false is certain.
 */
export function keepsReadsPossible(
  { accesses, values, hasAppend, reads, position }: PendingAccesses,
  operation: number,
  oldValue: string | null,
  newValue: string | null,
): boolean {
  if (oldValue === newValue) return true;
  // Changing the key also endangers the next read of the old value, however far ahead that read is.
  const nextReadOfOldValue = findNextInvoked(accesses.readsByValue.get(oldValue) ?? [], position);
  return (nextReadOfOldValue ? [...reads, nextReadOfOldValue] : reads).every((read) => {
    // The read is this operation itself, or this operation or a pending one writes the value that it needs.
    if (read.operation === operation || read.value === newValue || values.has(read.value)) return true;
    // A write that is invoked later, but before the read returns, may provide the value.
    const laterWrites = accesses.hasOnlyKnownWrites
      ? (accesses.writesByValue.get(read.value) ?? [])
      : accesses.overwrites;
    if (findPositionAfter(laterWrites, position) < read.returned) return true;
    // Otherwise only appends can produce the value, from a prefix that is written now or is pending.
    if (read.value === null || !(hasAppend || findPositionAfter(accesses.appends, position) < read.returned))
      return false;
    return [newValue, ...values].some((prefix) => read.value!.startsWith(prefix ?? ''));
  });
}

/** Returns the values that an operation has observed. A successful compare-and-set observed `expected`. */
function listObservedValues(operation: Operation): KeyAndValue[] {
  const { command, reply } = operation;
  if (command.op === 'compare-and-set' && reply !== null && !('refused' in reply))
    return [[command.key, command.expected]];
  return listReadValues(operation);
}

/** Returns what an operation may write to one of its keys, or null if it writes nothing there. */
function classifyWrite(operation: Operation, key: string): Write | null {
  if (isRefused(operation)) return null;
  const { command } = operation;
  switch (command.op) {
    case 'all':
      return command.operations.every((part) => part.key !== key || part.op === 'get') ? null : 'unknown';
    case 'get':
      return null;
    case 'set':
    case 'compare-and-set':
      return { value: command.value };
    case 'delete':
    case 'release':
    case 'expire':
      return { value: null };
    case 'append':
      return 'append';
    default:
      return 'unknown';
  }
}
