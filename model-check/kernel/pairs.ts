import type { Tuning } from '../tables/tuning.ts';
import type { TableAllocator } from './space.ts';

/** The result of a look-up for which the table has no entry yet. */
export const UNKNOWN = -1;
/**
 * The number of words in a slot of a hash table: the row, the column, and the value plus 1. Row 0 marks an
 * empty slot.
 */
const SLOT_WORDS = 3;
/** An insertion that needs more evictions than this is assumed to be in a cycle, and the table is rebuilt. */
const MAX_EVICTIONS = 64;

/** Returns whether a grid of `cells` cells is worth its memory. */
const isDense = (cells: number, entries: number): boolean => cells <= Math.max(1 << 14, 24 * entries);

/**
 * A map from pairs of small integers, a *row* and a *column*, to integers, stored in the kernel's memory and
 * read by `assembly/pairs.ts`. Every pair in row 0 maps to 0, and in the kernel every pair in row `UNKNOWN`
 * maps to `UNKNOWN`, so the result of one look-up can be used as the row of the next without a test.
 *
 * The table is a *grid*, a two-dimensional array, as long as the grid is small or well filled, and otherwise
 * a cuckoo hash table. Sparse tables do occur: in Raft, fewer than 1% of the pairs of a local state and a set
 * of messages are reachable.
 */
export class KernelPairTable {
  /** The address of the table's header, which has the layout of `Pairs` in `assembly/pairs.ts`. */
  readonly address: number;
  /** The number of entries. */
  size = 0;
  private readonly space: TableAllocator;
  private readonly allowsGrids: boolean;
  /** The word offset of the grid's cells or of the hash table's slots. */
  private cellsOffset = 0;
  /** The multiplier of the hash function, or 0 if the table is a grid. */
  private seed = 0;
  /**
   * In a grid, log2 of the number of columns. In a hash table, the right shift that turns a hash into a slot.
   */
  private shift = 0;
  /** The indices of a grid's last row and last column (see `isInGrid`). */
  private lastRow = 0;
  private lastColumn = 0;

  constructor(space: TableAllocator, { allowsGrids }: Tuning) {
    this.space = space;
    this.allowsGrids = allowsGrids;
    // The header has five words, which `rebuild` writes.
    this.address = 4 * space.allocateFilled(5, 0);
    this.rebuild([]);
  }

  get(row: number, column: number): number {
    const { words } = this.space;
    if (row === 0) return 0;
    if (this.seed === 0) return this.isInGrid(row, column) ? words[this.cellOffset(row, column)]! : UNKNOWN;
    for (let choice = 0; choice < 2; choice++) {
      const offset = this.slotOffset(row, column, choice);
      if (words[offset] === row && words[offset + 1] === column) return words[offset + 2]! - 1;
    }
    return UNKNOWN;
  }

  /** Adds an entry. The pair must be new, and `row` must not be 0. */
  add(row: number, column: number, value: number): void {
    this.size += 1;
    const leftOver = this.tryInsert(row, column, value);
    if (leftOver) this.rebuild(this.entries().concat(leftOver));
  }

  /** Changes the value of a pair that has an entry. */
  replace(row: number, column: number, value: number): void {
    const { words } = this.space;
    if (this.seed === 0) {
      words[this.cellOffset(row, column)] = value;
      return;
    }
    const first = this.slotOffset(row, column, 0);
    const isInFirst = words[first] === row && words[first + 1] === column;
    words[(isInFirst ? first : this.slotOffset(row, column, 1)) + 2] = value + 1;
  }

  /**
   * Tries to store an entry. Returns the entry that is left without a slot, if any, which may be an older
   * entry that the insertion has evicted.
   */
  private tryInsert(row: number, column: number, value: number): Entries | undefined {
    if (this.seed !== 0)
      return this.insertEvicting(/* evictedFrom: no slot */ -1, MAX_EVICTIONS, row, column, value);
    if (!this.isInGrid(row, column)) return [row, column, value];
    this.space.words[this.cellOffset(row, column)] = value;
    return undefined;
  }

  /**
   * Stores an entry in its first slot, or in its second if it was just evicted from the first
   * (`evictedFrom`). Then reinserts the entry that occupied the slot. Returns the entry that is left over
   * when `evictionsLeft` runs out.
   */
  private insertEvicting(
    evictedFrom: number,
    evictionsLeft: number,
    row: number,
    column: number,
    value: number,
  ): Entries | undefined {
    if (evictionsLeft === 0) return [row, column, value];
    const { words } = this.space;
    const firstSlot = this.slotOffset(row, column, 0);
    const offset = firstSlot === evictedFrom ? this.slotOffset(row, column, 1) : firstSlot;
    const oldRow = words[offset]!;
    const oldColumn = words[offset + 1]!;
    const oldValue = words[offset + 2]! - 1;
    words[offset] = row;
    words[offset + 1] = column;
    words[offset + 2] = value + 1;
    return oldRow === 0
      ? undefined
      : this.insertEvicting(offset, evictionsLeft - 1, oldRow, oldColumn, oldValue);
  }

