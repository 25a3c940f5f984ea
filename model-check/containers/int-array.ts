/** An Int32Array that grows at its end. */
export class IntArray {
  data = new Int32Array(64);
  length = 0;

  push(value: number): number {
    if (this.length === this.data.length) this.grow(this.length + 1);
    this.data[this.length] = value;
    return this.length++;
  }

  pushAll(values: Int32Array): void {
    if (this.length + values.length > this.data.length) this.grow(this.length + values.length);
    this.data.set(values, this.length);
    this.length += values.length;
  }

  /** An element; 0 beyond the end. */
  get(index: number): number {
    return index < this.length ? (this.data[index] as number) : 0;
  }

  /** Sets an element, which may lie beyond the end. */
  put(index: number, value: number): void {
    if (index >= this.data.length) this.grow(index + 1);
    this.data[index] = value;
    if (index >= this.length) this.length = index + 1;
  }

  /** A number at an index, computed when it is asked for first. It is kept plus 1: 0 says that it is not known. */
  once(index: number, compute: () => number): number {
    if (this.get(index) === 0) this.put(index, 1 + compute());
    return (this.data[index] as number) - 1;
  }

  private grow(atLeast: number): void {
    const grown = new Int32Array(Math.max(this.data.length * 2, atLeast));
    grown.set(this.data);
    this.data = grown;
  }
}

/** A power of two with room for a number of elements, and some more. */
export function roomFor(count: number): number {
  return 1 << Math.ceil(Math.log2(count * 1.25 + 2));
}

/** The size of equal portions of at most `most`. */
export function evenly(count: number, most: number): number {
  return Math.ceil(count / Math.max(1, Math.ceil(count / most)));
}

/** The integers from 0 to `count` - 1. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

const BOUNCE = new Int32Array(1 << 12);

/**
 * `target.set(source)`, where one of them may be shared. V8 copies shared memory byte by byte unless both have the same
 * alignment to 8 bytes, so other words take a detour.
 */
export function copyWords(source: Int32Array, target: Int32Array): void {
  if ((source.byteOffset - target.byteOffset) % 8 === 0) {
    target.set(source);
    return;
  }
  const shared = source.buffer instanceof ArrayBuffer ? target : source;
  const offset = (shared.byteOffset % 8) / 4;
  for (let at = 0; at < source.length; at += BOUNCE.length - 2) {
    const piece = source.subarray(at, at + BOUNCE.length - 2);
    BOUNCE.set(piece, offset);
    target.set(BOUNCE.subarray(offset, offset + piece.length), at);
  }
}
