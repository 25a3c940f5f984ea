import { IntArray } from '../containers/int-array.ts';
import { canonical, frozenCopy } from '../system/canonical.ts';
import { hashOfJson, isSameJson } from '../system/equality.ts';

/** Numbers distinct JSON values from 0 on. */
export class Interner<T> {
  readonly values: T[] = [];
  private readonly texts: string[] = [];
  /** By hash the latest value that has it, and by value the one before; else -1. */
  private readonly latest = new Map<number, number>();
  private readonly earlier: number[] = [];

  /** @throws TypeError if it is no JSON value */
  id(value: T): number {
    // 30 bits: V8 stores these without allocation.
    const hash = hashOfJson(value) >> 2;
    const latest = this.latest.get(hash) ?? -1;
    for (let id = latest; id !== -1; id = this.earlier[id] as number)
      if (isSameJson(value, this.values[id])) return id;
    this.latest.set(hash, this.values.length);
    this.earlier.push(latest);
    return this.values.push(frozenCopy(value)) - 1;
  }

  /** The canonical text. */
  textOf(id: number): string {
    while (this.texts.length <= id) this.texts.push(canonical(this.values[this.texts.length]));
    return this.texts[id] as string;
  }
}

/** Numbers distinct tuples of small integers from 0 on: an open-addressing hash table of these numbers. */
export class TupleInterner {
  readonly width: number;
  /** By slot: a number plus 1, 0 if it is free. */
  private slots = new Int32Array(64);
  /** The tuples by number, one after the other. */
  private readonly members = new IntArray();

  /** @param width integers in a tuple, at least 1 */
  constructor(width: number) {
    this.width = width;
  }

  get size(): number {
    return this.members.length / this.width;
  }

  id(tuple: Int32Array): number {
    const { width, slots, members } = this;
    const mask = slots.length - 1;
    const { data } = members;
    for (let slot = hashOf(tuple, 0, width) & mask; ; slot = (slot + 1) & mask) {
      const entry = slots[slot] as number;
      if (entry === 0) return this.add(tuple, slot);
      const from = (entry - 1) * width;
      let at = 0;
      while (at < width && data[from + at] === tuple[at]) at++;
      if (at === width) return entry - 1;
    }
  }

  tuple(id: number): number[] {
    const tuple: number[] = [];
    for (let at = 0; at < this.width; at++) tuple.push(this.members.data[id * this.width + at] as number);
    return tuple;
  }

  get bytes(): number {
    return this.slots.byteLength + this.members.data.byteLength;
  }

  private add(tuple: Int32Array, slot: number): number {
    const number = this.size;
    for (let at = 0; at < this.width; at++) this.members.push(tuple[at] as number);
    this.slots[slot] = number + 1;
    if (2 * this.size > this.slots.length) this.grow();
    return number;
  }

  private grow(): void {
    const slots = new Int32Array(4 * this.slots.length);
    const mask = slots.length - 1;
    const { data } = this.members;
    for (let number = 0; number < this.size; number++) {
      let slot = hashOf(data, number * this.width, this.width) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = number + 1;
    }
    this.slots = slots;
  }
}

function hashOf(data: Int32Array, from: number, width: number): number {
  let hash = 0;
  for (let at = from; at < from + width; at++) {
    hash = Math.imul(hash ^ (data[at] as number), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}
