/** Synchronizes the threads of a search. */

/** The commands that the main thread gives to the workers. Every thread does its share of a command. */
export const Command = {
  /** Only read the messages that the main thread has posted to the worker. */
  none: 0,
  /** Expand blocks of states. */
  expand: 1,
  /**
   * Add the successors in the thread's own segments to the state set, and collect the new states for the
   * queue.
   */
  add: 2,
} as const;
export type Command = (typeof Command)[keyof typeof Command];

/** The indices of the words that all threads share. */
const ControlWord = {
  /** The current `Command`. */
  command: 0,
  /** The number of commands issued so far. Idle workers wait for this word to change. */
  commandCount: 1,
  /** The number of workers that have not finished the current command. */
  busyWorkers: 2,
  /** Incremented by workers to wake the main thread. */
  wakeCounter: 3,
  /** The index of a worker that has failed, plus 1; or 0 if none has. */
  failed: 4,
  /** The next block that a thread may claim. */
  nextBlock: 5,
  /**
   * The number of blocks in the round. It is lowered if a block ends early, for example because its
   * successors do not fit.
   */
  blockLimit: 6,
  /** The number of states in the round. */
  roundStates: 7,
  /** The number of states that have been copied from the queue to the kernel's memory so far. */
  copiedStates: 8,
  startedWorkers: 9,
  /** 1 while the main thread is cancelling a command because the main thread itself has failed. */
  abandoned: 10,
  /** The number of states in each block of the round. The last block may have fewer. */
  blockSize: 11,
} as const;
type ControlWord = keyof typeof ControlWord;

/** The index of the first per-worker word. Each of these words counts the messages sent to one worker. */
const MESSAGE_COUNTS_START = 16;

/** The number of iterations for which a waiting thread spins before it sleeps. */
export const MAX_SPINS = 10_000;
/** A sleeping thread tests its condition again after this time. */
const WAIT_TIMEOUT_MS = 1000;

/** Synchronizes the main thread and its workers through atomic operations on shared words. */
export class ControlBlock {
  /** Returns the number of shared words that a control block needs. */
  static words(workers: number): number {
    return MESSAGE_COUNTS_START + workers;
  }

  readonly words: Int32Array;
  /** A buffer for each worker's error message: the length, followed by one UTF-16 code unit per word. */
  readonly errors: readonly Int32Array[];

  constructor(words: Int32Array, errors: readonly Int32Array[]) {
    this.words = words;
    this.errors = errors;
  }

  get(word: ControlWord): number {
    return Atomics.load(this.words, ControlWord[word]);
  }

  set(word: ControlWord, value: number): void {
    Atomics.store(this.words, ControlWord[word], value);
  }

  /**
   * Claims the next block, and returns its index. An index of `blockLimit` or more means that none is left.
   */
  claimBlock(): number {
    return Atomics.add(this.words, ControlWord.nextBlock, 1);
  }

  /** Ends the round before `block`, by atomically lowering `blockLimit` unless it is already lower. */
  endRoundBefore(block: number): void {
    const { words } = this;
    for (let limit = Atomics.load(words, ControlWord.blockLimit); block < limit;) {
      const actual = Atomics.compareExchange(words, ControlWord.blockLimit, limit, block);
      if (actual === limit) return;
      limit = actual;
    }
  }

  // Methods for the main thread.

  /** Issues a command and wakes the workers. */
  issue(command: Command): void {
    const { words } = this;
    this.set('command', command);
    // There is one error buffer for each worker.
    this.set('busyWorkers', this.errors.length);
    Atomics.add(words, ControlWord.commandCount, 1);
    Atomics.notify(words, ControlWord.commandCount);
  }

  /** Waits until all workers have finished the current command. Throws if a worker has failed. */
  join(): void {
    const { words } = this;
    for (let spins = 0; ; spins++) {
      const wakeCounter = Atomics.load(words, ControlWord.wakeCounter);
      if (this.get('failed') !== 0) throw new Error(this.describeFailure());
      if (this.get('busyWorkers') === 0) return;
      if (spins >= MAX_SPINS) Atomics.wait(words, ControlWord.wakeCounter, wakeCounter, WAIT_TIMEOUT_MS);
    }
  }

  /**
   * Cancels the current command, and waits until the workers have stopped. Does nothing if a worker has
   * failed.
   */
  abandon(): void {
    if (this.get('failed') !== 0) return;
    this.set('abandoned', 1);
    this.join();
    this.set('abandoned', 0);
  }

  /** Records that a message has been posted to a worker, which will read it before its next command. */
  countMessage(worker: number): void {
    Atomics.add(this.words, MESSAGE_COUNTS_START + worker, 1);
  }

  // Methods for a worker.

  /** Registers a worker as started, and returns the number of commands issued so far. */
  registerWorker(): number {
    const commandCount = this.get('commandCount');
    Atomics.add(this.words, ControlWord.startedWorkers, 1);
    return commandCount;
  }

  /** Waits until the command count differs from `lastCount`, and returns the new count. */
  awaitCommand(lastCount: number): number {
    const { words } = this;
    for (let spins = 0; ; spins++) {
      const commandCount = Atomics.load(words, ControlWord.commandCount);
      if (commandCount !== lastCount) return commandCount;
      if (spins >= MAX_SPINS) Atomics.wait(words, ControlWord.commandCount, lastCount, WAIT_TIMEOUT_MS);
    }
  }

  /** Returns the number of messages sent to a worker so far. */
  messageCount(worker: number): number {
    return Atomics.load(this.words, MESSAGE_COUNTS_START + worker);
  }

  /** Reports that this worker has finished the current command. */
  finishCommand(): void {
    Atomics.sub(this.words, ControlWord.busyWorkers, 1);
    this.wakeMainThread();
  }

  /** Reports a worker's error to the main thread, which ends the search. */
  fail(worker: number, message: string): void {
    const buffer = this.errors[worker]!;
    const text = message.slice(0, buffer.length - 1);
    buffer[0] = text.length;
    for (let index = 0; index < text.length; index++) buffer[index + 1] = text.charCodeAt(index);
    this.set('failed', worker + 1);
    this.wakeMainThread();
  }

  private describeFailure(): string {
    const buffer = this.errors[this.get('failed') - 1]!;
    return `a worker thread failed: ${String.fromCharCode(...buffer.subarray(1, 1 + buffer[0]!))}`;
  }

  private wakeMainThread(): void {
    Atomics.add(this.words, ControlWord.wakeCounter, 1);
    Atomics.notify(this.words, ControlWord.wakeCounter);
  }
}