  private entries(): Entries {
    const { cellsOffset, shift, lastRow, lastColumn } = this;
    const { words } = this.space;
    const entries: number[] = [];
    if (this.seed === 0) {
      // Skip row 0 and the last row, which hold no entries.
      for (let cell = 1 << shift; cell < lastRow << shift; cell++)
        if (words[cellsOffset + cell] !== UNKNOWN)
          entries.push(cell >> shift, cell & lastColumn, words[cellsOffset + cell]!);
    } else {
      const end = cellsOffset + (SLOT_WORDS << (32 - shift));
      for (let offset = cellsOffset; offset < end; offset += SLOT_WORDS)
        if (words[offset] !== 0) entries.push(words[offset]!, words[offset + 1]!, words[offset + 2]! - 1);
    }
    return entries;
  }

  /** Builds a new table for the entries. A hash table is retried with new seeds until all entries fit. */
  private rebuild(entries: Entries): void {
    const rowBits = indexBits(entries, 0);
    const columnBits = indexBits(entries, 1);
    do {
      // A hash table gets the smallest power of two of slots that exceeds 3 per entry plus 8.
      if (this.allowsGrids && isDense(2 ** (rowBits + columnBits), this.size))
        this.allocateGrid(rowBits, columnBits);
      else this.allocateHashTable(32 - Math.clz32(3 * this.size + 8));
    } while (!this.tryInsertAll(entries));
    const { cellsOffset, seed, shift, lastRow, lastColumn } = this;
    this.space.words.set([4 * cellsOffset, seed, shift, lastRow, lastColumn], this.address >>> 2);
  }

  private tryInsertAll(entries: Entries): boolean {
    for (let offset = 0; offset < entries.length; offset += SLOT_WORDS) {
      const row = entries[offset]!;
      const column = entries[offset + 1]!;
      const leftOver = this.tryInsert(row, column, entries[offset + 2]!);
      if (leftOver) return false;
    }
    return true;
  }

  private allocateGrid(rowBits: number, columnBits: number): void {
    this.cellsOffset = this.space.allocateFilled(1 << (rowBits + columnBits), UNKNOWN);
    // Every pair in row 0 maps to 0.
    this.space.words.fill(0, this.cellsOffset, this.cellsOffset + (1 << columnBits));
    this.seed = 0;
    this.shift = columnBits;
    this.lastRow = (1 << rowBits) - 1;
    this.lastColumn = (1 << columnBits) - 1;
  }

  /** Allocates an empty hash table with 2^`bits` slots, and moves on to the next seed. */
  private allocateHashTable(bits: number): void {
    this.cellsOffset = this.space.allocateFilled(SLOT_WORDS << bits, 0);
    this.seed = Math.imul(this.seed || 1, 0x9e3779b1);
    this.shift = 32 - bits;
  }

  /**
   * Returns whether the grid can store a pair. The last row and column stay empty, because the kernel clamps
   * greater indices to them.
   */
  private isInGrid(row: number, column: number): boolean {
    return row < this.lastRow && column < this.lastColumn;
  }

  private cellOffset(row: number, column: number): number {
    return this.cellsOffset + (row << this.shift) + column;
  }

  /**
   * Returns the word offset of a pair's first (`choice` 0) or second slot. The kernel uses the same hash
   * functions.
   */
  private slotOffset(row: number, column: number, choice: number): number {
    const sum = Math.imul(row, this.seed) + column;
    const hash = Math.imul(sum ^ (sum >>> 15), 0x85ebca6b);
    const chosen = choice === 0 ? hash : Math.imul((hash ^ (hash >>> 13)) + row, 0xc2b2ae35);
    return this.cellsOffset + SLOT_WORDS * (chosen >>> this.shift);
  }
}

/** A flat list of entries, with three numbers for each: row, column and value. */
type Entries = readonly number[];

/**
 * Returns the number of bits that a grid needs to index the rows (`part` 0) or columns (1) of the entries.
 */
function indexBits(entries: Entries, part: 0 | 1): number {
  // Even an empty grid gets two bits.
  let maxIndex = 2;
  for (let offset = part; offset < entries.length; offset += SLOT_WORDS)
    maxIndex = Math.max(maxIndex, entries[offset]!);
  // Adding 1 leaves room for the last row or column, which stays empty.
  return 32 - Math.clz32(1 + maxIndex);
}
