import { copyWords, evenly } from '../containers/int-array.ts';
import type { StateQueue } from '../states/state-queue.ts';
import type { Expansion } from '../steps/expansion.ts';
import { Blocks } from './blocks.ts';
import { ControlBlock, Order } from './control-block.ts';
import type { Exports, Instance } from './instance.ts';
import { type KernelSetup, RoundWorker } from './round-worker.ts';
import type { ResultListener } from './search.ts';

/** The worker threads, as the kernel uses them. */
export interface Helpers {
  readonly count: number;
  readonly control: ControlBlock;
  sendSetup(setup: KernelSetup): void;
  /** Has every thread carry out an order; `mine` is this one's part. */
  order(order: Order, mine: () => void): void;
}

/** New states, and their pending property checks. */
interface RoundResults {
  readonly records: Int32Array;
  readonly checks: readonly Int32Array[];
}

/** States copied in at a time. */
const READY = 4096;
/** Blocks shrink to this size while more than `FEW` of the states are deferred: the tables learn only between rounds. */
const SMALL = 256;
const FEW = 1 / 64;
/** Blocks in a round of one thread, at most. The tables and the state set then evict each other less often from the cache. */
const ALONE = 16;

/** Expansion in rounds, by all threads or by the main one alone: docs/decisions/0020-kernel.md. */
export class Rounds {
  /** States from which on the workers take part. */
  static least = 16384;
  /** States and successors of a block, at most. */
  static size = 1024;
  static room = 16384;
  static readonly most = Blocks.most * Rounds.size;

  readonly blocks: Blocks;
  private readonly roundWorker: RoundWorker;
  private readonly expansion: Expansion;
  private readonly helpers: Helpers | null;
  private readonly control: ControlBlock;
  private readonly listener: ResultListener;
  private readonly exports: Exports;
  private setup: KernelSetup | null;
  /** Of the previous round: they are processed while the workers expand the next. */
  private pendingResults: RoundResults | null = null;
  /** States of a block at most: fewer once their successors had no room. */
  private fitting = Rounds.size;
  private size = SMALL;
  /** Blocks in a round of one thread: more only once they have their full size. */
  private alone = 1;

  constructor(
    instance: Instance,
    setup: KernelSetup,
    expansion: Expansion,
    helpers: Helpers | null,
    listener: ResultListener,
  ) {
    this.exports = instance.exports;
    this.setup = setup;
    this.blocks = new Blocks(instance, setup);
    this.control = helpers?.control ?? new ControlBlock(new Int32Array(ControlBlock.words(0)), []);
    this.roundWorker = new RoundWorker(instance, this.blocks, this.control, 0);
    this.expansion = expansion;
    this.helpers = helpers;
    this.listener = listener;
  }

  /** Decides which threads take part in the next round, and returns its number of states. */
  private sizeFor(states: number): number {
    const { blocks, helpers } = this;
    const workers = helpers?.control.get('listening') === helpers?.count ? (helpers?.count ?? 0) : 0;
    const isHelped = workers > 0 && states >= Rounds.least;
    blocks.threads = isHelped ? 1 + workers : 1;
    const most = Math.min(blocks.count, isHelped ? Infinity : this.alone);
    // Rounds of equal length: a short last one would be left to one thread.
    return evenly(states, most * this.size);
  }

  /**
   * Expands some states of the queue from number `from` on; returns the number of their successors, or null if none can be
   * expanded. `onDeferred` gets the fields of each state that took the fallback expansion: the tables must have it before
   * the successors are added.
   */
  expand(
    queue: StateQueue,
    from: number,
    end: number,
    onDeferred: (locals: Int32Array) => void,
  ): number | null {
    this.size = Math.min(this.size, this.fitting);
    const { blocks, control, size } = this;
    const count = this.sizeFor(end - from);
    const many = Math.ceil(count / size);
    control.set('size', size);
    for (let block = 0; block < many; block++) blocks.begin(block);
    control.set('end', count);
    control.set('unfinished', many);
    control.set('ready', 0);
    this.order(Order.expand, () => {
      this.copyIn(queue, from, count);
      this.reportPending();
      this.expandBlocks(many, onDeferred);
    });
    return control.get('unfinished') > 0 ? this.total('count') : null;
  }

  /** Adds the successors of the expanded states to the set; returns the number of these states. */
  add(): number {
    this.order(Order.add, () => this.roundWorker.place());
    return this.collect();
  }

