/**
 * Lays out the memory in which the kernel expands states. The results of a block go to its *region*.
 *
 * A *pending property check* is a packed state, followed by the id of the check set that TypeScript must
 * evaluate in that state.
 */

import { type KernelExports, type KernelInstance, SETTING_NAMES } from './instance.ts';
import { CACHE_LINE_WORDS, NoRoomError, roundUp } from './space.ts';

/**
 * The word offsets in the header of a block's region, which must match `Region` in `assembly/round.ts`. Word
 * 0 is the flag that says whether the block is done.
 */
const HeaderWord = {
  /** The number of states expanded. It is less than the block's size if the block ended early. */
  stateCount: 1,
  successorCount: 2,
  /** The number of state-changing steps, including the steps that sleep sets left out. */
  transitions: 3,
  deferredCount: 4,
  checkCount: 5,
  /** This word and the next three hold the addresses of the parts of the region. */
  deferred: 6,
  successors: 7,
  hashes: 8,
  checks: 9,
  /** The number of expanded states without a successor. */
  deadEnds: 10,
} as const;
type HeaderWord = keyof typeof HeaderWord;

/** A state that the kernel has deferred to TypeScript. */
interface DeferredState {
  /** The index of the state in its block. */
  readonly stateIndex: number;
  /** The number of successors that precede this state's successors in the block. */
  readonly successorsBefore: number;
  /** The number of transitions that precede this state's transitions in the block. */
  readonly transitionsBefore: number;
  /** The number of states without a successor that precede this state in the block. */
  readonly deadEndsBefore: number;
}

/** The division of the kernel's memory, which all threads must agree on. */
export interface MemoryLayout {
  readonly threads: number;
  /** The blocks follow the tables. */
  readonly blocksAddress: number;
  /** The stripes follow the blocks, and take the rest of the memory. */
  readonly stripesAddress: number;
  readonly maxBlockStates: number;
  readonly maxBlockSuccessors: number;
}

/**
 * The working memory that the threads of a round share. The memory holds, in this order:
 *
 * 1. The settings (`SETTING_NAMES`), for the workers to copy.
 * 2. The queue records of the states to expand.
 * 3. A region for each block: a header, deferred states, successors, their hashes, and property checks.
 * 4. For each block and thread, the *marks*: a bit for each successor that the thread found to be new.
 * 5. The queue records of the new states.
 *
 * Addresses count bytes, while offsets are indices into `words`, so an address is 4 times an offset.
 */
export class Blocks {
  /** The maximum number of blocks in a round. */
  static readonly maxCount = 64;

  /** The number of threads that take part in the current round. */
  threads: number;
  /** The maximum number of successors in a block. */
  readonly maxSuccessors: number;
  /** The number of blocks that fit into the memory. It shrinks as states get wider. */
  capacity = 0;
  /** The number of words in a queue record. A pending property check has the same size. */
  recordWords = 0;
  /** The number of words in a successor's record. */
  successorWords = 0;
  private readonly layout: MemoryLayout;
  private readonly exports: KernelExports;
  private readonly words: Int32Array;
  private readonly settingsOffset: number;
  private readonly inputsOffset: number;
  /**
   * The number of words for one owner's marks in one block: a cache line with the number of new states plus 1
   * (0 until the owner has finished), and then a bit for each successor.
   */
  private readonly markWords: number;
  /** The number of words in a region. */
  private regionWords = 0;
  /** The offsets within a region of the deferred states, the successors, the hashes and the checks. */
  private partOffsets: readonly number[] = [];
  private regionsOffset = 0;
  private marksOffset = 0;
  private outputsOffset = 0;

  constructor({ words, exports }: KernelInstance, layout: MemoryLayout) {
    this.words = words;
    this.exports = exports;
    this.layout = layout;
    this.threads = layout.threads;
    this.maxSuccessors = layout.maxBlockSuccessors;
    this.markWords = CACHE_LINE_WORDS + roundUp(layout.maxBlockSuccessors / 32, CACHE_LINE_WORDS);
    this.settingsOffset = layout.blocksAddress / 4;
    this.inputsOffset = this.settingsOffset + roundUp(SETTING_NAMES.length, CACHE_LINE_WORDS);
  }

  /**
   * Divides the memory for the current width of states.
   *
   * @throws NoRoomError if not even one block fits
   */
  layOut(): void {
    const { maxBlockStates, maxBlockSuccessors, threads, stripesAddress } = this.layout;
    // The kernel's sizes are in bytes.
    this.recordWords = this.exports.stateSize.value / 4 + 1;
    this.successorWords = this.exports.successorSize.value / 4;

    // The header takes the first cache line of a region.
    this.regionWords = CACHE_LINE_WORDS;
    // A deferred state takes four words, and a hash takes one.
    this.partOffsets = [
      4 * maxBlockStates,
      this.successorWords * maxBlockSuccessors,
      maxBlockSuccessors,
      this.recordWords * maxBlockSuccessors,
    ].map((words) => {
      const offset = this.regionWords;
      this.regionWords += roundUp(words, CACHE_LINE_WORDS);
      return offset;
    });

    const inputWords = roundUp(this.recordWords * maxBlockStates, CACHE_LINE_WORDS);
    // The last term is the output, for the case that every successor is new.
    const blockWords =
      inputWords + this.regionWords + this.markWords * threads + this.recordWords * maxBlockSuccessors;
    this.capacity = Math.min(
      Blocks.maxCount,
      Math.floor((stripesAddress / 4 - this.inputsOffset) / blockWords),
    );
    if (this.capacity < 1) throw new NoRoomError();
    this.regionsOffset = this.inputsOffset + inputWords * this.capacity;
    this.marksOffset = this.regionsOffset + this.regionWords * this.capacity;
    this.outputsOffset = this.marksOffset + this.markWords * threads * this.capacity;
  }

