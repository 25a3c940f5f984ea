import { addField, sortedKeys } from '../json/canonical.ts';
import { isCollection } from '../json/collections.ts';
import { copyJson } from '../json/draft.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import type { Observation } from './observation.ts';
import { asOwnKeys, IS_PROXY } from './proxies.ts';
import { isSameList, type SlotLists } from './slot-lists.ts';
import { hasKeys, type Slot } from './slots.ts';

type Fields = Record<string, unknown>;

/** Functions such as `JSON.stringify` are slow on a proxy, so a run that lists keys more often is faster on copies. */
const MAX_LISTINGS = 2;
/** A slot with more distinct records than this seldom has the same one again. */
const MAX_GUARDS = 4096;
/** A claim may read the records in pairs. In a longer list, those reads cost more on guards than a twin does. */
const MAX_RECORDS_OF_CLAIM = 16;

/** The number of lists for which the guards of the elements are remembered. It is a power of two. */
const RECENT_LISTS = 1024;

/** Stands for an element that is a record. */
interface Guard {
  readonly elementId: number;
  readonly target: Fields;
  readonly proxy: object;
  /** The latest opening of the list in which it has stood. */
  opening: number;
  /** The guard for an equal element in the same list, which must not be identical. */
  next: Guard | undefined;
  isWritten: boolean;
}

/** The id of a list, and what stands for its elements. */
interface Opening {
  readonly id: number;
  readonly elements: readonly unknown[];
}

/**
 * Gives a run a writable list in which each record is replaced by a *guard*, which is a proxy that all runs share. A
 * guard allows reads, and assignments to the element's own fields. Any other use discards the run, and the function gets
 * deep copies from then on. Unlike a copy, a guard also shows that a run has not looked at the order of its keys.
 */
export class GuardedList {
  private readonly lists: SlotLists;
  private readonly giveUp: () => void;
  private readonly traps: ProxyHandler<object>;
  /** Keyed by the id of the element. */
  private readonly guards = new Map<number, Guard>();
  private readonly guardsByProxy = new Map<unknown, Guard>();
  /** The assignments of the latest run. */
  private readonly writes: { readonly guard: Guard; readonly key: string; readonly old: unknown }[] = [];
  /** How often the latest run has listed the keys of a guard. */
  private listings = 0;
  private openings = 0;
  /** Indexed by the low bits of the id. */
  private recent: (Opening | undefined)[] = [];
  private opened: Opening = { id: -1, elements: [] };
  private lent: unknown[] = [];

  constructor(slot: Slot, run: Observation) {
    this.lists = slot.lists;
    this.giveUp = () => {
      run.discard(slot, 'copied');
      this.guards.clear();
      this.guardsByProxy.clear();
      this.recent = [];
    };
    const release = (target: object): object => {
      this.giveUp();
      Reflect.deleteProperty(target, Symbol.toStringTag);
      return target;
    };
    this.traps = {
      has: (target, key) => key === IS_PROXY || (key !== Symbol.toStringTag && key in target),
      defineProperty: (target, key, descriptor) => Reflect.defineProperty(release(target), key, descriptor),
      deleteProperty: (target, key) => Reflect.deleteProperty(release(target), key),
      preventExtensions: (target) => Reflect.preventExtensions(release(target)),
      setPrototypeOf: (target, prototype) => Reflect.setPrototypeOf(release(target), prototype),
      ownKeys: (target) => {
        // A claim gets the order in which a record was written, so that it fails the comparison with its twin if it
        // relies on that order.
        if (run.access?.isReadOnly || ++this.listings > MAX_LISTINGS) this.giveUp();
        const keys = Object.getOwnPropertyNames(target);
        run.hasSeenOrder = true;
        return run.access?.isReversed ? asOwnKeys(keys.reverse()) : keys;
      },
      set: (target, key, value, receiver) => {
        const guard = this.guardsByProxy.get(receiver);
        const isField = typeof key === 'string' && Object.hasOwn(target, key);
        if (guard?.target !== target || !isField || run.access?.isReadOnly !== false)
          return Reflect.set(release(target), key, value, receiver);
        this.writes.push({ guard, key, old: guard.target[key] });
        guard.target[key] = value;
        guard.isWritten = true;
        return true;
      },
    };
  }

