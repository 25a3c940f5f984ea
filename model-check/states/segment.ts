import { HASH_BITS, type Shape } from './shape.ts';

const HASH_MASK = (1 << HASH_BITS) - 1;
/** One slot of distance, in a head. */
const STEP = 1 << HASH_BITS;
/** The distance at which a segment grows, a little before it would outgrow its six bits. */
const CROWDED = 60;

/**
 * A part of the state set: a hash table of keys (see `hash.ts`), sorted by hash, with linear probing. An entry has only
 * what its slot does not say (quotienting), and the key can be restored from both, so the set is exact.
 *
 * A hash, scaled to the size of the table, is a *home* slot and a *fraction*. An entry is a *head* of 32 bits, 0 in an
 * empty slot, and a *tail* of whole bytes:
 *
 *     head: distance from home, plus 1 (6 bits) | fraction, inverted | the key's bits after those of the tail
 *     tail: the first bytes of the key after its hash
 *
 * The larger the table, the shorter the fraction. If that leaves a byte of the head unused, it is dropped.
 * `kernel/assembly/set.ts` works on the same bytes.
 */
export class Segment {
  readonly shape: Shape;
  readonly bytes: Uint8Array;
  /** Whether an entry is so far from home that the segment must grow before the next insertion. */
  isCrowded = false;
  private readonly heads: DataView;

  constructor(shape: Shape, bytes: Uint8Array = new Uint8Array(shape.bytes)) {
    this.shape = shape;
    this.bytes = bytes;
    this.heads = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** The slot of a key; if it is not there, the complement of the slot for it. */
  find(key: Int32Array): number {
    const head = this.headOf(key);
    const rest = this.shape.exponent + 3;
    for (let slot = this.homeOf(key), sought = head; ; slot++) {
      sought = (sought + STEP) | 0;
      const there = this.headAt(slot);
      if (there >>> rest < sought >>> rest) return ~slot;
      if (there === sought && this.hasTail(slot, key)) return slot;
    }
  }

  /** Returns whether the key is new. */
  add(key: Int32Array): boolean {
    const slot = ~this.find(key);
    if (slot < 0) return false;
    const { bytes } = this;
    const { width } = this.shape;
    let end = slot;
    while (this.headAt(end) !== 0) end += 1;
    for (; end > slot; end--) {
      this.setHead(end, this.headAt(end - 1) + STEP);
      for (let at = end * width + 4; at < (end + 1) * width; at++) bytes[at] = bytes[at - width] as number;
    }
    this.put(slot, key);
    return true;
  }

  /** Writes the key in a slot to `key`, without the bits that choose the segment; false if there is none. */
  read(slot: number, key: Int32Array): boolean {
    const head = this.headAt(slot);
    if (head === 0) return false;
    const { scale, exponent, tail, width, restMask, dropped } = this.shape;
    const home = slot + 1 - (head >>> HASH_BITS);
    const scaled = (home << (HASH_BITS - exponent)) | ((~head & HASH_MASK) >>> exponent);
    // The three lowest bits were dropped: only one multiple of the scale has the others.
    key[0] = (scaled | 7) / scale;
    for (let word = 1; word < key.length; word++) key[word] = 0;
    for (let at = 0; at < tail; at++) setByte(key, at, this.bytes[slot * width + 4 + at] as number);
    for (let at = tail, rest = (head >>> dropped) & restMask; rest !== 0; rest >>>= 8)
      setByte(key, at++, rest & 255);
    return true;
  }

  /** Copies all entries to an empty segment that is no smaller. */
  copyTo(other: Segment): void {
    const key = new Int32Array(1 + (other.shape.bits >>> 5));
    for (let slot = 0, last = -1; slot < this.shape.slots; slot++) {
      if (!this.read(slot, key)) continue;
      last = Math.max(last + 1, other.homeOf(key));
      other.put(last, key);
    }
  }

  private put(slot: number, key: Int32Array): void {
    const { tail, width } = this.shape;
    this.setHead(slot, this.headOf(key) | ((slot + 1 - this.homeOf(key)) << HASH_BITS));
    for (let at = 0; at < tail; at++) this.bytes[slot * width + 4 + at] = byteOf(key, at);
  }

  private hasTail(slot: number, key: Int32Array): boolean {
    const { tail, width } = this.shape;
    for (let at = 0; at < tail; at++) if (this.bytes[slot * width + 4 + at] !== byteOf(key, at)) return false;
    return true;
  }

  private scaled(key: Int32Array): number {
    return Math.imul((key[0] as number) & HASH_MASK, this.shape.scale);
  }

  private homeOf(key: Int32Array): number {
    return this.scaled(key) >>> (HASH_BITS - this.shape.exponent);
  }

  /** Without the distance. */
  private headOf(key: Int32Array): number {
    const { exponent, tail, restMask, dropped } = this.shape;
    let head = (~(this.scaled(key) | 7) << exponent) & HASH_MASK;
    for (let at = 0, left = restMask; left !== 0; left >>>= 8, at++)
      head |= byteOf(key, tail + at) << (8 * at + dropped);
    return head;
  }

  private headAt(slot: number): number {
    return this.heads.getInt32(slot * this.shape.width, true) << this.shape.dropped;
  }

  private setHead(slot: number, head: number): void {
    if (head >>> HASH_BITS >= CROWDED) this.isCrowded = true;
    const { width, dropped } = this.shape;
    this.heads.setUint16(slot * width, head >>> dropped, true);
    this.heads.setUint16(slot * width + 2 - dropped / 8, head >>> 16, true);
  }
}

/** Bytes are counted from the end of the hash. */
function byteOf(key: Int32Array, at: number): number {
  return ((key[1 + (at >>> 2)] as number) >>> (8 * (at & 3))) & 255;
}

function setByte(key: Int32Array, at: number, byte: number): void {
  const word = 1 + (at >>> 2);
  key[word] = (key[word] as number) | (byte << (8 * (at & 3)));
}
