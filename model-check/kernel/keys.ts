/**
 * Stores the keys with which the kernel looks up the steps of a step source.
 *
 * The kernel cannot call the function of a `LookUpKey`, so its results are tabulated here.
 *
 * Each field and each key gets a column in the batch (see `assembly/columns.ts`).
 */
import { upTo } from '../containers/int-array.ts';
import type { KernelExports } from './instance.ts';
import type { LookUpKey } from './look-ups.ts';
import { GrowingArray, roundUp, type TableAllocator } from './space.ts';

/** The number of keys that one SIMD read fetches. Such a group of adjacent keys is a *quartet*. */
const KEYS_PER_QUARTET = 4;

/**
 * The keys of one field, in the kernel's memory. The table has a row for each value of the field, and a word
 * in each row for each key.
 */
class KeyTable {
  readonly keys: LookUpKey[] = [];
  rows: GrowingArray;
  /** The byte offset in a batch of the first key's column. */
  column = 0;
  /** For each key, the number of rows in which it has been filled in. */
  private readonly filledRows: number[] = [];
  private readonly space: TableAllocator;

  constructor(space: TableAllocator) {
    this.space = space;
    this.rows = new GrowingArray(space, KEYS_PER_QUARTET);
  }

  /**
   * Adds a key, and returns its index within a row. If the rows are full, starts over with rows twice as
   * wide.
   */
  add(key: LookUpKey): number {
    if (this.keys.length === this.rows.rowWords) {
      this.rows = new GrowingArray(this.space, 2 * this.rows.rowWords);
      this.filledRows.fill(0);
    }
    this.filledRows.push(0);
    return this.keys.push(key) - 1;
  }

  /** Fills in all keys for the values below `valueCount`. */
  update(valueCount: number): void {
    const { keys, filledRows } = this;
    for (let keyIndex = 0; keyIndex < keys.length; keyIndex++) {
      for (let value = filledRows[keyIndex]!; value < valueCount; value++) this.storeKey(keyIndex, value);
      filledRows[keyIndex] = valueCount;
    }
  }

  get(keyIndex: number, value: number): number {
    return this.space.words[this.rows.rowOffset(value) + keyIndex]!;
  }

  /** Computes one key of one value, and stores it in the table. */
  storeKey(keyIndex: number, value: number): void {
    this.space.words[this.rows.rowOffset(value) + keyIndex] = this.keys[keyIndex]!.view(value);
  }
}

/** The location of a key in the kernel's memory. */
export interface StoredKey {
  readonly field: number;
  readonly table: KeyTable;
  /** The index of the key within a row of the table. */
  readonly keyIndex: number;
}

/** The key tables of all fields, and the columns of the keys in a batch (see `assembly/columns.ts`). */
export class KeyTables {
  private readonly space: TableAllocator;
  private readonly exports: KernelExports;
  private readonly tables: readonly KeyTable[];

  constructor(space: TableAllocator, exports: KernelExports, fields: number) {
    this.space = space;
    this.exports = exports;
    this.tables = upTo(fields).map(() => new KeyTable(space));
  }

  /** Adds a key. Call `layOut` and `update` before the key is used. */
  add(key: LookUpKey): StoredKey {
    const table = this.tables[key.field]!;
    return { field: key.field, table, keyIndex: table.add(key) };
  }

  /** Fills in the keys of the values that are new since the last update. */
  update(countValues: (field: number) => number): void {
    this.tables.forEach((table, field) => {
      table.update(countValues(field));
    });
  }

  /**
   * Assigns a column to each key, and describes each quartet to the kernel, in the layout of `Quartet` in
   * `assembly/columns.ts`. Returns the byte offset of the first free column.
   */
  layOut(): number {
    const { exports, space } = this;
    // The keys' columns follow those of the fields. `localsSize` is the size of an unpacked state in bytes.
    let column = this.columnOfField(exports.localsSize.value / 4);
    const quartets = this.tables.flatMap((table, field) => {
      const count = roundUp(table.keys.length, KEYS_PER_QUARTET);
      table.column = column;
      column += exports.COLUMN_BYTES.value * count;
      const { handle, rowWords } = table.rows;
      return upTo(count / KEYS_PER_QUARTET).flatMap((quartet) => [
        this.columnOfField(field),
        handle,
        4 * rowWords,
        4 * KEYS_PER_QUARTET * quartet,
      ]);
    });
    [exports.quartets.value, exports.quartetsEnd.value] = space.storeRange(quartets);
    return column;
  }

  /** Returns the byte offset of a key's column in a batch. */
  columnOf({ table, keyIndex }: StoredKey): number {
    return table.column + this.exports.COLUMN_BYTES.value * keyIndex;
  }

  /** Returns the byte offset of a field's column in a batch. */
  columnOfField(field: number): number {
    return this.exports.FIELDS.value + this.exports.COLUMN_BYTES.value * field;
  }
}

/** Returns the value that the kernel has stored for a key in the unpacked state `locals`. */
export function readKey({ field, table, keyIndex }: StoredKey, locals: Int32Array): number {
  return table.get(keyIndex, locals[field]!);
}

/**
 * Recomputes the stored value of a key for the unpacked state `locals`. A key can change when the search
 * learns that a value offers no steps, or ignores more messages.
 */
export function refreshKey({ field, table, keyIndex }: StoredKey, locals: Int32Array): void {
  table.storeKey(keyIndex, locals[field]!);
}