  open(id: number, list: readonly unknown[], isReadOnly: boolean): unknown[] {
    if (isReadOnly && list.length > MAX_RECORDS_OF_CLAIM && hasKeys(list)) return this.openCopy(list);
    this.listings = 0;
    while (this.writes.length > 0) {
      const { guard, key, old } = this.writes.pop()!;
      guard.target[key] = old;
      guard.isWritten = false;
    }
    let opening = this.recent[id & (RECENT_LISTS - 1)];
    if (opening?.id !== id) {
      const elements = this.guardElements(list);
      if (!elements) return this.openCopy(list);
      opening = { id, elements };
      this.recent[id & (RECENT_LISTS - 1)] = opening;
    }
    this.opened = opening;
    this.lent = opening.elements.slice();
    return this.lent;
  }

  /** Returns undefined if an element cannot get a guard. */
  private guardElements(list: readonly unknown[]): unknown[] | undefined {
    const elements = [...list];
    this.openings += 1;
    for (let index = 0; index < elements.length; index++) {
      const element = elements[index];
      if (typeof element !== 'object' || element === null) continue;
      if (this.guardsByProxy.size >= MAX_GUARDS) return undefined;
      const elementId = this.lists.idOfElement(element);
      if (!this.guards.has(elementId) && !hasOnlyRecords(element)) return undefined;
      elements[index] = this.findProxy(elementId);
    }
    return elements;
  }

  private openCopy(list: readonly unknown[]): unknown[] {
    this.giveUp();
    return copyJson(list as unknown[]);
  }

  /** Discards the run of a claim that has changed the list. The frozen list that it gets next refuses that change. */
  discardIfChanged(): void {
    if (!isSameList(this.lent, this.opened.elements)) this.giveUp();
  }

  private findProxy(elementId: number): object {
    let guard = this.guards.getOrInsertComputed(elementId, this.createGuard);
    while (guard.opening === this.openings) {
      guard.next ??= this.createGuard(elementId);
      guard = guard.next;
    }
    guard.opening = this.openings;
    return guard.proxy;
  }

  private readonly createGuard = (elementId: number): Guard => {
    const target = this.copy(this.lists.elements.values[elementId] as object);
    const proxy = new Proxy(target, this.traps);
    const guard = { elementId, target, proxy, opening: 0, next: undefined, isWritten: false };
    this.guardsByProxy.set(proxy, guard);
    return guard;
  };

  /** Returns a target for a record, whose inner records are proxies that allow only reads. */
  private copy(value: object): Fields {
    // Node's `inspect` looks past a proxy at its target, and there reads this tag.
    const target: Fields = Object.defineProperty({}, Symbol.toStringTag, {
      get: this.giveUp,
      configurable: true,
    });
    for (const key of sortedKeys(value)) {
      const part = (value as Fields)[key];
      addField(target, key, Object(part) === part ? new Proxy(this.copy(part as object), this.traps) : part);
    }
    return target;
  }

  /**
   * Returns the id of the list that the run has left in the slot. A guard inside one of its elements discards the run.
   *
   * @throws TypeError if an element is no value, or if a copy would lose a part of it
   */
  close(list: readonly unknown[]): number {
    const { lists, opened } = this;
    if (this.writes.length === 0 && isSameList(list, opened.elements)) return opened.id;
    const tuple = new Array<number>(list.length);
    for (let index = 0; index < list.length; index++) {
      const element = list[index];
      tuple[index] =
        typeof element === 'object' && element !== null
          ? this.idOfObject(element)
          : lists.idOfElement(element);
    }
    return lists.idOf(tuple);
  }

  private idOfObject(element: object): number {
    const guard = this.guardsByProxy.get(element);
    if (!guard) {
      assertSurvivesCopy(element);
      return this.lists.idOfElement(element);
    }
    if (!guard.isWritten) return guard.elementId;
    const record = { ...(this.lists.elements.values[guard.elementId] as Fields) };
    for (const write of this.writes) {
      if (write.guard !== guard) continue;
      const value = guard.target[write.key];
      if (typeof value === 'object' && value !== null) assertSurvivesCopy(value);
      record[write.key] = value;
    }
    return this.lists.idOfElement(record);
  }
}

/** The methods of a list are several times slower on a proxy, and those of a collection refuse one. */
const hasOnlyRecords = (value: unknown): boolean =>
  Object(value) !== value ||
  (!Array.isArray(value) && !isCollection(value) && Object.values(value as object).every(hasOnlyRecords));
