import { isPlainObject } from '../json/canonical.ts';
import { copyJson } from '../json/draft.ts';
import { Guard, type GuardOwner } from './guard.ts';
import type { Observation } from './observation.ts';
import { isSameList } from './slot-lists.ts';
import type { Slot } from './slots.ts';

/** Functions such as `JSON.stringify` are slow on a proxy, so a run that lists keys more often is faster on copies. */
const MAX_LISTINGS = 2;
/** A claim may read the records in pairs. In a longer list, those reads cost more on guards than a twin does. */
const MAX_RECORDS_OF_CLAIM = 16;

/** Gives a run a writable list in which each record is replaced by a `Guard`. */
export class GuardedList implements GuardOwner {
  readonly run: Observation;
  isTouched = false;
  private readonly slot: Slot;
  /** How often the latest run has listed the keys of a guard. */
  private listings = 0;
  /** The list that the latest run has got, and the elements that the list had then. */
  private opened: unknown[] = [];
  private elements: readonly unknown[] = [];

  constructor(slot: Slot, run: Observation) {
    this.slot = slot;
    this.run = run;
  }

  giveUp(): void {
    this.run.discard(this.slot, 'copied');
  }

  noteListing(): void {
    // A claim gets the order in which a record was written, so that it fails the comparison with its twin if it relies
    // on that order.
    if (this.run.access!.isReadOnly || ++this.listings > MAX_LISTINGS) this.giveUp();
    this.run.hasSeenOrder = true;
  }

  open(list: readonly unknown[]): unknown[] {
    const isTooLong = list.length > MAX_RECORDS_OF_CLAIM && this.run.access!.isReadOnly;
    const elements = [...list];
    for (let index = 0; index < elements.length; index++) {
      const element = elements[index];
      if (typeof element !== 'object' || element === null) continue;
      if (isTooLong || !isPlainObject(element)) {
        this.giveUp();
        return copyJson(list as unknown[]);
      }
      elements[index] = new Guard(this, element).proxy;
    }
    this.isTouched = false;
    this.listings = 0;
    this.elements = elements;
    this.opened = elements.slice();
    return this.opened;
  }

  /** Discards the run of a claim that has changed the list. The frozen list that it gets next refuses that change. */
  discardIfChanged(): void {
    if (!isSameList(this.opened, this.elements)) this.giveUp();
  }

  /**
   * Returns the id of the list that the run has left in the slot.
   *
   * @throws TypeError if an element is no value, or if a copy would lose a part of it
   */
  close(list: readonly unknown[], oldId: number): number {
    if (!this.isTouched && isSameList(list, this.elements)) return oldId;
    const { lists } = this.slot;
    const tuple = new Array<number>(list.length);
    for (let index = 0; index < list.length; index++)
      tuple[index] = lists.idOfElement(Guard.unwrap(list[index]));
    return lists.idOf(tuple);
  }
}
