import { IntArray } from '../containers/int-array.ts';
import { TupleInterner } from '../tables/interner.ts';

/** Entries at first, and at most. */
const FEWEST = 1 << 8;
const MOST = 1 << 15;

/**
 * A lossy cache of findings by view: an entry is evicted when another needs its place. Whole views are compared, so a
 * hit is exact.
 */
export class FindingsCache {
  private readonly fields: Int32Array;
  private readonly views: readonly (readonly IntArray[])[];
  /** By field and local state: the number of its combined view. */
  private readonly seen: readonly IntArray[];
  private readonly numbers: readonly TupleInterner[];
  private readonly tuple: Int32Array;
  /** The views of each field, then the findings; -1 for an empty entry. */
  private entries: Int32Array;
  private size = FEWEST;
  private misses = 0;
  /** The view looked up last, and the place of its entry. */
  private readonly key: Int32Array;
  private at = 0;

  /** @param views by field: the views taken of it, by local state */
  constructor(views: ReadonlyMap<number, readonly IntArray[]>) {
    this.fields = Int32Array.from(views.keys());
    this.views = [...views.values()];
    this.seen = this.views.map(() => new IntArray());
    this.numbers = this.views.map(({ length }) => new TupleInterner(length));
    this.tuple = new Int32Array(Math.max(0, ...this.views.map(({ length }) => length)));
    this.key = new Int32Array(views.size);
    this.entries = new Int32Array(this.size * (views.size + 1)).fill(-1);
  }

  /** The findings in an earlier state with the same view, or -1. */
  find(locals: Int32Array): number {
    const { fields, seen, key, entries } = this;
    const width = key.length;
    let hash = 0;
    for (let k = 0; k < width; k++) {
      const local = locals[fields[k] as number] as number;
      const { data, length } = seen[k] as IntArray;
      const number = local < length ? (data[local] as number) : this.see(k, local);
      key[k] = number;
      hash = Math.imul(hash ^ number, 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    const at = (hash & (this.size - 1)) * (width + 1);
    this.at = at;
    for (let k = 0; k < width; k++) if (entries[at + k] !== key[k]) return -1;
    return entries[at + width] as number;
  }

  /** Stores the findings for the view looked up last. */
  keep(found: number): void {
    const { key, entries, at } = this;
    for (let k = 0; k < key.length; k++) entries[at + k] = key[k] as number;
    entries[at + key.length] = found;
    this.misses += 1;
    if (this.misses < 2 * this.size || this.size === MOST) return;
    this.size *= 2;
    this.misses = 0;
    this.entries = new Int32Array(this.size * (key.length + 1)).fill(-1);
  }

  /** By field: the combined views of its local states. */
  numbered(localsOf: (field: number) => number): readonly (readonly [number, IntArray])[] {
    return this.seen.map((seen, k) => {
      const field = this.fields[k] as number;
      this.see(k, localsOf(field) - 1);
      return [field, seen];
    });
  }

  get bytes(): number {
    return this.entries.byteLength;
  }

  /** Computes the combined views of a field up to a local state. */
  private see(k: number, upTo: number): number {
    const seen = this.seen[k] as IntArray;
    const numbers = this.numbers[k] as TupleInterner;
    const views = this.views[k] as readonly IntArray[];
    while (seen.length <= upTo) {
      for (let at = 0; at < views.length; at++)
        this.tuple[at] = (views[at] as IntArray).data[seen.length] as number;
      seen.push(numbers.id(this.tuple));
    }
    return seen.data[upTo] as number;
  }
}
