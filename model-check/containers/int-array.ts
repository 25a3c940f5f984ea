/** A growable array of 32-bit integers. */
export class IntArray {
  /** The backing array. It is replaced when the array grows, and may be longer than `length`. */
  data = new Int32Array(64);
  length = 0;

  /** Appends a value and returns its index. */
  push(value: number): number {
    if (this.length === this.data.length) this.grow(this.length + 1);
    this.data[this.length] = value;
    return this.length++;
  }

  /** Appends two values, and returns the index of the first. */
  pushPair(first: number, second: number): number {
    const index = this.length;
    if (index + 2 > this.data.length) this.grow(index + 2);
    this.data[index] = first;
    this.data[index + 1] = second;
    this.length = index + 2;
    return index;
  }

  pushAll(values: Int32Array): void {
    if (this.length + values.length > this.data.length) this.grow(this.length + values.length);
    this.data.set(values, this.length);
    this.length += values.length;
  }

  /** Returns the element at `index`, or 0 if `index` is beyond the end. */
  get(index: number): number {
    return index < this.length ? this.data[index]! : 0;
  }

  includes(value: number): boolean {
    const { data, length } = this;
    for (let index = 0; index < length; index++) if (data[index] === value) return true;
    return false;
  }

  /** Sets the element at `index`, and extends the array if `index` is beyond the end. */
  put(index: number, value: number): void {
    if (index >= this.data.length) this.grow(index + 1);
    this.data[index] = value;
    if (index >= this.length) this.length = index + 1;
  }

  /**
   * Returns the value cached at `index`, and calls `compute` on first use. The array stores the value plus 1,
   * so that 0 means "not computed yet". Do not read such elements with `get`.
   */
  getOrCompute(index: number, compute: () => number): number {
    if (this.get(index) === 0) this.put(index, 1 + compute());
    return this.data[index]! - 1;
  }

  private grow(minCapacity: number): void {
    const grown = new Int32Array(Math.max(this.data.length * 2, minCapacity));
    grown.set(this.data);
    this.data = grown;
  }
}

/** Returns a power of two that is at least 25% greater than `count`, as the capacity of a growing array. */
export function capacityFor(count: number): number {
  return 1 << Math.ceil(Math.log2(count * 1.25 + 2));
}

/**
 * Returns the chunk size that splits `count` items evenly into the fewest chunks of at most `maxSize` items.
 */
export function evenChunkSize(count: number, maxSize: number): number {
  return Math.ceil(count / Math.max(1, Math.ceil(count / maxSize)));
}

/** Returns the integers from 0 to `count` - 1. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** Returns up to `maxCount` indexes that are spread evenly over a list of `length` elements. */
export function spreadIndexes(length: number, maxCount: number): number[] {
  const count = Math.min(maxCount, length);
  return Array.from({ length: count }, (_, index) => Math.floor((index * length) / count));
}

/** The intermediate buffer of `copyWords`. */
const BOUNCE_BUFFER = new Int32Array(1 << 12);

/**
 * Does `target.set(source)` quickly when one of the arrays is in shared memory. V8 copies shared memory byte
 * by byte unless both arrays have the same alignment modulo 8 bytes. Misaligned words therefore go through an
 * unshared buffer, at an offset that is aligned like the shared array.
 */
export function copyWords(source: Int32Array, target: Int32Array): void {
  if ((source.byteOffset - target.byteOffset) % 8 === 0) {
    target.set(source);
    return;
  }
  const shared = source.buffer instanceof ArrayBuffer ? target : source;
  const offset = (shared.byteOffset % 8) / 4;
  // A piece is two words shorter than the buffer, which leaves room for `offset` and keeps the alignment.
  for (let start = 0; start < source.length; start += BOUNCE_BUFFER.length - 2) {
    const piece = source.subarray(start, start + BOUNCE_BUFFER.length - 2);
    BOUNCE_BUFFER.set(piece, offset);
    target.set(BOUNCE_BUFFER.subarray(offset, offset + piece.length), start);
  }
}
