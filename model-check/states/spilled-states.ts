/**
 * Lets a search continue when its visited states outgrow memory.
 *
 * States are stored as their keys. The top bits of the hash assign each key to a segment, and the segments
 * are merged with the disk one at a time.
 *
 * The new states must still enter the queue in the order in which they were found. Sleep sets rely on that
 * order, and could otherwise miss a state ("Why every state is found" in model-check/reductions.md).
 */

import { BitSet } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { type Disk, type Extent, padRecords } from './disk.ts';
import type { Layout } from './layout.ts';
import { HASH_BITS, SEGMENT_COUNT } from './shape.ts';
import { StateQueue } from './state-queue.ts';
import { MAX_PIECE_KEYS, type StateSet } from './state-set.ts';

/**
 * A range of keys on disk (a run as in merge sort, not a run of the system). The keys belong to one segment
 * and are sorted by hash.
 */
interface SortedRun {
  readonly extent: Extent;
  /** The number of words that each key had when it was written. States may have become wider since. */
  readonly words: number;
}

const HASH_MASK = (1 << HASH_BITS) - 1;

/**
 * Keeps visited states on disk, with delayed duplicate detection (model-check/architecture.md). The set in
 * memory, `recent`, holds only recent states, so a state that is new to that set is only a *candidate*. One
 * pass over the disk later finds out for all candidates at once which of them are really new.
 */
export class SpilledStates {
  /** The candidates, in the order in which they were found. The search appends them. */
  readonly candidates: StateQueue;
  /** The number of states on disk. */
  size = 0;
  readonly disk: Disk;
  private readonly layout: Layout;
  private readonly recent: StateSet;
  /** The keys on disk, indexed by segment. */
  private readonly runs: readonly SortedRun[][] = Array.from({ length: SEGMENT_COUNT }, () => []);
  /** The index of the first candidate that has not been compared with the disk yet. */
  private firstUndecided = 0;
  /** The reused buffer for keys that are read from disk. */
  private piece = new Int32Array(0);
  /**
   * Has a bit set for the leading bits of each hash in the segment of `recent` that is being merged. The
   * filter rules out most keys on disk without a look-up in the set.
   */
  private filter = new BitSet(0);
  /** The keys that `recent` has in the segment being merged. */
  private readonly recentKeys = new IntArray();
  /** The keys in `recentKeys` that are also on disk. */
  private readonly duplicates = new IntArray();

  /** Moves the states of `recent` to the disk. */
  constructor(disk: Disk, layout: Layout, recent: StateSet, queueChunkStates: number) {
    this.disk = disk;
    this.layout = layout;
    this.recent = recent;
    this.candidates = new StateQueue(layout.words, queueChunkStates);
    this.candidates.spillTo(disk);
    for (let segment = 0; segment < SEGMENT_COUNT; segment++)
      for (const keys of recent.keys(segment)) this.store(keys);
    recent.clearAll();
  }

  /** Writes keys to the disk. The keys must not be there yet. */
  store(keys: Int32Array): void {
    const { words } = this.layout;
    for (let from = 0, end = 0; from < keys.length; from = end) {
      const segment = keys[from]! >>> HASH_BITS;
      const maxEnd = Math.min(keys.length, from + MAX_PIECE_KEYS * words);
      while (end < maxEnd && keys[end]! >>> HASH_BITS === segment) end += words;
      this.runs[segment]?.push({ extent: this.disk.write(keys.subarray(from, end)), words });
    }
    this.size += keys.length / words;
  }

  /** Yields the keys of a segment in pieces. Each piece is overwritten by the next. */
  *keys(segment: number): Generator<Int32Array> {
    const { words } = this.layout;
    if (this.piece.length < MAX_PIECE_KEYS * words) this.piece = new Int32Array(MAX_PIECE_KEYS * words);
    for (const run of this.runs[segment]!) {
      const count = run.extent.words / run.words;
      this.disk.read(run.extent, this.piece);
      padRecords(this.piece, count, run.words, words, /* noteWords */ 0);
      yield this.piece.subarray(0, count * words);
    }
  }

