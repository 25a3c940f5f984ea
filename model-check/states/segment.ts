import { HASH_BITS, type SegmentShape } from './shape.ts';

const HASH_MASK = (1 << HASH_BITS) - 1;
/** One slot of distance, in the top 6 bits of an entry's head. `Segment` explains the format of an entry. */
const ONE_SLOT = 1 << HASH_BITS;
/** A segment must grow once a stored distance reaches this value, shortly before it overflows its 6 bits. */
const CROWDED_DISTANCE = 60;

/**
 * A *segment* is one part of the set of visited states, which is split by hash. It is a hash table with
 * linear probing, whose entries are sorted by hash. The table stores the keys of states (see `hash.ts`). An
 * entry omits the bits of the hash that its position implies (quotienting). The whole key can be restored
 * from the entry and its position, so the set is exact.
 *
 * The table has `scale << exponent` home slots, with a scale between 8 and 15. The hash is multiplied by the
 * scale. The high bits of the product are the *home*, the slot where probing starts, and the low bits are the
 * *fraction*. An entry consists of a 32-bit *head*, which is 0 in an empty slot, and a *tail* of whole bytes:
 *
 *     head: distance from home, plus 1 (6 bits) | fraction, inverted | rest
 *     tail: the first bytes of the key after its hash
 *
 * The *rest* is the bits of the key that follow the tail. The fraction is inverted so that, in a given slot,
 * a greater head means a smaller hash. A larger table has a shorter fraction, which leaves more room for the
 * rest. If the lowest byte of the head is unused, it is not stored (`droppedBits` is then 8, and otherwise
 * 0).
 *
 * `kernel/assembly/set.ts` reads and writes the same format.
 */
export class Segment {
  readonly shape: SegmentShape;
  readonly bytes: Uint8Array;
  /** Whether an entry is so far from its home that the segment must grow before the next insertion. */
  isCrowded = false;
  private readonly view: DataView;

