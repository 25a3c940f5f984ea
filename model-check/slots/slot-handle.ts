import { copyJson, Draft } from '../json/draft.ts';
import { isSameJson } from '../json/equality.ts';
import { assertSurvivesCopy, isPlainList } from '../json/plain-data.ts';
import { GuardedList } from './guarded-list.ts';
import { Handle } from './handle.ts';
import { LazyList } from './lazy-list.ts';
import type { Observation } from './observation.ts';
import { hasKeys, type Slot } from './slots.ts';

export class SlotHandle extends Handle {
  private readonly slot: Slot;
  private readonly field: number;
  private list: LazyList | undefined;
  private readonly guardedList: GuardedList;
  private opened: 'whole' | 'guarded' | 'lazily' = 'whole';
  /** The copy that the latest run has got of a value with keys. */
  private draft: Draft<unknown> | undefined;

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
    const value = slot.values.values[run.vector[this.field]!];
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
      return this.guardedList.open(value as unknown[]);
    }
    this.opened = 'whole';
    this.draft = undefined;
    if (typeof value !== 'object' || value === null) return value;
    const hasRecords = hasKeys(value);
    run.hasSeenOrder ||= hasRecords;
    if (access.isReadOnly && !access.isReversed) return value;
    // A list of scalars is compared faster than a snapshot is taken.
    if (!hasRecords) return copyJson(value);
    this.draft = new Draft(value, access.isReversed);
    return this.draft.value;
  }

  collect(value: unknown): void {
    const { run, slot, list, draft } = this;
    const opened = this.isOpen ? this.opened : 'no';
    if (opened === 'lazily' && value === list!.proxy) {
      list!.collect();
      return;
    }
    const oldId = run.vector[this.field]!;
    if (opened === 'guarded' && isPlainList(value)) {
      const id = this.guardedList.close(value, oldId);
      if (id !== oldId) run.write(this.field, id);
      return;
    }
    const old = slot.values.values[oldId];
    if (opened === 'whole' && value === old) return;
    if (opened === 'whole' && draft && value === draft.value) {
      if (!draft.validateWrites()) return;
    } else if (typeof value === 'object' && value !== null) {
      assertSurvivesCopy(value);
      if (opened === 'whole' && isSameJson(value, old)) return;
    }
    const id = slot.values.id(value, old);
    // An assignment of the old value without a read may change the slot in other states.
    if (id !== oldId || opened !== 'whole') run.write(this.field, id);
  }
}
