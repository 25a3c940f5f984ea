/**
 * Copies the search's enabled steps to the kernel's memory.
 *
 * The kernel finds the steps of a step source by a *chain* of look-ups in pair tables, each of which maps a
 * row and a column to an integer.
 *
 * A chain starts with the look-up's guard.
 */

import type { StepSource } from '../steps/step-sources.ts';
import type { KernelExports } from './instance.ts';
import { KeyTables, readKey, refreshKey, type StoredKey } from './keys.ts';
import {
  createActionLookUps,
  createCrashLookUps,
  createJointStepLookUp,
  createSourceLookUp,
  type LookUp,
} from './look-ups.ts';
import { KernelPairTable, UNKNOWN } from './pairs.ts';
import type { SearchTables } from './search.ts';
import type { TableAllocator } from './space.ts';
import { StepLists } from './step-lists.ts';

/**
 * One look-up in a chain. The row is the previous stage's result, and the column is a key or a whole field.
 */
interface Stage {
  /** A key, or the index of a field. */
  readonly key: StoredKey | number;
  readonly table: KernelPairTable;
}

/**
 * A `LookUp` stored as a chain of pair tables. Each table but the last gives an id to every combination of
 * the keys so far. The last table gives the address of the list of steps.
 */
interface Chain {
  readonly lookUp: LookUp;
  readonly guard: StoredKey;
  /** The key that gives the bits of the guard to mask out: the messages that the recipient ignores. */
  readonly ignored: StoredKey | null;
  /** The first stage has the guard as its row, and the actor's local state as its column. */
  readonly stages: readonly Stage[];
  /**
   * The indices of the chain's *rivals*: the earlier chains that may offer the same steps. Only a joint step
   * has rivals, which are its actor's internal steps and earlier joint steps.
   */
  rivals: readonly number[];
}

/**
 * Maintains the tables in which the kernel looks up enabled steps (see `assembly/sources.ts`). The tables
 * start empty, and gain entries from the states that the kernel defers to TypeScript.
 */
export class SourceTables {
  private readonly space: TableAllocator;
  private readonly exports: KernelExports;
  private readonly search: SearchTables;
  private readonly keys: KeyTables;
  readonly stepLists: StepLists;
  private readonly jointSteps: readonly Chain[];
  private readonly crashesAndActions: readonly Chain[];
  private readonly chainBySource = new Map<StepSource, Chain>();
  /** The search's list of step sources when the chains were last laid out. */
  private sources: readonly StepSource[] | null = null;
  /** All chains, in the order of exploration. */
  private chains: readonly Chain[] = [];

  constructor(space: TableAllocator, exports: KernelExports, search: SearchTables) {
    this.space = space;
    this.exports = exports;
    this.search = search;
    this.keys = new KeyTables(space, exports, search.layout.fields);
    this.stepLists = new StepLists(space, search);
    this.jointSteps = search.finder.jointSteps.map((table) =>
      this.createChain(createJointStepLookUp(search, table)),
    );
    this.crashesAndActions = [...createCrashLookUps(search), ...createActionLookUps(search)].map((lookUp) =>
      this.createChain(lookUp),
    );
  }

  /** Adds the step sources and field values that the search has found since the last update. */
  update(): void {
    const { finder, valueCount } = this.search;
    // `sync` replaces the array `sources` if a source has been added.
    finder.stepSources.sync();
    if (this.sources !== finder.stepSources.sources) this.layOut();
    this.keys.update(valueCount);
    this.stepLists.update();
  }

  /**
   * Fills in the entries that the kernel needs for a state. TypeScript must already have expanded the state.
   */
  addEntriesFor(locals: Int32Array): void {
    for (const chain of this.chains) this.learnChain(chain, locals);
  }

