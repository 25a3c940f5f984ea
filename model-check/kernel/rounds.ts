/**
 * The part of the kernel's work that only the main thread does.
 *
 * The kernel works in *rounds*. A round takes a range of states from the queue and divides them into
 * *blocks*, each of which one thread expands.
 */

import { copyWords, evenChunkSize } from '../containers/int-array.ts';
import type { StateQueue } from '../states/state-queue.ts';
import type { Expansion } from '../steps/expansion.ts';
import { Blocks } from './blocks.ts';
import { Command, ControlBlock } from './control-block.ts';
import type { KernelExports, KernelInstance } from './instance.ts';
import { type KernelSetup, RoundWorker } from './round-worker.ts';
import type { ResultListener, SearchTables } from './search.ts';

/** The kernel's interface to the worker threads. */
export interface KernelWorkers {
  /** The number of workers, not counting the main thread. */
  readonly count: number;
  readonly control: ControlBlock;
  /** Sends every worker what it needs to create its instance of the kernel. */
  sendSetup(setup: KernelSetup): void;
  /**
   * Has all threads carry out a command, and waits for them. `mainThreadPart` does the main thread's share.
   */
  runCommand(command: Command, mainThreadPart: () => void): void;
}

/** The records of a round's new states, and the pending property checks of each block. */
interface RoundResults {
  readonly records: Int32Array;
  readonly checks: readonly Int32Array[];
}

/**
 * The number of states that are copied from the queue before the workers are told that these states are
 * ready.
 */
const COPY_BATCH = 4096;
/**
 * Blocks shrink towards this size while more than `MAX_DEFERRED_RATIO` of the states are deferred. The
 * kernel's tables are updated only between rounds, so short rounds defer fewer states.
 */
const MIN_BLOCK_SIZE = 256;
const MAX_DEFERRED_RATIO = 1 / 64;
/**
 * The maximum number of blocks in a round of one thread. With long rounds, the tables and the state set evict
 * each other from the CPU cache less often.
 */
const MAX_BLOCKS_SINGLE_THREAD = 16;

/**
 * Coordinates the kernel's rounds from the main thread. A round first expands its states (`expand`), and then
 * adds their successors to the state set (`add`). This class chooses the size of each round and the threads
 * that take part, and expands the deferred states. See `RoundWorker` and model-check/architecture.md.
 */
export class Rounds {
  readonly blocks: Blocks;
  private readonly roundWorker: RoundWorker;
  private readonly expansion: Expansion;
  private readonly minParallelStates: number;
  private readonly maxDeferredStates: number;
  /** Null in a search with one thread. */
  private readonly workers: KernelWorkers | null;
  private readonly control: ControlBlock;
  private readonly listener: ResultListener;
  private readonly exports: KernelExports;
  /** The setup for the workers, or null once it has been sent. */
  private setup: KernelSetup | null;
  /**
   * The results of the previous round. The main thread reports them while the workers expand the next round.
   */
  private pendingResults: RoundResults | null = null;
  /**
   * The current limit on `blockSize`. It is lowered when the successors of a block do not fit into the
   * block's memory.
   */
  private blockSizeLimit: number;
  private blockSize = MIN_BLOCK_SIZE;
  /**
   * The number of blocks in a round of one thread. It exceeds 1 only once blocks have reached their full
   * size.
   */
  private singleThreadBlocks = 1;

  constructor(
    instance: KernelInstance,
    setup: KernelSetup,
    { expansion, tuning }: SearchTables,
    workers: KernelWorkers | null,
    listener: ResultListener,
  ) {
    this.exports = instance.exports;
    this.setup = setup;
    this.blocks = new Blocks(instance, setup);
    // Without workers, the control block only holds the counters of the round, and need not be shared.
    this.control =
      workers?.control ?? new ControlBlock(new Int32Array(ControlBlock.words(/* workers */ 0)), []);
    this.roundWorker = new RoundWorker(instance, this.blocks, this.control, /* thread */ 0);
    this.expansion = expansion;
    this.minParallelStates = tuning.minParallelStates;
    this.maxDeferredStates = tuning.maxDeferredStates;
    this.blockSizeLimit = tuning.maxBlockStates;
    this.workers = workers;
    this.listener = listener;
  }

