/** Remembers the result sets of recent evaluations of check sets. */

import { IntArray } from '../containers/int-array.ts';
import { TupleInterner } from '../tables/interner.ts';

/** The initial and the maximum number of entries. Both are powers of two. */
const INITIAL_ENTRIES = 1 << 8;
const MAX_ENTRIES = 1 << 15;

/**
 * Caches the result set of one check set, keyed by the views that the check set reads.
 *
 * A check set may take several views of one field. These are interned together as the field's *combined
 * view*, and the key consists of one combined view id per field. The cache is direct-mapped: a new entry
 * evicts the entry with the same hash slot. Whole keys are compared, so a hit is always correct.
 */
export class ResultCache {
  /** The fields that the check set reads. The next three arrays are parallel to this array. */
  private readonly fields: Int32Array;
  /** The views of each field. Each view maps a local state to a view id. */
  private readonly views: readonly (readonly IntArray[])[];
  /** For each field, the id of the combined view, indexed by local state. */
  private readonly combinedViewIds: readonly IntArray[];
  /** For each field, the interner of its combined views. */
  private readonly interners: readonly TupleInterner[];
  /** A buffer for the combined view that is being interned. */
  private readonly tuple: Int32Array;
  /**
   * The entries of the cache, one after another. Each is a key followed by a result set id. An empty entry is
   * filled with -1.
   */
  private entries: Int32Array;
  private capacity = INITIAL_ENTRIES;
  /** The number of misses since the cache last grew. */
  private misses = 0;
  /** The key that was looked up last. */
  private readonly key: Int32Array;
  /** The offset in `entries` of the entry for `key`. */
  private entryOffset = 0;

  /** @param views the views of each field, keyed by field. Each view maps a local state to a view id. */
  constructor(views: ReadonlyMap<number, readonly IntArray[]>) {
    this.fields = Int32Array.from(views.keys());
    this.views = [...views.values()];
    // A single view is its own combined view, and always covers all local states.
    this.combinedViewIds = this.views.map(([first, ...others]) =>
      first && others.length === 0 ? first : new IntArray(),
    );
    this.interners = this.views.map(({ length }) => new TupleInterner(length));
    this.tuple = new Int32Array(Math.max(0, ...this.views.map(({ length }) => length)));
    this.key = new Int32Array(views.size);
    this.entries = new Int32Array(this.capacity * (views.size + 1)).fill(-1);
  }

  /** Returns the result set id of an earlier state with the same views, or -1 on a miss. */
  find(locals: Int32Array): number {
    const { fields, combinedViewIds, key, entries } = this;
    const width = key.length;
    let hash = 0;
    for (let fieldIndex = 0; fieldIndex < width; fieldIndex++) {
      const local = locals[fields[fieldIndex]!]!;
      const { data, length } = combinedViewIds[fieldIndex]!;
      const viewId = local < length ? data[local]! : this.extendCombinedViews(fieldIndex, local);
      key[fieldIndex] = viewId;
      // The multiplier is a mixing constant from MurmurHash3.
      hash = Math.imul(hash ^ viewId, 0x85ebca6b);
      hash ^= hash >>> 15;
    }

    const entryOffset = (hash & (this.capacity - 1)) * (width + 1);
    this.entryOffset = entryOffset;
    for (let fieldIndex = 0; fieldIndex < width; fieldIndex++)
      if (entries[entryOffset + fieldIndex] !== key[fieldIndex]) return -1;
    return entries[entryOffset + width]!;
  }

  /** Stores the result set id for the key on which the last call of `find` missed. */
  store(resultSetId: number): void {
    const { key, entries, entryOffset } = this;
    for (let fieldIndex = 0; fieldIndex < key.length; fieldIndex++)
      entries[entryOffset + fieldIndex] = key[fieldIndex]!;
    entries[entryOffset + key.length] = resultSetId;

    // After twice as many misses as there are entries, start again with an empty cache of twice the size.
    this.misses += 1;
    if (this.misses < 2 * this.capacity || this.capacity === MAX_ENTRIES) return;
    this.capacity *= 2;
    this.misses = 0;
    this.entries = new Int32Array(this.capacity * (key.length + 1)).fill(-1);
  }

  /**
   * Returns each field with the combined view ids of all its local states so far, and computes missing ids.
   * The kernel copies these ids for its own cache.
   */
  listCombinedViews(countLocals: (field: number) => number): readonly (readonly [number, IntArray])[] {
    return this.combinedViewIds.map((viewIds, fieldIndex) => {
      const field = this.fields[fieldIndex]!;
      this.extendCombinedViews(fieldIndex, countLocals(field) - 1);
      return [field, viewIds];
    });
  }

  get bytes(): number {
    return this.entries.byteLength;
  }

  /**
   * Computes the combined views of a field for the local state ids up to `lastLocal`, and returns the last
   * view id.
   */
  private extendCombinedViews(fieldIndex: number, lastLocal: number): number {
    const viewIds = this.combinedViewIds[fieldIndex]!;
    const interner = this.interners[fieldIndex]!;
    const views = this.views[fieldIndex]!;
    while (viewIds.length <= lastLocal) {
      for (let viewIndex = 0; viewIndex < views.length; viewIndex++)
        this.tuple[viewIndex] = views[viewIndex]!.data[viewIds.length]!;
      viewIds.push(interner.id(this.tuple));
    }
    return viewIds.data[lastLocal]!;
  }
}
