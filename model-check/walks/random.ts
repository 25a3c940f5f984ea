/**
 * The seeded random number generator of the random walks: Philox4x32-10, which is counter-based. Its output
 * is a keyed hash of a counter that includes the stream index, so streams are independent and cannot overlap.
 * Each walk has its own stream, and can therefore be repeated without the walks before it.
 *
 * See Salmon, Moraes, Dror, Shaw: Parallel random numbers: as easy as 1, 2, 3. SC 2011.
 */

const ROUNDS = 10;
const MULTIPLIER_0 = 0xd2511f53;
const MULTIPLIER_1 = 0xcd9e8d57;
/** The amounts that each round adds to the two words of the key (the paper's Weyl sequence). */
const KEY_INCREMENT_0 = 0x9e3779b9 | 0;
const KEY_INCREMENT_1 = 0xbb67ae85 | 0;

/** Replaces the four-word counter in `block` by its Philox hash under a two-word key. */
export function philox(block: Uint32Array, key: readonly [number, number]): void {
  // V8 keeps signed words in registers, but may allocate unsigned ones.
  let c0 = block[0]! | 0;
  let c1 = block[1]! | 0;
  let c2 = block[2]! | 0;
  let c3 = block[3]! | 0;
  let k0 = key[0] | 0;
  let k1 = key[1] | 0;
  for (let round = 0; round < ROUNDS; round++) {
    const low0 = Math.imul(MULTIPLIER_0, c0);
    const low1 = Math.imul(MULTIPLIER_1, c2);
    // A product exceeds the 53 bits of a double, but its error is far below 2^31, so rounding removes that error.
    const high0 = (MULTIPLIER_0 * (c0 >>> 0) - (low0 >>> 0)) * 2 ** -32 + 0.5;
    const high1 = (MULTIPLIER_1 * (c2 >>> 0) - (low1 >>> 0)) * 2 ** -32 + 0.5;
    c0 = high1 ^ c1 ^ k0;
    c1 = low1;
    c2 = high0 ^ c3 ^ k1;
    c3 = low0;
    k0 = (k0 + KEY_INCREMENT_0) | 0;
    k1 = (k1 + KEY_INCREMENT_1) | 0;
  }
  block[0] = c0;
  block[1] = c1;
  block[2] = c2;
  block[3] = c3;
}

/** Splits a non-negative integer into its low and its high 32 bits. */
function splitIntoWords(value: number): readonly [number, number] {
  return [value >>> 0, Math.floor(value / 2 ** 32) >>> 0];
}

/** A sequence of random numbers that is determined by a seed and a stream index. */
export class RandomStream {
  private readonly key: readonly [number, number];
  /** The stream index, which forms the last two words of every counter. */
  private readonly stream: readonly [number, number];
  /** The latest four random words. */
  private readonly block = new Uint32Array(4);
  /** The number of blocks generated so far, which forms the first two words of the next counter. */
  private blockCount = 0;
  /** How many words of `block` have been used. It starts at 4, so that the first call generates a block. */
  private usedWords = 4;

  /** The seed and the stream index must be integers from 0 to 2^53 - 1. */
  constructor(seed: number, stream: number) {
    this.key = splitIntoWords(seed);
    this.stream = splitIntoWords(stream);
  }

  /** Returns a uniformly distributed integer from 0 to `count` - 1. `count` must be from 1 to 2^32. */
  nextIntBelow(count: number): number {
    // Rejection sampling: words from the greatest multiple of `count` upwards would bias the result
    // towards small numbers.
    const limit = 2 ** 32 - (2 ** 32 % count);
    for (;;) {
      const word = this.nextWord();
      if (word < limit) return word % count;
    }
  }

  /** Returns true with the given probability. */
  nextChance(probability: number): boolean {
    return this.nextWord() < probability * 2 ** 32;
  }

  /** Returns a uniformly distributed number that is at least 0 and less than 1. */
  nextFraction(): number {
    return this.nextWord() / 2 ** 32;
  }

  /** Returns a random element, or undefined if the list is empty. */
  pick<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.nextIntBelow(items.length)];
  }

  /** Returns the elements in a random order. */
  shuffle<T>(items: readonly T[]): T[] {
    const remaining = [...items];
    return items.map(() => remaining.splice(this.nextIntBelow(remaining.length), 1)[0] as T);
  }

  /** Returns a uniformly distributed integer from 0 to 2^32 - 1. */
  private nextWord(): number {
    if (this.usedWords === 4) {
      const { block, stream } = this;
      block[0] = this.blockCount;
      block[1] = this.blockCount / 2 ** 32;
      block[2] = stream[0];
      block[3] = stream[1];
      philox(block, this.key);
      this.blockCount += 1;
      this.usedWords = 0;
    }
    return this.block[this.usedWords++]!;
  }
}
