/** Prunes states in which a later read cannot get its response. For example, the string that is read fixes the order of appends. */

import { getOrAdd } from '../../collections.ts';
import type { Window } from './event-list.ts';
import type { Operation } from './format.ts';
import { isRefused, keysOf } from './operations.ts';
import { type Interval, nextAfter, nextInvoked } from './places.ts';
import { type KeyAndValue, readsOf } from './values.ts';

/** A completed read. */
interface Read extends Interval {
  readonly operation: number;
  readonly value: string | null;
}

/** The effect of a write on a key: a known value, an append, or an unknown value. */
type Write = { readonly value: string | null } | 'more' | 'anything';

/** The uses of a key. The numbers are invocation positions, in ascending order. */
interface Key {
  readonly reads: Read[];
  readonly appends: number[];
  readonly overwrites: number[];
  /** By value. */
  readonly readsOf: Map<string | null, Read[]>;
  readonly writesOf: Map<string | null, number[]>;
  /** Whether every write to the key states its value. */
  isNamed: boolean;
}

/** The pending operations on a key. All other remaining operations are invoked after `place`. */
interface Pending {
  readonly known: Key;
  /** The values that may be written, and whether there is an append. */
  readonly values: ReadonlySet<string | null>;
  readonly more: boolean;
  /** The pending reads, and the first read after them. */
  readonly reads: readonly Read[];
  readonly place: number;
}

export class Lookahead {
  private readonly operations: readonly Operation[];
  private readonly keys = new Map<string, Key>();
  /** The values that each operation has read. */
  private readonly found: readonly (readonly KeyAndValue[])[];
  private readonly places: readonly Interval[];

  /**
   * @param free the operation whose response is unconstrained, or -1
   * @param places the positions of each operation's invocation and response
   */
  constructor(operations: readonly Operation[], free: number, places: readonly Interval[]) {
    this.operations = operations;
    this.places = places;
    this.found = operations.map((each, at) => (at === free ? [] : foundBy(each)));
    for (const [at, operation] of operations.entries()) this.add(operation, at);
  }

  private add(operation: Operation, at: number): void {
    const place = this.places[at]!;
    for (const key of new Set(keysOf(operation))) {
      const write = writeOf(operation, key);
      if (write === null) continue;
      const known = this.known(key);
      (write === 'more' ? known.appends : known.overwrites).push(place.invoked);
      if (typeof write === 'string') known.isNamed = false;
      else getOrAdd(known.writesOf, write.value, () => []).push(place.invoked);
    }
    for (const [key, value] of this.found[at]!) {
      const known = this.known(key);
      const read = { operation: at, value, ...place };
      known.reads.push(read);
      getOrAdd(known.readsOf, value, () => []).push(read);
    }
  }

  private known(key: string): Key {
    return getOrAdd(this.keys, key, () => ({
      ...{ reads: [], appends: [], overwrites: [] },
      ...{ readsOf: new Map(), writesOf: new Map(), isNamed: true },
    }));
  }

  /** The pending operations on a key; null if they allow no pruning. */
  at(key: string, { pending, place }: Window): Pending | null {
    const known = this.keys.get(key);
    if (!known || known.reads.length === 0) return null;
    const writes = new Set<Write | null>();
    const reads: Read[] = [];
    for (const at of pending) {
      for (const [of, value] of this.found[at]!)
        if (of === key) reads.push({ operation: at, value, ...this.places[at]! });
      const operation = this.operations[at]!;
      if (keysOf(operation).includes(key)) writes.add(writeOf(operation, key));
    }
    if (writes.has('anything')) return null;
    const next = nextInvoked(known.reads, place);
    if (next) reads.push(next);
    const values = [...writes].flatMap((write) => (typeof write === 'object' && write ? [write.value] : []));
    return { known, values: new Set(values), more: writes.has('more'), reads, place };
  }
}

/** Whether the reads can still get their responses after an operation changes their key. It errs only towards true. */
export function allows(
  { known, values, more, reads, place }: Pending,
  operation: number,
  before: string | null,
  value: string | null,
): boolean {
  if (before === value) return true;
  const lost = nextInvoked(known.readsOf.get(before) ?? [], place);
  return (lost ? [...reads, lost] : reads).every((read) => {
    if (read.operation === operation || read.value === value || values.has(read.value)) return true;
    const later = known.isNamed ? (known.writesOf.get(read.value) ?? []) : known.overwrites;
    if (nextAfter(later, place) < read.returned) return true;
    if (read.value === null || !(more || nextAfter(known.appends, place) < read.returned)) return false;
    return [value, ...values].some((start) => read.value!.startsWith(start ?? ''));
  });
}

/** The values that an operation has observed, according to its response. */
function foundBy(operation: Operation): KeyAndValue[] {
  const { command, reply } = operation;
  if (command.op === 'compare-and-set' && reply !== null && !('refused' in reply))
    return [[command.key, command.expected]];
  return readsOf(operation);
}

/** What an operation may write to one of its keys; null if nothing. */
function writeOf(operation: Operation, key: string): Write | null {
  if (isRefused(operation)) return null;
  const { command } = operation;
  switch (command.op) {
    case 'all':
      return command.operations.every((each) => each.key !== key || each.op === 'get') ? null : 'anything';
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
      return 'more';
    default:
      return 'anything';
  }
}
