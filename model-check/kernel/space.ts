/** Allocates tables and growing arrays in the memory of the WebAssembly kernel. */
import { capacityFor, type IntArray, upTo } from '../containers/int-array.ts';

/**
 * The number of words in a CPU cache line. Two threads should not share a line if one of them writes to it.
 */
export const CACHE_LINE_WORDS = 16;

/** Rounds `value` up to a multiple of `unit`. */
export const roundUp = (value: number, unit: number): number => unit * Math.ceil(value / unit);

/**
 * Thrown when the tables, or the blocks of states that the threads expand, do not fit into their part of the
 * kernel's memory.
 */
export class NoRoomError extends Error {}

/**
 * A bump allocator for the tables in the kernel's memory. Nothing is ever freed. An *offset* is an index into
 * `words`, while an *address* counts bytes, as WebAssembly does.
 */
export class TableAllocator {
  readonly words: Int32Array;
  private readonly end: number;
  private readonly threads: number;
  /** The offset of the first free word. */
  private next: number;
  /** The kernel's copy of each array that has been passed to `handleOfCopy`. */
  private readonly copies = new Map<IntArray, GrowingArray>();

  /** Allocates from the offsets in the range [from, end). `threads` includes the main thread. */
  constructor(words: Int32Array, from: number, end: number, threads: number) {
    this.words = words;
    this.end = end;
    this.threads = threads;
    this.next = from;
  }

  /** The address of the first free byte. */
  get bytes(): number {
    return 4 * this.next;
  }

  /** Allocates `count` words that are set to `value`, and returns their offset. */
  allocateFilled(count: number, value: number): number {
    const offset = this.allocate(count);
    this.words.fill(value, offset, offset + count);
    return offset;
  }

  /** Stores an array of words, and returns its address. */
  store(numbers: ArrayLike<number>): number {
    const offset = this.allocate(numbers.length);
    for (let index = 0; index < numbers.length; index++) this.words[offset + index] = numbers[index]!;
    return 4 * offset;
  }

  /** Stores an array of words, and returns its start and end addresses. */
  storeRange(numbers: readonly number[]): [from: number, end: number] {
    const from = this.store(numbers);
    return [from, from + 4 * numbers.length];
  }

  /**
   * Allocates a zeroed scratch area for each thread, on separate cache lines. Returns the address of an array
   * with the addresses of these areas.
   */
  allocateScratch(words: number): number {
    // Two extra cache lines leave room to align the start of an area, and to keep its last line unshared.
    return this.store(
      upTo(this.threads).map(
        () => 4 * roundUp(this.allocateFilled(words + 2 * CACHE_LINE_WORDS, 0), CACHE_LINE_WORDS),
      ),
    );
  }

  /**
   * Returns the handle of the kernel's copy of an array: the address of a word that holds the copy's current
   * address. `updateCopies` fills the copy.
   */
  handleOfCopy(original: IntArray): number {
    return this.copies.getOrInsertComputed(original, () => new GrowingArray(this, /* rowWords */ 1)).handle;
  }

  /** Appends to each copy the elements that its original has gained. */
  updateCopies(): void {
    this.copies.forEach((copy, { data, length }) => {
      while (copy.length < length) copy.push(data[copy.length]!);
    });
  }

  /**
   * Allocates words, and returns their offset. Small allocations are aligned to 8 bytes, others to a cache
   * line.
   */
  private allocate(words: number): number {
    const offset = roundUp(this.next, words < CACHE_LINE_WORDS ? 2 : CACHE_LINE_WORDS);
    if (offset + words > this.end) throw new NoRoomError();
    this.next = offset + words;
    return offset;
  }
}

/**
 * A growable array of rows in the kernel's memory. The array moves when it grows, so the kernel refers to it
 * by a *handle*: the address of a word that holds the array's current address.
 */
export class GrowingArray {
  readonly handle: number;
  /** The number of words in a row. */
  readonly rowWords: number;
  /** The number of rows. */
  length = 0;
  private readonly space: TableAllocator;
  private offset = 0;
  private capacity = 0;

  constructor(space: TableAllocator, rowWords: number) {
    this.space = space;
    this.rowWords = rowWords;
    // The array has no address until its first row is allocated.
    this.handle = space.store([0]);
  }

  /** Returns the word offset of a row. If the array is too short, it is extended with rows of zeros. */
  rowOffset(row: number): number {
    if (row >= this.capacity) this.grow(capacityFor(row + 1));
    this.length = Math.max(this.length, row + 1);
    return this.offset + row * this.rowWords;
  }

  /** Appends a row whose first word is `value`. */
  push(value: number): void {
    this.space.words[this.rowOffset(this.length)] = value;
  }

  private grow(capacity: number): void {
    const { space, offset, rowWords, length } = this;
    this.offset = space.allocateFilled(capacity * rowWords, 0);
    this.capacity = capacity;
    space.words.copyWithin(this.offset, offset, offset + length * rowWords);
    space.words[this.handle >>> 2] = 4 * this.offset;
  }
}
