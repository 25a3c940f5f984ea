/**
 * The search's entry point to the kernel.
 *
 * The kernel's memory has three parts: the tables, the blocks, and the set of visited states.
 *
 * The kernel is fast for these reasons:
 *
 * - Most deliveries need no look-up. A message stays in the network forever, but its recipient soon ignores it. The
 *   kernel therefore keeps two sets of messages as bits: those that the sender has sent, and those that are known to
 *   have no effect on the recipient. It looks up only the messages that are in the first set and not in the second,
 *   and usually there are none.
 * - One kind of table finds all steps, and a look-up in it needs no loop (assembly/pairs.ts). A delivery depends on two
 *   actors, so one table of pairs is enough. A joint step, a crash or an action may depend on more actors, and uses a
 *   chain of such tables.
 * - Look-ups are batched. The kernel takes 64 states at once through each table, with SIMD instructions, which handle
 *   four integers at a time. That pays only if many states need the table.
 */

import { IntArray } from '../containers/int-array.ts';
import type { StateQueue } from '../states/state-queue.ts';
import type { StateSet } from '../states/state-set.ts';
import type { Tuning } from '../tables/tuning.ts';
import { allocateMemory, compileModule, instantiateModule, type KernelInstance } from './instance.ts';
import { KERNEL } from './module.ts';
import type { KernelSetup } from './round-worker.ts';
import { type KernelWorkers, Rounds } from './rounds.ts';
import type { ResultListener, SearchTables } from './search.ts';
import { NoRoomError, TableAllocator } from './space.ts';
import { Stripes } from './stripes.ts';
import { KernelTables } from './tables.ts';

/** The word offset at which the tables start. The words before it describe the segments of the state set. */
const TABLES_OFFSET = 1024;
const NO_ROOM_FOR_STATES = "the visited states have outgrown the kernel's memory";
const NO_ROOM_FOR_TABLES = "the transition tables have outgrown the kernel's memory";

/**
 * Runs the inner loop of the search in WebAssembly, on one thread or several. The kernel uses copies of the
 * search's tables, and finds the same successors in the same order as `BreadthFirstSearch.run`. If a state
 * needs an entry that the tables lack, the kernel *defers* the state to TypeScript, which expands it and
 * fills in the entry. See model-check/architecture.md.
 */
export class Kernel {
  /** The reason why the kernel cannot continue, or null while it can. */
  failure: string | null = null;
  private readonly instance: KernelInstance;
  private readonly setup: KernelSetup;
  private readonly search: SearchTables;
  private readonly stripes: Stripes;
  private readonly rounds: Rounds;
  private readonly states: StateSet;
  private tables: KernelTables | null = null;
  /**
   * The states that have been deferred since the tables were last updated. They are stored one after the
   * other, unpacked into one word for each field: each actor, each observer, and the number of crashes.
   */
  private readonly deferredStates = new IntArray();
  /** Whether the kernel's tables are up to date with the search's tables. */
  private areTablesCurrent = false;

  /**
   * Returns whether the kernel pays in a search of at least `minKernelStates` states. The kernel only looks steps up, so it
   * does not while nearly every state brings a new local state, as in a system that consists of one large record.
   */
  static isWorthwhile(states: number, localStates: number, { minKernelStates }: Tuning): boolean {
    return localStates < minKernelStates || minKernelStates <= 1 || states > 2 * localStates;
  }

  /** Creates a kernel and moves the state set into its memory. If that fails, returns the reason. */
  static start(
    states: StateSet,
    search: SearchTables,
    listener: ResultListener,
    workers: KernelWorkers | null,
  ): Kernel | string {
    const { tuning } = search;
    const module = compileModule(tuning.kernelCode ?? KERNEL);
    if (!module) return 'WebAssembly with SIMD is not available';
    const memory = allocateMemory(tuning.maxKernelBytes, tuning.minKernelBytes, tuning.collectsBeforeKernel);
    const instance = memory && instantiateModule(module, memory, (segment) => kernel.stripes.grow(segment));
    if (!instance) return 'shared memory for WebAssembly is not available';

    // The tables get 4/64 of the memory, the blocks 1/64, and the state set the rest.
    const sixtyFourth = instance.memory.buffer.byteLength / 64;
    const setup = {
      module,
      memory,
      blocksAddress: 4 * sixtyFourth,
      stripesAddress: 5 * sixtyFourth,
      threads: 1 + (workers?.count ?? 0),
      maxBlockStates: tuning.maxBlockStates,
      maxBlockSuccessors: tuning.maxBlockSuccessors,
    };
    const rounds = new Rounds(instance, setup, search, workers, listener);
    const kernel: Kernel = new Kernel(instance, setup, states, search, rounds);
    return states.moveInto(kernel.stripes) ? kernel : NO_ROOM_FOR_STATES;
  }

