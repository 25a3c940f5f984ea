/** Keeps evenly spaced vectors of a sequence whose length is not known in advance. */
export class EvenSample {
  vectors: Int32Array[] = [];
  private readonly capacity: number;
  private stride = 1;
  private count = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  offer(vector: Int32Array): void {
    if (this.count++ % this.stride !== 0 || this.vectors.push(vector.slice()) <= this.capacity) return;
    this.vectors = this.vectors.filter((_, index) => index % 2 === 0);
    this.stride *= 2;
  }
}
