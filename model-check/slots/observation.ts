/**
 * Observes what one run of a function reads and writes. The function gets a proxy for each branch and each list, and a
 * plain value for any other slot. A proxy sees every use. If that use is more than it can imitate, the proxy behaves like
 * a plain value from then on, and the run is *discarded*: it finishes, and is then made again with fewer proxies. An
 * exception could end the run sooner, but would reach the function's `catch` blocks, whose results a cache might keep.
 */

import { mix } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import type { ListFunctions } from './list-functions.ts';
import { isSameList } from './slot-lists.ts';
import type { Slot } from './slots.ts';

/** How a function gets a list that it cannot get as a `LazyList`: as a `GuardedList`, or else as a deep copy. */
type ListMode = 'guarded' | 'copied';

/** Says how a function gets its arguments. Its runs update the last two fields. */
export interface Access {
  /** Whether the function must not write, and so can get frozen values. */
  readonly isReadOnly: boolean;
  readonly needsFrozenLists: boolean;
  /** Whether it gets writable copies with the keys in reverse order, as in the test of purity. */
  readonly isReversed: boolean;
  /** How it gets each list that it needs as a whole, indexed by the field of the slot. */
  readonly listModes: (ListMode | undefined)[];
  proxies: 'all' | 'branches' | 'none';
}

/** In the log of a run, a field stands for itself, and a question for this number less its own number. */
export const FIRST_QUESTION = -3;

/** The state of the current run, which all handles share. */
export class Observation {
  readonly lists: ListFunctions;
  vector: Int32Array = new Int32Array(0);
  /** Is never changed, so that a proxy can keep it. */
  copyOfVector: readonly number[] = [];
  access: Access | undefined;
  /** Changes when a run starts, and when it finishes. */
  stamp = 0;
  readonly log = new IntArray();
  /** Pairs of a field and the id of its new value, or the complement of the number of a change. */
  readonly writes = new IntArray();
  /** The first `guardedCount` elements are the lists that the run has opened. */
  readonly guardedLists: { discardIfChanged(): void }[] = [];
  guardedCount = 0;
  isDiscarded = false;
  /** Whether the run could have noticed the order of keys. */
  hasSeenOrder = false;
  /** A hash of the reads that are not in the log, which are those of branches and of absent fields. */
  private otherReads = 0;

  constructor(lists: ListFunctions) {
    this.lists = lists;
  }

  start(vector: Int32Array, access: Access): void {
    this.vector = vector;
    if (!isSameList(vector, this.copyOfVector)) this.copyOfVector = copyOf(vector);
    this.access = access;
    this.stamp += 1;
    this.log.length = 0;
    this.writes.length = 0;
    this.guardedCount = 0;
    this.isDiscarded = false;
    this.hasSeenOrder = false;
    this.otherReads = 1;
  }

  finish(): void {
    this.access = undefined;
    this.stamp += 1;
  }

  noteOtherRead(code: number): void {
    this.otherReads = mix(this.otherReads, code);
  }

  /** Returns a hash of the run's *course*: which parts it has read and written, regardless of their values. */
  hashCourse(): number {
    const { log, writes } = this;
    let hash = this.otherReads;
    for (let index = 0; index < log.length; index++) hash = mix(hash, log.data[index]!);
    for (let index = 0; index < writes.length; index += 2) hash = mix(hash, writes.data[index]!);
    return mix(hash, 0);
  }

  /**
   * Has the current run made again.
   *
   * @param list the slot whose list the next run gets in this `mode`. Without it, the next run gets no proxy at all.
   */
  discard(list?: Slot, mode: ListMode = 'guarded'): void {
    const access = this.access!;
    if (list) access.listModes[list.field] = mode;
    else access.proxies = 'none';
    this.isDiscarded = true;
  }

  write(field: number, value: number): void {
    this.writes.pushPair(field, value);
  }
}

/** Is much faster than `slice` and `Array.from`. */
function copyOf(vector: Int32Array): number[] {
  const copy = new Array<number>(vector.length);
  for (let field = 0; field < vector.length; field++) copy[field] = vector[field]!;
  return copy;
}
