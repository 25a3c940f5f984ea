import type { IntArray } from '../containers/int-array.ts';
import type { StepSource } from '../steps/step-sources.ts';
import type { Exports } from './instance.ts';
import { type Key, type LookUp, ofActions, ofCrashes, ofJointStep, ofSource } from './look-ups.ts';
import { Pairs, UNKNOWN } from './pairs.ts';
import type { SearchTables } from './search.ts';
import { GrowingArray, type Space } from './space.ts';
import { StepLists } from './step-lists.ts';

/** A key with a copy of its views, and a table of the stage that reads it. */
interface Stage extends Key {
  readonly views: GrowingArray;
  readonly table: Pairs;
}

/** A look-up as a chain of tables. Each numbers the combinations of the keys so far, and the last has the steps. */
interface Chain {
  readonly lookUp: LookUp;
  /** The first is that of guard and actor. */
  readonly stages: readonly Stage[];
  /** A copy of the look-up's, as far as expanded states have needed it. */
  readonly ignored: GrowingArray | null;
  /** The numbers of earlier chains that may offer the same steps. */
  rivals: readonly number[];
}

/** The kernel's tables of enabled steps (see `assembly/sources.ts`). They start empty, and learn from fallback expansions. */
export class Sources {
  private readonly space: Space;
  private readonly exports: Exports;
  private readonly search: SearchTables;
  private readonly stepLists: StepLists;
  private readonly jointSteps: readonly Chain[];
  private readonly crashesAndActions: readonly Chain[];
  private readonly bySource = new Map<StepSource, Chain>();
  private sources: readonly StepSource[] | null = null;
  /** In the order of exploration. */
  private chains: readonly Chain[] = [];

  constructor(space: Space, exports: Exports, search: SearchTables) {
    this.space = space;
    this.exports = exports;
    this.search = search;
    this.stepLists = new StepLists(space, search);
    this.jointSteps = search.finder.readings.map((table) => this.chainOf(ofJointStep(search, table)));
    this.crashesAndActions = [...ofCrashes(search), ...ofActions(search)].map((each) => this.chainOf(each));
  }

  /** Takes over new sources, and new values of fields. */
  update(): void {
    const { finder, localsOf } = this.search;
    finder.stepSources.sync();
    if (this.sources !== finder.stepSources.sources) this.layOut();
    for (const { lookUp, stages, ignored } of this.chains) {
      ignored?.at(localsOf(lookUp.actor) - 1);
      for (const { field, view, views } of stages)
        while (views.length < localsOf(field)) views.push(view(views.length));
    }
    this.stepLists.update();
  }

  /** Fills in the entries that an expanded state needs. */
  learn(locals: Int32Array): void {
    for (const chain of this.chains) this.learnChain(chain, locals);
  }

  private learnChain({ lookUp, stages, ignored, rivals }: Chain, locals: Int32Array): void {
    const local = locals[lookUp.actor] as number;
    let row = this.viewIn(stages[0] as Stage, locals);
    if (ignored && row !== 0) {
      const bits = (lookUp.ignored as IntArray).get(local);
      this.space.words[ignored.at(local)] = bits;
      row &= ~bits;
    }
    for (let at = 0; at < stages.length && row !== 0; at++) {
      const stage = stages[at] as Stage;
      const column = at === 0 ? local : this.viewIn(stage, locals);
      let next = stage.table.get(row, column);
      if (next === UNKNOWN) {
        next =
          at + 1 < stages.length
            ? stage.table.size + 1
            : this.stepLists.add(lookUp, locals, rivals.length > 0);
        stage.table.add(row, column, next);
      }
      row = next;
    }
  }

  private viewIn({ field, views }: Stage, locals: Int32Array): number {
    return this.space.words[views.at(locals[field] as number)] as number;
  }

  private chainOf(lookUp: LookUp): Chain {
    const { space } = this;
    const stages = [lookUp.guard, ...lookUp.others].map(({ field, view }) => ({
      field,
      view,
      views: new GrowingArray(space, 1),
      table: new Pairs(space),
    }));
    return { lookUp, stages, ignored: lookUp.ignored ? new GrowingArray(space, 1) : null, rivals: [] };
  }

  private layOut(): void {
    const { space, exports, search, bySource } = this;
    const { sources, internals } = search.finder.stepSources;
    for (const source of sources)
      if (!bySource.has(source)) bySource.set(source, this.chainOf(ofSource(search, source)));
    const chains = sources.map((source) => bySource.get(source) as Chain);
    chains.splice(internals, 0, ...this.jointSteps);
    chains.push(...this.crashesAndActions);
    for (const chain of this.jointSteps)
      chain.rivals = chains
        .slice(0, chains.indexOf(chain))
        .flatMap(({ lookUp: { isOwn, actor } }, at) => (isOwn && actor === chain.lookUp.actor ? [at] : []));
    this.sources = sources;
    this.chains = chains;
    const columns = chains.length + Math.ceil(chains.length / 32);
    exports.sources.value = space.put(chains.flatMap((chain) => this.described(chain)));
    exports.sourceCount.value = chains.length;
    exports.batchCells.value = space.scratch(exports.BATCH.value * columns);
  }

  private described({ lookUp: { element, actor }, stages, ignored, rivals }: Chain): number[] {
    const { space } = this;
    const { bit = 0, before = 0, independent = 0 } = element ?? {};
    const guard = stages[0] as Stage;
    const laid = stages.flatMap(({ field, views, table }, at) => [
      at === 0 ? actor : field,
      views.handle,
      table.address,
    ]);
    const others = rivals.length === 0 ? 0 : space.put([...rivals, -1]);
    const rows = [guard.field, guard.views.handle, ignored?.handle ?? 0];
    return [bit, before, independent, others, ...rows, ...space.putRange(laid)];
  }
}