  constructor(shape: SegmentShape, bytes: Uint8Array = new Uint8Array(shape.bytes)) {
    this.shape = shape;
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /**
   * Returns the slot that holds a key. If the key is absent, returns `~slot` for the slot where it belongs.
   */
  find(key: Int32Array): number {
    const head = this.headOf(key);
    // The low bits of a head are reserved for the rest, and play no part in the order of the entries. There
    // are 3 more than `exponent`, because the three lowest bits of the fraction are not stored (see `read`).
    const restBits = this.shape.exponent + 3;
    for (let slot = this.homeOf(key), expectedHead = head; ; slot++) {
      expectedHead = (expectedHead + ONE_SLOT) | 0;
      const slotHead = this.headAt(slot);
      // An empty slot or an entry with a greater hash ends the search.
      if (slotHead >>> restBits < expectedHead >>> restBits) return ~slot;
      if (slotHead === expectedHead && this.hasTail(slot, key)) return slot;
    }
  }

  /** Inserts a key unless it is present, and returns whether it is new. */
  add(key: Int32Array): boolean {
    const slot = ~this.find(key);
    if (slot < 0) return false;
    const { bytes } = this;
    const { entryBytes } = this.shape;

    // Make room: move each entry between `slot` and the next empty slot one slot further.
    let end = slot;
    while (this.headAt(end) !== 0) end += 1;
    for (; end > slot; end--) {
      this.setHead(end, this.headAt(end - 1) + ONE_SLOT);
      // Move the tail, which follows the 4 bytes of the head.
      for (let index = end * entryBytes + 4; index < (end + 1) * entryBytes; index++)
        bytes[index] = bytes[index - entryBytes]!;
    }
    this.writeEntry(slot, key);
    return true;
  }

  /**
   * Restores the key in a slot into `key`, without the hash bits that choose the segment. Returns false if
   * the slot is empty.
   */
  read(slot: number, key: Int32Array): boolean {
    const head = this.headAt(slot);
    if (head === 0) return false;
    const { scale, exponent, tailBytes, entryBytes, restMask, droppedBits } = this.shape;
    const home = slot + 1 - (head >>> HASH_BITS);
    const scaled = (home << (HASH_BITS - exponent)) | ((~head & HASH_MASK) >>> exponent);
    // The three lowest bits of the scaled hash are not stored. The scale is at least 8, so only one multiple
    // of the scale agrees with the stored bits, and rounding the quotient down finds it.
    key[0] = (scaled | 7) / scale;
    for (let word = 1; word < key.length; word++) key[word] = 0;
    for (let index = 0; index < tailBytes; index++)
      setByte(key, index, this.bytes[slot * entryBytes + 4 + index]!);
    for (let index = tailBytes, rest = (head >>> droppedBits) & restMask; rest !== 0; rest >>>= 8)
      setByte(key, index++, rest & 255);
    return true;
  }

  /** Copies all entries to an empty segment that is at least as large. */
  copyTo(target: Segment): void {
    const key = new Int32Array(1 + (target.shape.bits >>> 5));
    for (let slot = 0, lastSlot = -1; slot < this.shape.slots; slot++) {
      if (!this.read(slot, key)) continue;
      // Entries arrive in the order of their hashes, so none has to be shifted.
      lastSlot = Math.max(lastSlot + 1, target.homeOf(key));
      target.writeEntry(lastSlot, key);
    }
  }

  private writeEntry(slot: number, key: Int32Array): void {
    const { tailBytes, entryBytes } = this.shape;
    this.setHead(slot, this.headOf(key) | ((slot + 1 - this.homeOf(key)) << HASH_BITS));
    for (let index = 0; index < tailBytes; index++)
      this.bytes[slot * entryBytes + 4 + index] = getByte(key, index);
  }

  private hasTail(slot: number, key: Int32Array): boolean {
    const { tailBytes, entryBytes } = this.shape;
    for (let index = 0; index < tailBytes; index++)
      if (this.bytes[slot * entryBytes + 4 + index] !== getByte(key, index)) return false;
    return true;
  }

  private scaledHash(key: Int32Array): number {
    return (key[0]! & HASH_MASK) * this.shape.scale;
  }

  private homeOf(key: Int32Array): number {
    return this.scaledHash(key) >>> (HASH_BITS - this.shape.exponent);
  }

  /** Returns the head of a key's entry, with the distance left at 0. */
  private headOf(key: Int32Array): number {
    const { exponent, tailBytes, restMask, droppedBits } = this.shape;
    // `| 7` leaves out the three lowest bits of the fraction, which `read` does not need.
    let head = (~(this.scaledHash(key) | 7) << exponent) & HASH_MASK;
    for (let index = 0, remainingMask = restMask; remainingMask !== 0; remainingMask >>>= 8, index++)
      head |= getByte(key, tailBytes + index) << (8 * index + droppedBits);
    return head;
  }

  private headAt(slot: number): number {
    return this.view.getInt32(slot * this.shape.entryBytes, true) << this.shape.droppedBits;
  }

  /** Stores a head as two 16-bit halves, which overlap if the lowest byte is dropped. */
  private setHead(slot: number, head: number): void {
    if (head >>> HASH_BITS >= CROWDED_DISTANCE) this.isCrowded = true;
    const { entryBytes, droppedBits } = this.shape;
    this.view.setInt16(slot * entryBytes, head >>> droppedBits, true);
    this.view.setInt16(slot * entryBytes + 2 - droppedBits / 8, head >>> 16, true);
  }
}

/** Returns a byte of a key. Byte 0 is the first byte after the hash. */
function getByte(key: Int32Array, index: number): number {
  return (key[1 + (index >>> 2)]! >>> (8 * (index & 3))) & 255;
}

/** Sets a byte of a key, counted as in `getByte`. The byte must be 0 before. */
function setByte(key: Int32Array, index: number, byte: number): void {
  const word = 1 + (index >>> 2);
  key[word] = key[word]! | (byte << (8 * (index & 3)));
}
