import { evenChunkSize } from '../containers/int-array.ts';
import { Blocks } from '../kernel/blocks.ts';
import { Command, ControlBlock } from '../kernel/control-block.ts';
import type { KernelWorkers } from '../kernel/rounds.ts';
import type { WorkerMessage, WorkerPool } from '../kernel/worker-pool.ts';
import type { Envelope, System } from '../system/system.ts';
import { DEFAULT_TUNING } from '../tables/tuning.ts';
import { BreadthFirstSearch } from './breadth-first-search.ts';
import type { TableOptions } from './system-tables.ts';

/**
 * After a round that takes longer than this, the round size is halved, so that the limits are tested in time
 * even on a busy machine.
 */
const MAX_ROUND_MS = 250;
const MAX_ROUND_STATES = Blocks.maxCount * DEFAULT_TUNING.maxBlockStates;

interface ParallelOptions<S, M extends Envelope, E> extends Omit<TableOptions<S, M, E>, 'replayLog'> {
  /** Called with the reason if the workers cannot be used. */
  readonly onSingleThread?: ((reason: string) => void) | undefined;
}

/**
 * A breadth-first search that shares the kernel's work with worker threads.
 *
 * The results equal those of a single thread (model-check/architecture.md). The search falls back to a
 * single thread if the kernel cannot be used.
 */
export class ParallelSearch<S, M extends Envelope, E> extends BreadthFirstSearch<S, M, E> {
  /** The interface through which the kernel uses the workers. */
  protected override readonly helpers: KernelWorkers;
  private readonly pool: WorkerPool;
  private readonly control: ControlBlock;
  /** Whether the workers have been sent a kernel, and must therefore be told when the search is over. */
  private hasEngagedWorkers = false;

  /** The number of states to expand in the next call of `run`. */
  private roundSize = MAX_ROUND_STATES;
  private onSingleThread: ((reason: string) => void) | undefined;

  constructor(
    system: System<S, M, E>,
    pool: WorkerPool,
    { onSingleThread, ...tableOptions }: ParallelOptions<S, M, E> = {},
  ) {
    super(system, { ...tableOptions, keepLevels: false });
    this.onSingleThread = onSingleThread;
    this.pool = pool;
    this.control = new ControlBlock(pool.words, pool.errorBuffers);
    this.helpers = {
      count: pool.errorBuffers.length,
      control: this.control,
      sendSetup: (setup) => this.broadcast({ kind: 'kernel', setup }),
      runCommand: (command, runOwnShare) => this.runOnAllThreads(command, runOwnShare),
    };
  }

  /**
   * Expands states of the current level, and returns true when the level is complete. Once the workers are
   * ready, this method ignores `count` and expands up to `roundSize` states. A large batch keeps all threads
   * busy, because the results of one round are processed during the next round.
   */
  override run(count: number): boolean {
    const remainingInLevel = this.levelEnd - this.cursor;
    // `kernel` is null if the kernel cannot be used, and undefined if it has not started yet.
    if (this.kernel === null) this.reportSingleThread();
    else if (remainingInLevel >= this.tuning.minStatesToStartWorkers) this.pool.start?.();
    const areWorkersReady = this.kernel && this.control.get('startedWorkers') === this.helpers.count;
    if (!areWorkersReady) return super.run(count);

    const startedAt = performance.now();
    // `evenChunkSize` splits the rest of the level into rounds of equal size, so that the last round is not
    // tiny.
    const isComplete = super.run(evenChunkSize(remainingInLevel, this.roundSize));
    const isSlow = performance.now() - startedAt > MAX_ROUND_MS;
    this.roundSize = isSlow
      ? Math.max(this.tuning.minParallelStates, this.roundSize >> 1)
      : Math.min(MAX_ROUND_STATES, 2 * this.roundSize);
    return isComplete;
  }

  /** Reports, at most once, why the workers cannot be used. */
  private reportSingleThread(): void {
    this.onSingleThread?.(this.notInKernel);
    this.onSingleThread = undefined;
  }

  /** Frees the memory of the states, and tells the workers that the search is over. */
  override release(): void {
    super.release();
    if (!this.hasEngagedWorkers) return;
    this.broadcast({ kind: 'over' });
    // An empty command wakes the workers, so that they read the message.
    this.runOnAllThreads(Command.none, () => {});
  }

  /**
   * Has every worker carry out a command, runs this thread's share of the work, and waits for the workers.
   */
  private runOnAllThreads(command: Command, runOwnShare: () => void): void {
    this.control.issue(command);
    try {
      runOwnShare();
      this.control.join();
    } catch (error) {
      // Make the workers give up the command, because another search may use the same pool.
      this.control.abandon();
      throw error;
    }
  }

  /** Posts a message to every worker. */
  private broadcast(message: WorkerMessage): void {
    this.hasEngagedWorkers = true;
    for (let worker = 0; worker < this.helpers.count; worker++) {
      this.pool.post(worker, message);
      // The count tells the worker to read the message before its next command.
      this.control.countMessage(worker);
    }
  }
}