  /**
   * Decides which threads take part in the next round, and returns how many of the waiting states it takes.
   */
  private planRound(waitingStates: number): number {
    const { blocks, workers } = this;
    // Use the workers only once all of them have started.
    const workerCount = workers?.control.get('startedWorkers') === workers?.count ? (workers?.count ?? 0) : 0;
    const usesWorkers = workerCount > 0 && waitingStates >= this.minParallelStates;
    blocks.threads = usesWorkers ? 1 + workerCount : 1;
    const maxBlocks = Math.min(blocks.capacity, usesWorkers ? Infinity : this.singleThreadBlocks);
    // Make the rounds equally long, because a short last round would be left to one thread.
    return evenChunkSize(waitingStates, maxBlocks * this.blockSize);
  }

  /**
   * Starts a round: expands some of the queue's states with indices from `from` up to `end`. Returns the
   * number of their successors, or null if not even the first state can be expanded. `onDeferred` receives
   * each deferred state, unpacked. The kernel's tables must be updated with these states before `add` is
   * called.
   */
  expand(
    queue: StateQueue,
    from: number,
    end: number,
    onDeferred: (locals: Int32Array) => void,
  ): number | null {
    this.blockSize = Math.min(this.blockSize, this.blockSizeLimit);
    const { blocks, control, blockSize } = this;
    const count = this.planRound(end - from);
    const blockCount = Math.ceil(count / blockSize);
    control.set('blockSize', blockSize);
    for (let block = 0; block < blockCount; block++) blocks.reset(block);
    control.set('roundStates', count);
    control.set('blockLimit', blockCount);
    control.set('copiedStates', 0);

    this.runCommand(Command.expand, () => {
      this.copyIn(queue, from, count);
      this.reportPending();
      this.expandBlocks(blockCount, onDeferred);
    });
    return control.get('blockLimit') > 0 ? this.sumOverBlocks('successorCount') : null;
  }

  /**
   * Finishes a round: adds the successors to the state set. Returns the number of states that were expanded.
   */
  add(): number {
    this.runCommand(Command.add, () => this.roundWorker.addAndAppend());
    return this.collectResults();
  }

  /** Has the threads of the round carry out a command. `mainThreadPart` does the main thread's share. */
  private runCommand(command: Command, mainThreadPart: () => void): void {
    const { blocks, control, workers, setup } = this;
    control.set('nextBlock', 0);
    if (!workers || blocks.threads === 1) {
      mainThreadPart();
      return;
    }
    if (setup) workers.sendSetup(setup);
    this.setup = null;
    blocks.publishSettings();
    workers.runCommand(command, mainThreadPart);
  }

  /**
   * Does the main thread's share of the expansion. It goes through the blocks in order and expands their
   * deferred states. While it waits for a block, it claims and expands other blocks. It gives up if a worker
   * fails.
   */
  private expandBlocks(blockCount: number, onDeferred: (locals: Int32Array) => void): void {
    const { blocks, control, roundWorker } = this;
    let deferredStates = 0;
    for (let block = 0; block < blockCount; block++) {
      while (!blocks.isDone(block) && roundWorker.expandNext());
      if (!roundWorker.waitUntil((timeoutMs) => blocks.isDone(block, timeoutMs))) return;
      const expectedStates = Math.min(this.blockSize, control.get('roundStates') - block * this.blockSize);
      if (blocks.get(block, 'deferredCount') > 0) {
        this.expandDeferred(block, onDeferred);
        // The kernel leaves a block with deferred states unhashed until all its successors are in place.
        this.exports.hashBlock(blocks.regionAddress(block));
      }
      deferredStates += blocks.get(block, 'deferredCount');
      if (blocks.get(block, 'stateCount') === expectedStates) {
        if (deferredStates <= this.maxDeferredStates) continue;
        // The later blocks mostly lack the same entries. Expanding those blocks again with updated tables is much
        // faster than leaving their deferred states to the main thread.
        control.endRoundBefore(block + 1);
        return;
      }

      // The block ended early, so the round ends here. If its successors fill more than half of their space,
      // lack of space is the likely cause, so use smaller blocks from now on.
      if (2 * blocks.get(block, 'successorCount') > blocks.maxSuccessors)
        this.blockSizeLimit = Math.ceil(0.75 * this.blockSize);
      control.endRoundBefore(blocks.get(block, 'stateCount') === 0 ? block : block + 1);
      return;
    }
  }

