import { upTo } from '../containers/int-array.ts';
import type { Exports } from './instance.ts';
import type { Key } from './look-ups.ts';
import { GrowingArray, roundedUp, type Space } from './space.ts';

/** Keys that one read fetches. */
const QUARTET = 4;

/** The keys of one field. Each value has a row, with a word for each key. */
class KeyTable {
  readonly keys: Key[] = [];
  rows: GrowingArray;
  /** The offset of its first column in a batch. */
  column = 0;
  /** By key: the number of rows that have it. */
  private readonly copied: number[] = [];
  private readonly space: Space;

  constructor(space: Space) {
    this.space = space;
    this.rows = new GrowingArray(space, QUARTET);
  }

  /** Returns its word in a row. */
  add(key: Key): number {
    if (this.keys.length === this.rows.width) {
      this.rows = new GrowingArray(this.space, 2 * this.rows.width);
      this.copied.fill(0);
    }
    this.copied.push(0);
    return this.keys.push(key) - 1;
  }

  update(values: number): void {
    const { keys, copied } = this;
    for (let word = 0; word < keys.length; word++) {
      for (let value = copied[word] as number; value < values; value++) this.copy(word, value);
      copied[word] = values;
    }
  }

  get(word: number, value: number): number {
    return this.space.words[this.rows.at(value) + word] as number;
  }

  copy(word: number, value: number): void {
    this.space.words[this.rows.at(value) + word] = (this.keys[word] as Key).view(value);
  }
}

/** A key in the kernel's memory. */
export interface StoredKey {
  readonly field: number;
  readonly table: KeyTable;
  readonly word: number;
}

/** The keys of all look-ups, and their columns in a batch (see `assembly/columns.ts`). */
export class Keys {
  private readonly space: Space;
  private readonly exports: Exports;
  private readonly tables: readonly KeyTable[];

  constructor(space: Space, exports: Exports, fields: number) {
    this.space = space;
    this.exports = exports;
    this.tables = upTo(fields).map(() => new KeyTable(space));
  }

  /** It needs `layOut` and `update` before it is used. */
  add(key: Key): StoredKey {
    const table = this.tables[key.field] as KeyTable;
    return { field: key.field, table, word: table.add(key) };
  }

  /** Copies the keys of new values. */
  update(valuesOf: (field: number) => number): void {
    this.tables.forEach((table, field) => {
      table.update(valuesOf(field));
    });
  }

  /** Assigns columns to the keys; returns the offset of the next one. */
  layOut(): number {
    const { exports, space } = this;
    let column = this.columnOfField(exports.localsSize.value / 4);
    const quartets = this.tables.flatMap((table, field) => {
      const count = roundedUp(table.keys.length, QUARTET);
      table.column = column;
      column += exports.COLUMN.value * count;
      const { handle, width } = table.rows;
      return upTo(count / QUARTET).flatMap((at) => [
        this.columnOfField(field),
        handle,
        4 * width,
        4 * QUARTET * at,
      ]);
    });
    [exports.quartets.value, exports.quartetsEnd.value] = space.putRange(quartets);
    return column;
  }

  columnOf({ table, word }: StoredKey): number {
    return table.column + this.exports.COLUMN.value * word;
  }

  columnOfField(field: number): number {
    return this.exports.FIELDS.value + this.exports.COLUMN.value * field;
  }
}

/** The kernel's copy of a key in a state. */
export function keyIn({ field, table, word }: StoredKey, locals: Int32Array): number {
  return table.get(word, locals[field] as number);
}

/** Copies a key of a state again. */
export function refresh({ field, table, word }: StoredKey, locals: Int32Array): void {
  table.copy(word, locals[field] as number);
}
