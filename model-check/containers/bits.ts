/** A set of the integers from 0 up to a fixed bound (exclusive), stored as one bit each. */
export class BitSet {
  private readonly words: Int32Array;

  constructor(bound: number) {
    this.words = new Int32Array(Math.ceil(bound / 32));
  }

  get bytes(): number {
    return this.words.byteLength;
  }

  has(value: number): boolean {
    return ((this.words[value >>> 5]! >>> (value & 31)) & 1) === 1;
  }

  add(value: number): void {
    this.words[value >>> 5] = this.words[value >>> 5]! | (1 << (value & 31));
  }

  clear(): void {
    this.words.fill(0);
  }
}

/** Returns the position of the lowest set bit. `word` must not be 0. */
export const lowestBit = (word: number): number => 31 - Math.clz32(word & -word);

/** Adds a word to a hash. Add a 0 at the end if the high bits must depend on the last word. */
export const mix = (hash: number, word: number): number =>
  (Math.imul(hash ^ (hash >>> 15), 0x9e3779b1) + word) | 0;