  /** Has the threads of the round carry out an order; `mine` is the main thread's part. */
  private order(order: Order, mine: () => void): void {
    const { blocks, control, helpers, setup } = this;
    control.set('block', 0);
    if (!helpers || blocks.threads === 1) {
      mine();
      return;
    }
    if (setup) helpers.sendSetup(setup);
    this.setup = null;
    blocks.publish();
    helpers.order(order, mine);
  }

  /** The main thread's part: the deferred states of finished blocks, in order, and other blocks in between. */
  private expandBlocks(many: number, onDeferred: (locals: Int32Array) => void): void {
    const { blocks, control, roundWorker } = this;
    for (let block = 0; block < many; block++) {
      while (!blocks.isDone(block) && roundWorker.expandNext());
      if (!roundWorker.await((milliseconds) => blocks.isDone(block, milliseconds))) return;
      const size = Math.min(this.size, control.get('end') - block * this.size);
      if (blocks.get(block, 'deferredCount') > 0) {
        this.expandDeferred(block, onDeferred);
        this.exports.hashBlock(blocks.region(block));
      }
      if (blocks.get(block, 'states') === size) continue;
      if (2 * blocks.get(block, 'count') > blocks.room) this.fitting = Math.ceil(0.75 * this.size);
      control.giveUp(blocks.get(block, 'states') === 0 ? block : block + 1);
      return;
    }
  }

  /** Inserts the successors of deferred states. The block ends before one that cannot be expanded. */
  private expandDeferred(block: number, onDeferred: (locals: Int32Array) => void): void {
    const { blocks, expansion } = this;
    const left = blocks.get(block, 'deferredCount');
    let [inserted, seen] = [0, 0];
    for (let number = 0; number < left; number++) {
      const deferred = blocks.deferred(block, number);
      const found = expansion.expand(blocks.records(block * this.size + deferred.state, 1));
      onDeferred(expansion.locals);
      const more = (found?.length ?? 0) / blocks.successor;
      if (!found || blocks.get(block, 'count') + more > blocks.room) {
        blocks.set(block, 'states', deferred.state);
        blocks.set(block, 'deferredCount', number);
        blocks.set(block, 'count', deferred.count + inserted);
        blocks.set(block, 'transitions', deferred.transitions + seen);
        return;
      }
      blocks.insert(block, deferred.count + inserted, found);
      inserted += more;
      seen += expansion.transitions;
      blocks.set(block, 'transitions', blocks.get(block, 'transitions') + expansion.transitions);
    }
  }

  private copyIn(queue: StateQueue, from: number, count: number): void {
    for (let at = 0; at < count; )
      for (const records of queue.records(from + at, from + Math.min(count, at + READY))) {
        copyWords(records, this.blocks.records(at, records.length / queue.record));
        at += records.length / queue.record;
        this.control.set('ready', at);
      }
  }

  /** The sum of a counter over the blocks of the round. */
  private total(counter: Parameters<Blocks['get']>[1]): number {
    let sum = 0;
    for (let block = this.control.get('unfinished') - 1; block >= 0; block--)
      sum += this.blocks.get(block, counter);
    return sum;
  }

  /** Returns the number of expanded states. */
  private collect(): number {
    const { blocks, listener, control } = this;
    const checks: Int32Array[] = [];
    let fresh = 0;
    for (let block = 0; block < control.get('unfinished'); block++) {
      fresh += blocks.freshOf(block);
      if (blocks.get(block, 'checkCount') > 0) checks.push(blocks.checks(block));
    }
    const states = this.total('states');
    const deferred = this.total('deferredCount');
    const isLearning = deferred > FEW * states;
    this.alone = isLearning || this.size < this.fitting ? 1 : Math.min(ALONE, this.alone + 1);
    this.size = Math.max(SMALL, Math.floor(this.size * (isLearning ? 0.5 : 1.25)));
    listener.expanded(states, deferred, this.total('transitions'), blocks.threads);
    this.pendingResults = { records: blocks.found(fresh), checks };
    return states;
  }

  /** Must precede everything that calls the system or finds states: the order is that of one thread. */
  reportPending(): void {
    const { listener, pendingResults } = this;
    const { record } = this.blocks;
    this.pendingResults = null;
    if (!pendingResults) return;
    listener.states(pendingResults.records);
    for (const checks of pendingResults.checks)
      for (let at = 0; at < checks.length; at += record)
        listener.check(checks[at + record - 1] as number, checks, at);
  }
}
