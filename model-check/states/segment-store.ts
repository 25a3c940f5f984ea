import { Segment } from './segment.ts';
import { SEGMENT_COUNT, SegmentShape } from './shape.ts';

/**
 * Provides the memory for the segments of a `StateSet`: either the JavaScript heap (`HeapStore`) or the
 * kernel's memory (`Stripes`).
 */
export interface SegmentStore {
  /** The number of entries in each segment. */
  readonly counts: Int32Array;
  segment(index: number): Segment;
  /** Returns whether the store has room for a segment of this shape. */
  fits(shape: SegmentShape): boolean;
  /** Replaces a segment by an empty segment of the given shape. */
  reset(index: number, shape: SegmentShape): void;
  /**
   * Changes a segment to a shape with more slots or wider states, and keeps its entries. The segment ends up
   * larger than `shape` if its entries do not spread well enough in that shape.
   */
  reshape(index: number, shape: SegmentShape): void;
}

/** Stores segments in ordinary typed arrays, and has room for every shape. */
export class HeapStore implements SegmentStore {
  readonly counts = new Int32Array(SEGMENT_COUNT);
  private readonly segments: Segment[];

  /** @param bits the number of bits in a packed state */
  constructor(bits: number) {
    // Segments start in the smallest shape.
    const shape = new SegmentShape(bits);
    // Allocate all segments at once, because there may be thousands of small sets.
    const bytes = new Uint8Array(SEGMENT_COUNT * shape.bytes);
    this.segments = Array.from(
      { length: SEGMENT_COUNT },
      (_, index) => new Segment(shape, bytes.subarray(index * shape.bytes, (index + 1) * shape.bytes)),
    );
  }

  segment(index: number): Segment {
    return this.segments[index]!;
  }

  fits(): boolean {
    return true;
  }

  reset(index: number, shape: SegmentShape): void {
    this.segments[index] = new Segment(shape);
  }

  reshape(index: number, shape: SegmentShape): void {
    const old = this.segment(index);
    if (shape.hasSameEntryLayout(old.shape)) {
      this.segments[index] = new Segment(shape, old.bytes);
      return;
    }
    this.reset(index, shape);
    old.copyTo(this.segment(index));
    // A segment is *crowded* if an entry lies too far from its home.
    if (this.segment(index).isCrowded) this.reshape(index, shape.nextLarger());
  }
}
