/** A *handle* gives one part of a state to an observed run, and finds out afterwards what the run has made of it. */
import { copyJson, Draft } from '../json/draft.ts';
import { isSameJson } from '../json/equality.ts';
import { assertSurvivesCopy, isPlainList } from '../json/plain-data.ts';
import { GuardedList } from './guarded-list.ts';
import { LazyList } from './lazy-list.ts';
import type { Observation } from './observation.ts';
import { asOwnKeys, Imitation } from './proxies.ts';
import { type Branch, hasKeys, listFields, type Part, ShapeChange, Slot } from './slots.ts';

/**
 * Creates the handle of a part.
 *
 * @param offset is added to each field, so that a vector can hold the states before and after a step
 */
export const createHandle = (part: Part, run: Observation, offset: number, parent?: BranchHandle): Handle =>
  part instanceof Slot
    ? new SlotHandle(part, run, offset, parent)
    : new BranchHandle(part, run, offset, parent);

/** Stands for one part of a state in a run. */
export abstract class Handle {
  protected readonly run: Observation;
  protected stamp = 0;
  /** What the function finds in this place. */
  value: unknown;
  private readonly parent: BranchHandle | undefined;

  constructor(run: Observation, parent: BranchHandle | undefined) {
    this.run = run;
    this.parent = parent;
  }

  read(): unknown {
    if (this.touch()) this.value = this.open();
    return this.value;
  }

  assign(value: unknown): void {
    this.touch();
    this.value = value;
  }

  /** Returns whether this is the first use in the run. */
  private touch(): boolean {
    if (this.stamp === this.run.stamp) return false;
    this.stamp = this.run.stamp;
    this.reset();
    if (this.parent) this.parent.touched[this.parent.touchedCount++] = this;
    return true;
  }

  protected abstract reset(): void;
  protected abstract open(): unknown;

  /**
   * Adds the writes that turn this part into a value.
   *
   * @throws ShapeChange
   */
  abstract collect(value: unknown): void;
}

export class BranchHandle extends Handle {
  /** The children that the run has read or assigned. */
  readonly touched: Handle[] = [];
  touchedCount = 0;
  private readonly branch: Branch;
  private readonly firstField: number;
  private readonly children: Map<string | symbol, Handle>;
  private readonly childList: readonly Handle[];
  private imitation: Imitation;
  /** The entry of the log for a listing of the keys, once a handler has listed them. */
  private listing: number | undefined;
  /** Records with the keys in sorted and in reverse order, and the copy that was lent last. */
  private readonly templates: (Record<string, unknown> | undefined)[] = [undefined, undefined];
  private lent: object | undefined;

  constructor(branch: Branch, run: Observation, offset: number, parent: BranchHandle | undefined) {
    super(run, parent);
    this.branch = branch;
    this.firstField = offset + listFields(branch)[0]!;
    this.childList = branch.children.map((child) => createHandle(child, run, offset, this));
    this.children = new Map(branch.keys.map((key, index) => [key, this.childList[index]!]));
    this.imitation = this.imitate();
  }

  private imitate(): Imitation {
    const { run, children } = this;
    const { keys, isList } = this.branch;
    // Has the length and the inherited fields.
    const blank = isList ? new Array(keys.length) : {};
    const orderKeys = (order: readonly string[]) => (isList ? [...keys, 'length'] : asOwnKeys(order));
    const [sortedKeys, reversedKeys] = [orderKeys(keys), orderKeys(keys.toReversed())];
    const traps: ProxyHandler<object> = {
      get: (_, key, receiver) => {
        const child = children.get(key);
        if (child) return child.read();
        if (!(key in blank) && key !== Symbol.toStringTag) run.noteOtherRead(-1);
        return Reflect.get(blank, key, receiver);
      },
      set: (_, key, value, receiver) => {
        if (!run.access) return true;
        const child = children.get(key);
        // Methods such as `splice` assign the length even if it stays the same.
        const isImitated = child || (isList && key === 'length' && value === keys.length);
        if (!isImitated || receiver !== imitation.proxy || run.access.isReadOnly)
          return Reflect.set(imitation.release(), key, value, receiver);
        child?.assign(value);
        return true;
      },
      has: (_, key) => children.has(key) || key in blank,
      ownKeys: () => {
        if (!isList) this.noteListing();
        return run.access?.isReversed ? reversedKeys : sortedKeys;
      },
      getOwnPropertyDescriptor: (_, key) => {
        const child = children.get(key);
        if (child) return { value: child.read(), writable: true, enumerable: true, configurable: true };
        return Reflect.getOwnPropertyDescriptor(blank, key);
      },
      deleteProperty: (_, key) =>
        (!children.has(key) && key !== 'length') || Reflect.deleteProperty(imitation.release(), key),
    };
    const imitation = new Imitation(isList, traps, () => {
      run.discard();
      const values = this.childList.map((child) => child.read());
      return isList ? values : Object.fromEntries(keys.map((key, index) => [key, values[index]]));
    });
    return imitation;
  }