  /**
   * Expands a block's deferred states in TypeScript, and inserts their successors in order. If a state's
   * successors need more words or do not fit, the block is cut off before that state.
   */
  private expandDeferred(block: number, onDeferred: (locals: Int32Array) => void): void {
    const { blocks, expansion } = this;
    const deferredCount = blocks.get(block, 'deferredCount');
    let insertedSuccessors = 0;
    let insertedTransitions = 0;
    let insertedDeadEnds = 0;
    for (let index = 0; index < deferredCount; index++) {
      const deferred = blocks.deferredState(block, index);
      // `expand` returns null if the successors need more words, and leaves the unpacked state in
      // `expansion.locals`.
      const successors = expansion.expand(
        blocks.inputRecords(block * this.blockSize + deferred.stateIndex, 1),
      );
      onDeferred(expansion.locals);
      const successorCount = (successors?.length ?? 0) / blocks.successorWords;
      if (!successors || blocks.get(block, 'successorCount') + successorCount > blocks.maxSuccessors) {
        blocks.set(block, 'stateCount', deferred.stateIndex);
        blocks.set(block, 'deferredCount', index);
        blocks.set(block, 'successorCount', deferred.successorsBefore + insertedSuccessors);
        blocks.set(block, 'transitions', deferred.transitionsBefore + insertedTransitions);
        blocks.set(block, 'deadEnds', deferred.deadEndsBefore + insertedDeadEnds);
        return;
      }
      blocks.insertSuccessors(block, deferred.successorsBefore + insertedSuccessors, successors);
      insertedSuccessors += successorCount;
      insertedTransitions += expansion.transitionCount;
      blocks.set(block, 'transitions', blocks.get(block, 'transitions') + expansion.transitionCount);
      if (expansion.transitionCount === 0) insertedDeadEnds += 1;
    }
    blocks.set(block, 'deadEnds', blocks.get(block, 'deadEnds') + insertedDeadEnds);
  }

  /** Copies states from the queue to the kernel's memory in batches, so that the workers can start early. */
  private copyIn(queue: StateQueue, from: number, count: number): void {
    for (let copied = 0; copied < count;)
      for (const records of queue.records(from + copied, from + Math.min(count, copied + COPY_BATCH))) {
        copyWords(records, this.blocks.inputRecords(copied, records.length / queue.recordWords));
        copied += records.length / queue.recordWords;
        this.control.set('copiedStates', copied);
      }
  }

  /** Returns the sum of a header counter over the blocks of the round. */
  private sumOverBlocks(counter: Parameters<Blocks['get']>[1]): number {
    let sum = 0;
    for (let block = this.control.get('blockLimit') - 1; block >= 0; block--)
      sum += this.blocks.get(block, counter);
    return sum;
  }

  /**
   * Gathers the results of a round, and adapts the size of the next. Returns the number of expanded states.
   */
  private collectResults(): number {
    const { blocks, listener, control } = this;
    const checks: Int32Array[] = [];
    let newCount = 0;
    for (let block = 0; block < control.get('blockLimit'); block++) {
      newCount += blocks.countNewStates(block);
      if (blocks.get(block, 'checkCount') > 0) checks.push(blocks.pendingChecks(block));
    }

    const states = this.sumOverBlocks('stateCount');
    const deferred = this.sumOverBlocks('deferredCount');
    const hasManyDeferred = deferred > MAX_DEFERRED_RATIO * states;
    this.singleThreadBlocks =
      hasManyDeferred || this.blockSize < this.blockSizeLimit
        ? 1
        : Math.min(MAX_BLOCKS_SINGLE_THREAD, this.singleThreadBlocks + 1);
    this.blockSize = Math.max(MIN_BLOCK_SIZE, Math.floor(this.blockSize * (hasManyDeferred ? 0.5 : 1.25)));

    const transitions = this.sumOverBlocks('transitions');
    listener.onRound(
      { states, deferred, transitions, deadEnds: this.sumOverBlocks('deadEnds') },
      blocks.threads,
    );
    this.pendingResults = { records: blocks.outputRecords(newCount), checks };
    return states;
  }

  /**
   * Passes the previous round's new states and property checks to the listener. Call this method before
   * anything else that calls the system or finds states, so that calls and states come in the same order as
   * with one thread.
   */
  reportPending(): void {
    const { listener, pendingResults } = this;
    const { recordWords } = this.blocks;
    this.pendingResults = null;
    if (!pendingResults) return;
    listener.onNewStates(pendingResults.records);
    for (const checks of pendingResults.checks)
      for (let offset = 0; offset < checks.length; offset += recordWords)
        listener.onCheckDue(checks[offset + recordWords - 1]!, checks, offset);
  }
}
