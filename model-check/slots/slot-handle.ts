import { copyJson, Draft } from '../json/draft.ts';
import { isSameJson } from '../json/equality.ts';
import { assertSurvivesCopy, isPlainList } from '../json/plain-data.ts';
import { GuardedList } from './guarded-list.ts';
import { Handle } from './handle.ts';
import { LazyList } from './lazy-list.ts';
import type { Observation } from './observation.ts';
import { hasKeys, type Slot } from './slots.ts';

interface Loan {
  readonly draft: Draft<unknown>;
  /** Whether the draft is known to be as it was made. */
  isClean: boolean;
}

export class SlotHandle extends Handle {
  private readonly slot: Slot;
  private readonly field: number;
  private list: LazyList | undefined;
  private readonly guardedList: GuardedList;
  private opened: 'whole' | 'guarded' | 'lazily' = 'whole';
  /**
   * The writable copy of the value that was read last, for each order of keys, since a function and its twin take turns.
   * A copy is lent again until a run writes to it.
   */
  private readonly loans: (Loan | undefined)[] = [undefined, undefined];

  constructor(slot: Slot, run: Observation, offset: number) {
    super(run);
    this.slot = slot;
    this.field = offset + slot.field;
    this.guardedList = new GuardedList(slot, run);
  }

  recall(vector: readonly number[]): unknown {
    return copyJson(this.slot.values.values[vector[this.field]!]);
  }

  protected open(): unknown {
    const { run, slot } = this;
    const access = run.access!;
    const id = run.vector[this.field]!;
    const value = slot.values.values[id];
    const mode = Array.isArray(value) && access.proxies === 'all' ? access.listModes[slot.field] : 'copied';
    // A question knows only the slot's own field, and not that of the state after a step.
    if (!mode && this.field === slot.field) {
      this.opened = 'lazily';
      this.list = new LazyList(run, slot, value as unknown[]);
      return this.list.proxy;
    }
    run.log.push(this.field);
    if (mode === 'guarded' && !access.needsFrozenLists) {
      this.opened = 'guarded';
      run.guardedLists[run.guardedCount++] = this.guardedList;
      return this.guardedList.open(id, value as unknown[], access.isReadOnly);
    }
    this.opened = 'whole';
    if (typeof value !== 'object' || value === null) return value;
    const hasRecords = hasKeys(value);
    run.hasSeenOrder ||= hasRecords;
    if (access.isReadOnly && !access.isReversed) return value;
    // Copying a list of scalars is faster than finding out whether an earlier copy is intact.
    return hasRecords ? this.lend(value, access.isReversed) : copyJson(value);
  }

  private lend(value: object, isReversed: boolean): unknown {
    const last = this.loans[Number(isReversed)];
    const fits = last?.draft.original === value && (last.isClean || last.draft.isPristine());
    const draft = fits ? last.draft : new Draft(value, isReversed);
    this.loans[Number(isReversed)] = { draft, isClean: false };
    return draft.value;
  }

  collect(value: unknown): void {
    const { run, slot, list } = this;
    const opened = this.isOpen ? this.opened : 'no';
    if (opened === 'lazily' && value === list!.proxy) {
      list!.collect();
      return;
    }
    const oldId = run.vector[this.field]!;
    if (opened === 'guarded' && isPlainList(value)) {
      const id = this.guardedList.close(value);
      if (id !== oldId) run.write(this.field, id);
      return;
    }
    const old = slot.values.values[oldId];
    if (opened === 'whole' && value === old) return;
    const loan = this.loans[run.access!.isReversed ? 1 : 0];
    if (opened === 'whole' && loan && loan.draft.original === old && value === loan.draft.value) {
      loan.isClean = !loan.draft.validateWrites();
      if (loan.isClean) return;
    } else if (typeof value === 'object' && value !== null) {
      assertSurvivesCopy(value);
      if (opened === 'whole' && isSameJson(value, old)) return;
    }
    const id = slot.values.id(value, old);
    // An assignment of the old value without a read may change the slot in other states.
    if (id !== oldId || opened !== 'whole') run.write(this.field, id);
  }
}
