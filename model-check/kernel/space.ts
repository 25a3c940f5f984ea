import { type IntArray, roomFor, upTo } from '../containers/int-array.ts';

/** Words of a cache line, which two threads should not share if one of them writes. */
export const LINE = 16;

export const roundedUp = (number: number, unit: number): number => unit * Math.ceil(number / unit);

/** Thrown where the kernel's memory has no room for the tables. */
export class NoRoom extends Error {}

/** Allocates the tables in the kernel's memory, one after the other. Indices count words, addresses bytes. */
export class Space {
  readonly words: Int32Array;
  private readonly end: number;
  private readonly threads: number;
  private next: number;
  private readonly copies = new Map<IntArray, GrowingArray>();

  constructor(words: Int32Array, from: number, end: number, threads: number) {
    this.words = words;
    this.end = end;
    this.threads = threads;
    this.next = from;
  }

  get bytes(): number {
    return 4 * this.next;
  }

  /** Allocates words; returns the index of the first. */
  filled(words: number, value: number): number {
    const at = this.take(words);
    this.words.fill(value, at, at + words);
    return at;
  }

  /** Returns their address. */
  put(numbers: ArrayLike<number>): number {
    const at = this.take(numbers.length);
    for (let k = 0; k < numbers.length; k++) this.words[at + k] = numbers[k] as number;
    return 4 * at;
  }

  /** Returns their address and their end. */
  putRange(numbers: readonly number[]): [from: number, end: number] {
    const from = this.put(numbers);
    return [from, from + 4 * numbers.length];
  }

  /** Allocates zeros for each thread; returns the address of their addresses. */
  scratch(words: number): number {
    return this.put(upTo(this.threads).map(() => 4 * roundedUp(this.filled(words + 2 * LINE, 0), LINE)));
  }

  /** The handle of a copy, which `updateCopies` fills. */
  copy(of: IntArray): number {
    const copy = this.copies.get(of) ?? new GrowingArray(this, 1);
    this.copies.set(of, copy);
    return copy.handle;
  }

  updateCopies(): void {
    this.copies.forEach((copy, { data, length }) => {
      while (copy.length < length) copy.push(data[copy.length] as number);
    });
  }

  private take(words: number): number {
    const at = roundedUp(this.next, words < LINE ? 2 : LINE);
    if (at + words > this.end) throw new NoRoom();
    this.next = at + words;
    return at;
  }
}

/** An array of rows in the kernel's memory. It moves when it grows, so the kernel knows it by a *handle*: the address of its address. */
export class GrowingArray {
  readonly handle: number;
  readonly width: number;
  length = 0;
  private readonly space: Space;
  private first = 0;
  private room = 0;

  /** @param width words of a row */
  constructor(space: Space, width: number) {
    this.space = space;
    this.width = width;
    this.handle = space.put([0]);
  }

  /** The index of a row's first word. Missing rows up to this one are added, as zeros. */
  at(row: number): number {
    if (row >= this.room) this.grow(roomFor(row + 1));
    this.length = Math.max(this.length, row + 1);
    return this.first + row * this.width;
  }

  push(value: number): void {
    this.space.words[this.at(this.length)] = value;
  }

  private grow(room: number): void {
    const { space, first, width, length } = this;
    this.first = space.filled(room * width, 0);
    this.room = room;
    space.words.copyWithin(this.first, first, first + length * width);
    space.words[this.handle >>> 2] = 4 * this.first;
  }
}