  /**
   * Writes the settings of the main thread's instance to shared memory, for `loadSettings` in the workers.
   */
  publishSettings(): void {
    SETTING_NAMES.forEach((name, index) => {
      this.words[this.settingsOffset + index] = this.exports[name].value;
    });
  }

  /** Copies the published settings into this thread's instance, and divides the memory accordingly. */
  loadSettings(): void {
    SETTING_NAMES.forEach((name, index) => {
      this.exports[name].value = this.words[this.settingsOffset + index]!;
    });
    this.layOut();
  }

  /** Returns the address of the record of a state to expand. */
  inputAddress(index: number): number {
    return 4 * (this.inputsOffset + this.recordWords * index);
  }

  /** Returns a subarray with `count` records of states to expand, starting at index `from`. */
  inputRecords(from: number, count: number): Int32Array {
    return this.subarray(this.inputAddress(from) / 4, this.recordWords * count);
  }

  /** Returns the address of the record of a new state. */
  outputAddress(index: number): number {
    return 4 * (this.outputsOffset + this.recordWords * index);
  }

  /** Returns a subarray with the records of the first `count` new states. */
  outputRecords(count: number): Int32Array {
    return this.subarray(this.outputsOffset, this.recordWords * count);
  }

  /** Returns the address of a block's region. */
  regionAddress(block: number): number {
    return 4 * this.regionOffset(block);
  }

  /** Reads a word of a block's header. */
  get(block: number, word: HeaderWord): number {
    return this.words[this.regionOffset(block) + HeaderWord[word]]!;
  }

  /** Writes a word of a block's header. */
  set(block: number, word: HeaderWord, value: number): void {
    this.words[this.regionOffset(block) + HeaderWord[word]] = value;
  }

  /** Returns the deferred state at `index` in a block's list of deferred states. */
  deferredState(block: number, index: number): DeferredState {
    const { words } = this;
    const offset = this.get(block, 'deferred') / 4 + 4 * index;
    return {
      stateIndex: words[offset]!,
      successorsBefore: words[offset + 1]!,
      transitionsBefore: words[offset + 2]!,
      deadEndsBefore: words[offset + 3]!,
    };
  }

  /** Inserts successor records into a block, before the successor at `index`. */
  insertSuccessors(block: number, index: number, successors: Int32Array): void {
    const count = this.get(block, 'successorCount');
    const from = this.get(block, 'successors') / 4 + this.successorWords * index;
    this.words.copyWithin(from + successors.length, from, from + this.successorWords * (count - index));
    this.words.set(successors, from);
    this.set(block, 'successorCount', count + successors.length / this.successorWords);
  }

  /**
   * Returns a subarray with a block's pending property checks. Only the next round's last phase overwrites
   * them, so they can be read while that round expands its states.
   */
  pendingChecks(block: number): Int32Array {
    return this.subarray(this.get(block, 'checks') / 4, this.recordWords * this.get(block, 'checkCount'));
  }

  /** Returns the address of an owner's marks. The next owner's marks are `markStride` bytes further on. */
  marksAddress(block: number, owner: number): number {
    return 4 * (this.newCountOffset(block, owner) + CACHE_LINE_WORDS);
  }

  get markStride(): number {
    return 4 * this.markWords;
  }

  /** Signals that an owner has added its share of a block to the state set, and found `count` new states. */
  signalAdded(block: number, owner: number, count: number): void {
    // Store the count plus 1, because 0 means "not finished".
    this.signal(this.newCountOffset(block, owner), count + 1);
  }

  /** Returns the number of new states in a block. All owners must have added their shares. */
  countNewStates(block: number): number {
    let sum = 0;
    for (let owner = 0; owner < this.threads; owner++)
      sum += this.words[this.newCountOffset(block, owner)]! - 1;
    return sum;
  }

  /** Prepares a block for a new round: writes the addresses of its parts, and clears its signals. */
  reset(block: number): void {
    const regionOffset = this.regionOffset(block);
    this.partOffsets.forEach((offset, part) => {
      this.words[regionOffset + HeaderWord.deferred + part] = 4 * (regionOffset + offset);
    });
    Atomics.store(this.words, regionOffset, 0);
    for (let owner = 0; owner < this.threads; owner++)
      Atomics.store(this.words, this.newCountOffset(block, owner), 0);
  }

  /** Signals that all states of a block are expanded, except the deferred states. */
  finish(block: number): void {
    this.signal(this.regionOffset(block), 1);
  }

  /** Returns whether `finish` has been called for a block. Waits up to `timeoutMs` for that. */
  isDone(block: number, timeoutMs = 0): boolean {
    return this.isSignalled(this.regionOffset(block), timeoutMs);
  }

  /** Returns whether an owner has added its share of a block. Waits up to `timeoutMs` for that. */
  hasAdded(block: number, owner: number, timeoutMs: number): boolean {
    return this.isSignalled(this.newCountOffset(block, owner), timeoutMs);
  }

  private signal(offset: number, value: number): void {
    Atomics.store(this.words, offset, value);
    if (this.threads > 1) Atomics.notify(this.words, offset);
  }

  private isSignalled(offset: number, timeoutMs: number): boolean {
    if (Atomics.load(this.words, offset) !== 0) return true;
    return timeoutMs > 0 && Atomics.wait(this.words, offset, 0, timeoutMs) !== 'timed-out';
  }

  private newCountOffset(block: number, owner: number): number {
    return this.marksOffset + this.markWords * (block * this.threads + owner);
  }

  private regionOffset(block: number): number {
    return this.regionsOffset + this.regionWords * block;
  }

  private subarray(from: number, length: number): Int32Array {
    return this.words.subarray(from, from + length);
  }
}
