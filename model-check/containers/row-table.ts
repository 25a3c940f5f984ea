import { IntArray } from './int-array.ts';
import { PairTable } from './pair-table.ts';

/** A look-up scans up to this many entries of its row. */
const MAX_SCANNED_ENTRIES = 16;

/**
 * A `PairTable` for rows that are mostly filled one after the other, as the steps of a new state are. The first entries
 * of such a row lie next to each other, so they need neither a hash table's free slots nor its cache misses.
 */
export class RowTable {
  /** Two words for each row: the start and the end of its entries in `entries`. */
  private readonly ranges = new IntArray();
  /** Two words for each entry: its column and its value. */
  private readonly entries = new IntArray();
  private readonly otherEntries = new PairTable();

  /** Returns the value of a pair, or -1 if there is none. */
  get(row: number, column: number): number {
    const { data } = this.entries;
    const end = this.ranges.get(2 * row + 1);
    for (let offset = this.ranges.get(2 * row); offset < end; offset += 2)
      if (data[offset] === column) return data[offset + 1]!;
    return this.otherEntries.get(row, column);
  }

  /** Adds a pair that has no value yet. */
  add(row: number, column: number, value: number): void {
    const { ranges, entries } = this;
    const end = ranges.get(2 * row + 1);
    if (end === 0) ranges.put(2 * row, entries.length);
    else if (end !== entries.length || end - ranges.get(2 * row) === 2 * MAX_SCANNED_ENTRIES) {
      this.otherEntries.set(row, column, value);
      return;
    }
    entries.push(column);
    entries.push(value);
    ranges.put(2 * row + 1, entries.length);
  }
}