  private constructor(
    instance: KernelInstance,
    setup: KernelSetup,
    states: StateSet,
    search: SearchTables,
    rounds: Rounds,
  ) {
    this.instance = instance;
    this.setup = setup;
    this.states = states;
    this.search = search;
    this.rounds = rounds;
    this.stripes = new Stripes(instance, setup.stripesAddress, setup.threads, /* thread */ 0);
  }

  /** The number of bytes that the kernel's tables use. The state set is not included. */
  get bytes(): number {
    return this.tables?.space.bytes ?? 0;
  }

  /**
   * Expands the states of the queue with indices from `from` up to `end`, and returns the index of the first
   * state that is not expanded. The kernel stops early at a state whose successors need more words or do not
   * fit into a block, and when it sets `failure`.
   */
  expand(queue: StateQueue, from: number, end: number): number {
    let next = from;
    while (next < end) {
      const expandedCount = this.runRound(queue, next, end);
      // If the round made no progress, the search expands the next state itself, which may add to its tables.
      this.areTablesCurrent &&= expandedCount > 0;
      if (expandedCount === 0) break;
      next += expandedCount;
    }
    // A round's results reach the listener during the next round, so those of the last round are still
    // pending.
    this.rounds.reportPending();
    return next;
  }

  /** Replaces the kernel's copies of the sweeps of live messages, whose results differ from pass to pass. */
  copySweepsAgain(): void {
    this.tables?.sources.stepLists.recopySweeps();
    this.areTablesCurrent = false;
  }

  /** Runs one round, and returns the number of states that it expanded, which is 0 if it cannot proceed. */
  private runRound(queue: StateQueue, from: number, end: number): number {
    const { rounds, deferredStates } = this;
    if (!this.syncTables()) return 0;
    // `successorCount` is null if not even the first state could be expanded.
    const successorCount = rounds.expand(queue, from, end, (locals) => deferredStates.pushAll(locals));
    // Expanding a deferred state may have created new local states. The kernel's tables must have their views
    // before `rounds.add` selects the successors whose properties need checking.
    this.areTablesCurrent = deferredStates.length === 0;
    if (successorCount === null || !this.syncTables()) return 0;
    // The state set moves itself to the JavaScript heap if a segment outgrows its stripe.
    if (this.states.isStoredIn(this.stripes) && this.stripes.hasRoomFor(successorCount)) return rounds.add();
    this.failure = NO_ROOM_FOR_STATES;
    return 0;
  }

  /**
   * Brings the kernel's tables up to date. Returns false if states need more words or the tables do not fit.
   */
  private syncTables(): boolean {
    const { search, deferredStates } = this;
    const { layout } = search;
    if (this.areTablesCurrent) return !layout.overflows;
    // Give each field enough bits for its greatest id. The layout overflows if states then need more words.
    for (let field = 0; field < layout.fields; field++) layout.widen(field, search.valueCount(field) - 1);
    if (layout.overflows) return false;
    this.states.widen();
    try {
      this.tablesFor(layout.words).update(deferredStates.data.subarray(0, deferredStates.length));
      deferredStates.length = 0;
      this.areTablesCurrent = true;
    } catch (error) {
      if (!(error instanceof NoRoomError)) throw error;
      this.failure = NO_ROOM_FOR_TABLES;
    }
    return this.areTablesCurrent;
  }

  /**
   * Returns the tables for states of `words` words. The tables are built anew whenever states get more words.
   */
  private tablesFor(words: number): KernelTables {
    const { instance, setup, search } = this;
    if (this.tables && instance.exports.stateSize.value === 4 * words) return this.tables;
    const space = new TableAllocator(instance.words, TABLES_OFFSET, setup.blocksAddress / 4, setup.threads);
    this.tables = new KernelTables(space, instance.exports, search);
    this.rounds.blocks.layOut();
    return this.tables;
  }
}
