/**
 * Keeps the visited states in the kernel's memory.
 *
 * A segment's *descriptor* holds its address and its shape in the kernel's memory, where all threads can read
 * them.
 */

import { Segment } from '../states/segment.ts';
import type { SegmentStore } from '../states/segment-store.ts';
import { SEGMENT_COUNT, SegmentShape } from '../states/shape.ts';
import type { KernelInstance } from './instance.ts';

/** The number of words in a segment's descriptor, which is a `Segment` in `assembly/set.ts`. */
const DESCRIPTOR_WORDS = 8;
/**
 * The indices, within a descriptor, of the segment's address, its bits per state, and its number of slots.
 */
const BASE_WORD = 0;
const BITS_WORD = 1;
const SLOTS_WORD = 6;
/** The number of bytes after the end of a segment that the kernel may read. */
const MARGIN_BYTES = 64;

/**
 * Stores the segments of a state set in the kernel's memory. The memory is divided into equal *stripes*: one
 * for each segment, and one spare for each thread. A thread grows a segment by copying it to the thread's
 * spare stripe, and the old stripe becomes the new spare.
 */
export class Stripes implements SegmentStore {
  readonly counts: Int32Array;
  private readonly descriptors: Uint32Array;
  private readonly instance: KernelInstance;
  /** The address at which the segments' initial stripes start. */
  private readonly firstStripe: number;
  /** The address of this thread's spare stripe. */
  private spare: number;
  private readonly stripeBytes: number;
  /** The segments as this thread last saw them. Another thread may have moved a segment since. */
  private readonly segments: Segment[] = [];

  /**
   * @param from the address at which the memory for the stripes starts
   * @param threads the number of threads
   * @param thread the index of this thread
   */
  constructor(instance: KernelInstance, from: number, threads: number, thread: number) {
    const { memory, exports } = instance;
    this.instance = instance;
    // Round the size down to a multiple of 64 bytes, so that all stripes are aligned alike.
    this.stripeBytes =
      MARGIN_BYTES * Math.floor((memory.buffer.byteLength - from) / (SEGMENT_COUNT + threads) / MARGIN_BYTES);
    this.spare = from + thread * this.stripeBytes;
    this.firstStripe = from + threads * this.stripeBytes;
    this.counts = new Int32Array(memory.buffer, exports.COUNTS.value, SEGMENT_COUNT);
    this.descriptors = new Uint32Array(
      memory.buffer,
      exports.SEGMENTS.value,
      DESCRIPTOR_WORDS * SEGMENT_COUNT,
    );
  }

  segment(index: number): Segment {
    const { descriptors } = this;
    const offset = DESCRIPTOR_WORDS * index;
    const cached = this.segments[index];
    if (
      cached &&
      cached.shape.slots === descriptors[offset + SLOTS_WORD] &&
      cached.shape.bits === descriptors[offset + BITS_WORD] &&
      cached.bytes.byteOffset === descriptors[offset + BASE_WORD]
    )
      return cached;
    const [base = 0, bits = 0, scale, exponent] = descriptors.subarray(offset);
    return this.createView(index, base, new SegmentShape(bits, scale, exponent));
  }

  fits(shape: SegmentShape): boolean {
    return shape.bytes + MARGIN_BYTES <= this.stripeBytes;
  }

  reset(index: number, shape: SegmentShape): void {
    // A segment that has no stripe yet has the base address 0.
    const base = this.descriptors[DESCRIPTOR_WORDS * index] || this.firstStripe + index * this.stripeBytes;
    this.writeDescriptor(index, base, shape);
    this.instance.exports.clearSegment(index);
  }

  reshape(index: number, shape: SegmentShape): void {
    if (!this.fits(shape))
      throw new RangeError('a segment of the state set has outgrown the memory reserved for it');
    const { exports } = this.instance;
    const { shape: old, bytes } = this.segment(index);
    // If the stored entries are valid in the new shape, nothing has to be copied.
    if (shape.hasSameEntryLayout(old)) {
      this.writeDescriptor(index, bytes.byteOffset, shape);
      return;
    }
    this.writeDescriptor(index, this.spare, shape);
    this.spare = bytes.byteOffset;
    exports.clearSegment(index);
    const isCrowded = exports.copySegment(
      bytes.byteOffset,
      old.slots,
      old.scale,
      old.exponent,
      old.entryBytes,
      index,
    );
    if (isCrowded) this.grow(index);
  }

  /** Moves a segment to the next larger shape. The kernel calls this when a segment is full or crowded. */
  grow(index: number): void {
    this.reshape(index, this.segment(index).shape.nextLarger());
  }

  /**
   * Returns whether even the largest segment could grow, take `extraStates` more states, and still fit its
   * stripe.
   */
  hasRoomFor(extraStates: number): boolean {
    const { descriptors } = this;
    // The offset of the descriptor of the segment with the most slots.
    let largest = 0;
    for (let offset = 0; offset < descriptors.length; offset += DESCRIPTOR_WORDS)
      if (descriptors[offset + SLOTS_WORD]! > descriptors[largest + SLOTS_WORD]!) largest = offset;
    const { shape } = this.segment(largest / DESCRIPTOR_WORDS);
    return (
      shape.withCapacity(shape.capacity + 1 + extraStates).slots * shape.entryBytes + MARGIN_BYTES <=
      this.stripeBytes
    );
  }

  private writeDescriptor(index: number, base: number, shape: SegmentShape): void {
    const { bits, scale, exponent, entryBytes, restMask, slots, capacity } = shape;
    this.descriptors.set(
      [base, bits, scale, exponent, entryBytes, restMask, slots, capacity],
      DESCRIPTOR_WORDS * index,
    );
    this.createView(index, base, shape);
  }

  /** Creates and caches a `Segment` that is backed by the kernel's memory at `base`. */
  private createView(index: number, base: number, shape: SegmentShape): Segment {
    const segment = new Segment(shape, new Uint8Array(this.instance.memory.buffer, base, shape.bytes));
    this.segments[index] = segment;
    return segment;
  }
}
