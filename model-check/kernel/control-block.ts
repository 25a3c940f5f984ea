/** Commands of the main thread. Every thread does its part. */
export const Order = {
  /** Read the messages only. */
  none: 0,
  /** Expand blocks of states. */
  expand: 1,
  /** Add the successors in one's own segments to the set, and append the new ones to the queue. */
  add: 2,
} as const;
export type Order = (typeof Order)[keyof typeof Order];

/** The shared words, before those of each worker. */
const Word = {
  order: 0,
  /** The number of orders so far. */
  orders: 1,
  /** Workers still at the present order. */
  busy: 2,
  /** Incremented by workers to wake the main thread. */
  bell: 3,
  failed: 4,
  /** The next block to expand, and the first that could not be. */
  block: 5,
  unfinished: 6,
  /** States of the round, and how many of them are copied in. */
  end: 7,
  ready: 8,
  /** Workers that have started. */
  listening: 9,
  /** Set when the main thread has failed. */
  abandoned: 10,
  /** States of a block. */
  size: 11,
} as const;
export type Word = keyof typeof Word;

/** After these, for each worker the number of messages sent to it. */
const SHARED = 16;

/** Turns of a busy wait, before a thread sleeps. */
export const SPINS = 10_000;
/** Milliseconds after which a sleeping thread tests its condition again. */
const DOZE = 1000;

/** Synchronization of the main thread and its workers, by atomic operations on shared words. */
export class ControlBlock {
  static words(workers: number): number {
    return SHARED + workers;
  }

  readonly words: Int32Array;
  /** By worker, the text of its error. */
  readonly errors: readonly Int32Array[];

  constructor(words: Int32Array, errors: readonly Int32Array[]) {
    this.words = words;
    this.errors = errors;
  }

  get(word: Word): number {
    return Atomics.load(this.words, Word[word]);
  }

  set(word: Word, value: number): void {
    Atomics.store(this.words, Word[word], value);
  }

  /** Claims the next block; at least `unfinished` if there is none. */
  claimBlock(): number {
    return Atomics.add(this.words, Word.block, 1);
  }

  giveUp(block: number): void {
    const { words } = this;
    for (let least = Atomics.load(words, Word.unfinished); block < least; ) {
      const now = Atomics.compareExchange(words, Word.unfinished, least, block);
      if (now === least) return;
      least = now;
    }
  }

  // The main thread.

  order(order: Order): void {
    const { words } = this;
    this.set('order', order);
    this.set('busy', this.errors.length);
    Atomics.add(words, Word.orders, 1);
    Atomics.notify(words, Word.orders);
  }

  /** Waits for the workers to finish the present order. */
  join(): void {
    const { words } = this;
    for (let turn = 0; ; turn++) {
      const bell = Atomics.load(words, Word.bell);
      if (this.get('failed') !== 0) throw new Error(this.failure());
      if (this.get('busy') === 0) return;
      if (turn >= SPINS) Atomics.wait(words, Word.bell, bell, DOZE);
    }
  }

  /** Cancels the present order, and waits for the workers to notice. */
  abandon(): void {
    if (this.get('failed') !== 0) return;
    this.set('abandoned', 1);
    this.join();
    this.set('abandoned', 0);
  }

  countMessage(worker: number): void {
    Atomics.add(this.words, SHARED + worker, 1);
  }

  // A worker.

  /** Registers a worker; returns the number of the last order. */
  enter(): number {
    const orders = this.get('orders');
    Atomics.add(this.words, Word.listening, 1);
    return orders;
  }

  /** Waits for the order after number `last`; returns its number. */
  await(last: number): number {
    const { words } = this;
    for (let turn = 0; ; turn++) {
      const orders = Atomics.load(words, Word.orders);
      if (orders !== last) return orders;
      if (turn >= SPINS) Atomics.wait(words, Word.orders, last, DOZE);
    }
  }

  /** The number of messages sent to a worker so far. */
  messagesTo(worker: number): number {
    return Atomics.load(this.words, SHARED + worker);
  }

  done(): void {
    Atomics.sub(this.words, Word.busy, 1);
    this.ring();
  }

  /** Reports an error, which ends the run. */
  fail(worker: number, message: string): void {
    const buffer = this.errors[worker] as Int32Array;
    const text = message.slice(0, buffer.length - 1);
    buffer[0] = text.length;
    for (let at = 0; at < text.length; at++) buffer[at + 1] = text.charCodeAt(at);
    this.set('failed', worker + 1);
    this.ring();
  }

  private failure(): string {
    const buffer = this.errors[this.get('failed') - 1] as Int32Array;
    return `a worker thread failed: ${String.fromCharCode(...buffer.subarray(1, 1 + (buffer[0] as number)))}`;
  }

  private ring(): void {
    Atomics.add(this.words, Word.bell, 1);
    Atomics.notify(this.words, Word.bell);
  }
}
