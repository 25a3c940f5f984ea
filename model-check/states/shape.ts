/** The sizes and bit fields of a `Segment`. */

export const SEGMENTS = 64;
/** The lower bits of a hash; the upper ones choose the segment. */
export const HASH_BITS = 26;
/** Slots after the last home: as many as an entry can be away from its own. */
const OVERHANG = 64;
/** From this exponent on, memory counts for more than time: segments grow by about a sixth, instead of doubling. */
const LARGE = 14;
/** Up to this number of bytes they quadruple: all of them then take less than Node itself. */
const SMALL = 1 << 20;
const GREATEST_EXPONENT = 23;

export class Shape {
  /** A segment has `scale << exponent` homes, where `scale` is 8 to 15. */
  readonly scale: number;
  readonly exponent: number;
  /** Of a state. */
  readonly bits: number;
  /** The low bits of a head that are not stored: 8 if a key does without them, else 0. */
  readonly dropped: number;
  /** Bytes of an entry after its head, and in all. */
  readonly tail: number;
  readonly width: number;
  /** The bits of a key after those of the tail, which the head has. */
  readonly restMask: number;
  readonly slots: number;
  /** The number of entries above which it grows. */
  readonly capacity: number;

  constructor(bits: number, scale = 8, exponent = 1) {
    if (exponent > GREATEST_EXPONENT) throw new RangeError('the set of visited states is full');
    this.scale = scale;
    this.exponent = exponent;
    this.bits = bits;
    const excess = bits - 32 - (exponent + 3);
    this.dropped = excess <= -8 ? 8 : 0;
    this.tail = Math.max(0, Math.ceil(excess / 8));
    this.width = 4 - this.dropped / 8 + this.tail;
    this.restMask = (1 << Math.max(0, bits - 32 - 8 * this.tail)) - 1;
    this.slots = (scale << exponent) + OVERHANG;
    this.capacity = Math.floor((scale << exponent) * (exponent < LARGE ? 0.75 : 0.86));
  }

  /** The last head is read as a whole word, too. */
  get bytes(): number {
    return this.slots * this.width + this.dropped / 8;
  }

  larger(): Shape {
    const { bits, scale, exponent } = this;
    const quadrupled = exponent < LARGE && new Shape(bits, 8, exponent + 2);
    if (quadrupled && quadrupled.bytes <= SMALL) return quadrupled;
    return exponent < LARGE || scale === 14
      ? new Shape(bits, 8, exponent + 1)
      : new Shape(bits, scale + 2, exponent);
  }

  /** This shape or a larger one, with room for a number of entries. */
  holding(entries: number): Shape {
    return entries <= this.capacity ? this : this.larger().holding(entries);
  }

  /** Whether the entries of another shape are valid in this one. */
  hasEntriesOf({ slots, width }: Shape): boolean {
    return slots === this.slots && width === this.width;
  }

  withBits(bits: number): Shape {
    return new Shape(bits, this.scale, this.exponent);
  }
}
