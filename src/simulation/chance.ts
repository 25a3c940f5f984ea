import { RandomStream } from '../../model-check/internal.ts';

/**
 * Seeded random choices: `new Chance(seed, stream)` is one of the independent random streams of a seed. The
 * simulation uses a separate stream for each purpose, so that the draws for one purpose do not influence the
 * others. The order of the draws within a stream decides what a seed simulates.
 */
export class Chance extends RandomStream {
  /** Returns a random number in [0, 1). */
  fraction(): number {
    return this.nextFraction();
  }

  /**
   * Returns a random number from `min` to `max` inclusive, in steps of 0.001. Mostly used for milliseconds.
   */
  between(min: number, max: number): number {
    return min + this.nextIntBelow(Math.round((max - min) * 1000) + 1) / 1000;
  }

  /** Returns a random number from `min` to `max`, for which every order of magnitude is equally likely. */
  spanning(min: number, max: number): number {
    return min * (max / min) ** this.fraction();
  }

  /** Returns true with the given probability. */
  happens(probability: number): boolean {
    return this.fraction() < probability;
  }

  /** Returns a random element of a non-empty list. */
  oneOf<T>(items: readonly T[]): T {
    return items[this.nextIntBelow(items.length)] as T;
  }
}
