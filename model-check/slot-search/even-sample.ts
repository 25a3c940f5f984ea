import { IntArray, upTo } from '../containers/int-array.ts';

/** Keeps evenly spaced vectors of a sequence whose length is not known in advance. The vectors have the same width. */
export class EvenSample {
  private readonly words = new IntArray();
  private readonly capacity: number;
  private size = 0;
  private stride = 1;
  /** The number of vectors to skip before the next one is kept. */
  private gap = 0;

  /** @param capacity an even number */
  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get vectors(): Int32Array[] {
    const width = this.words.length / this.size;
    return upTo(this.size).map((index) => this.words.data.slice(index * width, (index + 1) * width));
  }

  offer(vector: Int32Array): void {
    if (this.gap-- > 0) return;
    if (this.size === this.capacity) this.halve(vector.length);
    this.words.pushAll(vector);
    this.size += 1;
    this.gap = this.stride - 1;
  }

  private halve(width: number): void {
    const { words } = this;
    this.size /= 2;
    this.stride *= 2;
    words.length /= 2;
    for (let start = 0; start < words.length; start += width)
      for (let word = start; word < start + width; word++) words.data[word] = words.data[start + word]!;
  }
}