  /** Follows a chain in one state, and fills in the entries that are missing on the way. */
  private learnChain(chain: Chain, locals: Int32Array): void {
    if (firstRow(chain, locals) === 0) return;
    const { lookUp, guard, ignored, stages, rivals } = chain;
    // Expanding the state may have shown that the guard is 0, or that more messages are ignored.
    refreshKey(guard, locals);
    if (ignored) refreshKey(ignored, locals);

    let row = firstRow(chain, locals);
    for (let index = 0; index < stages.length && row !== 0; index++) {
      const stage = stages[index]!;
      const column = typeof stage.key === 'number' ? locals[stage.key]! : readKey(stage.key, locals);
      let next = stage.table.get(row, column);
      if (next === UNKNOWN) {
        // Ids start at 1, because row 0 means that there are no steps. The last stage stores the address of
        // the list of steps instead of an id.
        next =
          index + 1 < stages.length
            ? stage.table.size + 1
            : this.stepLists.add(lookUp, locals, /* hasRivals */ rivals.length > 0);
        stage.table.add(row, column, next);
      }
      row = next;
    }
  }

  private createChain(lookUp: LookUp): Chain {
    const { space, keys } = this;
    const { guard, ignored, actor, otherInputs } = lookUp;
    const stages = [actor, ...otherInputs].map((key) => ({
      key: typeof key === 'number' ? key : keys.add(key),
      table: new KernelPairTable(space, this.search.tuning),
    }));
    return {
      lookUp,
      guard: keys.add(guard),
      ignored: ignored ? keys.add(ignored) : null,
      stages,
      rivals: [],
    };
  }

  /**
   * Puts the chains in the order of exploration, finds their rivals, and writes them to the kernel's memory.
   */
  private layOut(): void {
    const { space, exports, search, chainBySource } = this;
    const { sources, internalSourceCount } = search.finder.stepSources;
    for (const source of sources)
      if (!chainBySource.has(source))
        chainBySource.set(source, this.createChain(createSourceLookUp(search, source)));
    const chains = sources.map((source) => chainBySource.get(source) as Chain);
    // The order is internal steps, joint steps, deliveries, crashes, actions.
    chains.splice(internalSourceCount, 0, ...this.jointSteps);
    chains.push(...this.crashesAndActions);
    for (const chain of this.jointSteps)
      chain.rivals = chains
        .slice(0, chains.indexOf(chain))
        .flatMap(({ lookUp: { isInternal, actor } }, index) =>
          isInternal && actor === chain.lookUp.actor ? [index] : [],
        );

    this.sources = sources;
    this.chains = chains;
    exports.cells.value = this.keys.layOut();
    exports.sources.value = space.store(chains.flatMap((chain) => this.encodeChain(chain)));
    exports.sourceCount.value = chains.length;
    // Each source has one column in the batch for its cells. Every 32 sources share one for the bit masks
    // that say which of them to visit. These columns follow those of the keys, at the byte offset
    // `exports.cells`.
    const columns = chains.length + Math.ceil(chains.length / 32);
    exports.batchColumns.value = space.allocateScratch(
      (exports.cells.value + exports.COLUMN_BYTES.value * columns) / 4,
    );
  }

  /**
   * Returns the words of a chain's `StepSource` in `assembly/sources.ts`, and allocates the lists it points
   * to.
   */
  private encodeChain({ lookUp: { sleepElement }, guard, ignored, stages, rivals }: Chain): number[] {
    const { space, keys, exports } = this;
    // Crashes and actions have no bit in the sleep sets, and leave their successors an empty sleep set.
    const { bit = 0, earlierBits = 0, independentBits = 0 } = sleepElement ?? {};
    const stageWords = stages.flatMap(({ key, table }) => [
      typeof key === 'number' ? keys.columnOfField(key) : keys.columnOf(key),
      table.address,
    ]);
    // The list of rivals ends with -1. A chain without `ignored` reads a column of zeros in its place.
    const rivalsAddress = rivals.length === 0 ? 0 : space.store([...rivals, -1]);
    const columns = [keys.columnOf(guard), ignored ? keys.columnOf(ignored) : exports.ZEROS.value];
    return [bit, earlierBits, independentBits, rivalsAddress, ...columns, ...space.storeRange(stageWords)];
  }
}

/** Returns the row of a chain's first look-up in a state: the guard without its ignored bits. */
function firstRow({ guard, ignored }: Chain, locals: Int32Array): number {
  return readKey(guard, locals) & ~(ignored ? readKey(ignored, locals) : 0);
}
