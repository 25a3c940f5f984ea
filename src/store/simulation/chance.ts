import { RandomStream } from '../../../model-check/internal.ts';

/** Random choices from one seed, with a stream for each purpose, so that the draws of one do not influence the others. */
export class Chance extends RandomStream {
  /** A number in [0, 1). */
  unit(): number {
    return this.below(2 ** 32) / 2 ** 32;
  }

  /** A number from `least` to `most`, with three decimals, for milliseconds. */
  between(least: number, most: number): number {
    return least + this.below(Math.round((most - least) * 1000) + 1) / 1000;
  }

  happens(probability: number): boolean {
    return this.unit() < probability;
  }

  oneOf<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}