  private noteListing(): void {
    const { run } = this;
    run.hasSeenOrder = true;
    if (run.access?.isReadOnly !== false) return;
    this.listing ??= run.createListing();
    run.log.push(this.listing);
  }

  protected reset(): void {
    this.touchedCount = 0;
  }

  protected open(): unknown {
    const { run, listing } = this;
    run.noteOtherRead(this.firstField);
    if (listing !== undefined && run.access && run.path.includes(listing))
      return this.lend(run.access.isReversed);
    if (this.imitation.isReleased) this.imitation = this.imitate();
    return this.imitation.proxy;
  }

  /**
   * Returns a plain record for a run that is certain to list its keys. Such a run reads every field anyway, and
   * `Object.values` is many times slower on a proxy.
   */
  private lend(isReversed: boolean): object {
    const { keys } = this.branch;
    this.noteListing();
    this.templates[Number(isReversed)] ??= Object.fromEntries(
      (isReversed ? keys.toReversed() : keys).map((key) => [key, null]),
    );
    const record = { ...this.templates[Number(isReversed)] };
    for (let index = 0; index < keys.length; index++) record[keys[index]!] = this.childList[index]!.read();
    this.lent = record;
    return record;
  }

  collect(value: unknown): void {
    if (value === this.imitation.proxy) {
      for (let index = 0; index < this.touchedCount; index++) {
        const child = this.touched[index]!;
        // A child that becomes undefined is absent from then on.
        if (child.value === undefined) throw new ShapeChange(this.branch);
        child.collect(child.value);
      }
      return;
    }
    if (!this.branch.fits(value)) throw new ShapeChange(this.branch);
    // The children validate their own values, and a deep test would read all that their proxies stand for.
    if (value !== this.lent) assertSurvivesCopy(value);
    const { keys } = this.branch;
    for (let index = 0; index < keys.length; index++) this.childList[index]!.collect(value[keys[index]!]);
  }
}

interface Loan {
  readonly draft: Draft<unknown>;
  /** Whether the draft is known to be as it was made. */
  isClean: boolean;
}

class SlotHandle extends Handle {
  private readonly slot: Slot;
  private readonly field: number;
  private list: LazyList | undefined;
  private readonly guardedList: GuardedList;
  private opened: 'no' | 'whole' | 'guarded' | 'lazily' = 'no';
  /**
   * The writable copy of the value that was read last, for each order of keys, since a function and its twin take turns.
   * A copy is lent again until a run writes to it.
   */
  private readonly loans: (Loan | undefined)[] = [undefined, undefined];

  constructor(slot: Slot, run: Observation, offset: number, parent: BranchHandle | undefined) {
    super(run, parent);
    this.slot = slot;
    this.field = offset + slot.field;
    this.guardedList = new GuardedList(slot, run);
  }

  protected reset(): void {
    this.opened = 'no';
  }

  protected open(): unknown {
    const { run, slot } = this;
    const { access } = run;
    const id = run.vector[this.field]!;
    const value = slot.values.values[id];
    if (!access) return copyJson(value);
    const mode = Array.isArray(value) && access.proxies === 'all' ? access.listModes[slot.field] : 'copied';
    // A question knows only the slot's own field, and not that of the state after a step.
    if (!mode && this.field === slot.field) {
      this.opened = 'lazily';
      if (!this.list || this.list.imitation.isReleased) this.list = new LazyList(slot, run);
      return this.list.open(value as unknown[]);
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
    const opened = this.stamp === run.stamp ? this.opened : 'no';
    if (opened === 'lazily' && value === list!.imitation.proxy) {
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