  /**
   * Finds out which candidates are new, and empties the set in memory. `accept` receives the new states in
   * the order in which they were found, as queue records.
   */
  resolveCandidates(accept: (records: Int32Array) => void): void {
    const { recent, candidates } = this;
    for (let segment = 0; segment < SEGMENT_COUNT; segment++)
      if (recent.sizeOf(segment) > 0) this.mergeSegment(segment);
    // After the merges, `recent` holds exactly the duplicates.
    const hasDuplicates = recent.size > 0;
    for (const records of candidates.records(this.firstUndecided))
      accept(
        hasDuplicates
          ? removeRecords(records, candidates.recordWords, (offset) => recent.has(records, offset))
          : records,
      );
    this.firstUndecided = candidates.size;
    candidates.freeBefore(this.firstUndecided);
    recent.clearAll();
  }

  /** Discards all states and candidates, and frees their space on disk. */
  clear(): void {
    for (const runs of this.runs) for (const { extent } of runs.splice(0)) this.disk.free(extent);
    this.firstUndecided = this.candidates.size;
    this.candidates.freeBefore(this.firstUndecided);
    this.size = 0;
  }

  /** Moves the new keys of a segment to the disk. Only the keys that were already on disk stay in memory. */
  private mergeSegment(segment: number): void {
    const { recent, recentKeys, duplicates } = this;
    const { words } = this.layout;
    const key = new Int32Array(words);
    recentKeys.length = 0;
    duplicates.length = 0;
    for (const keys of recent.keys(segment)) recentKeys.pushAll(keys);
    const keys = recentKeys.data.subarray(0, recentKeys.length);

    const shift = this.fillFilter(keys);
    for (const diskKeys of this.keys(segment)) this.findDuplicates(diskKeys, shift, key);

    recent.clear(segment, /* capacity */ duplicates.length / words);
    for (let offset = 0; offset < duplicates.length; offset += words)
      recent.addKey(copyKey(duplicates.data, offset, key));
    this.store(
      duplicates.length === 0
        ? keys
        : removeRecords(keys, words, (offset) => recent.hasKey(copyKey(keys, offset, key))),
    );
  }

  /**
   * Fills the filter with the hashes of `keys`, using up to 64 bits of the filter for each key. Returns the
   * number of low bits of a hash that the filter ignores.
   */
  private fillFilter(keys: Int32Array): number {
    const { words } = this.layout;
    const bits = Math.min(HASH_BITS, 6 + Math.floor(Math.log2(keys.length / words)));
    if (8 * this.filter.bytes < 1 << bits) this.filter = new BitSet(1 << bits);
    this.filter.clear();
    const shift = HASH_BITS - bits;
    for (let offset = 0; offset < keys.length; offset += words)
      this.filter.add((keys[offset]! & HASH_MASK) >>> shift);
    return shift;
  }

  /** Appends to `duplicates` the keys in `diskKeys` that are also in `recent`. `key` is a scratch buffer. */
  private findDuplicates(diskKeys: Int32Array, shift: number, key: Int32Array): void {
    const { filter, recent, duplicates } = this;
    for (let offset = 0; offset < diskKeys.length; offset += key.length)
      if (
        filter.has((diskKeys[offset]! & HASH_MASK) >>> shift) &&
        recent.hasKey(copyKey(diskKeys, offset, key))
      )
        duplicates.pushAll(key);
  }
}

/** Copies the key that starts at `keys[from]` into `key`, and returns `key`. */
function copyKey(keys: Int32Array, from: number, key: Int32Array): Int32Array {
  for (let word = 0; word < key.length; word++) key[word] = keys[from + word]!;
  return key;
}

/** Removes records in place, and returns the remaining part of the array. */
function removeRecords(
  records: Int32Array,
  recordWords: number,
  isRemoved: (offset: number) => boolean,
): Int32Array {
  let end = 0;
  for (let offset = 0; offset < records.length; offset += recordWords)
    if (!isRemoved(offset))
      for (let word = 0; word < recordWords; word++) records[end++] = records[offset + word]!;
  return records.subarray(0, end);
}
