import { mix } from '../containers/bits.ts';
import { PairTable } from '../containers/pair-table.ts';
import { freezeWithFrozenParts, offerState } from '../json/canonical.ts';
import { freezeLike } from '../json/sharing.ts';
import { createStateInterner, type Interner } from '../tables/interner.ts';

/**
 * Represents each list in a slot as the *tuple* of the ids of its elements. Most steps change few elements, so the others
 * need to be neither hashed nor compared nor copied.
 */
export class SlotLists {
  readonly elements = createStateInterner<unknown>();
  private readonly values: Interner<unknown>;
  /** A `Map` finds a string much faster than an interner does. */
  private readonly scalarIds = new Map<unknown, number>();
  /** The tuples that have been needed, indexed by the id of their list. */
  private readonly tuples: (readonly number[] | undefined)[] = [];
  /** The id of a list, keyed by the hash of its tuple. */
  private readonly idsByHash = new PairTable();

  /** @param values numbers all values of the slot */
  constructor(values: Interner<unknown>) {
    this.values = values;
  }

  /** @throws TypeError if the element is no value */
  idOfElement(element: unknown): number {
    if (typeof element === 'object' && element !== null) return this.elements.id(element);
    let id = this.scalarIds.get(element);
    if (id === undefined) {
      id = this.elements.id(element);
      this.scalarIds.set(element, id);
    }
    return id;
  }

  tupleOf(id: number): readonly number[] {
    return (id < this.tuples.length && this.tuples[id]) || this.addTuple(id);
  }

  private addTuple(id: number, tuple?: readonly number[]): readonly number[] {
    const { tuples } = this;
    while (tuples.length <= id) tuples.push(undefined);
    tuples[id] = tuple ?? [...(this.values.values[id] as unknown[])].map((part) => this.idOfElement(part));
    return tuples[id];
  }

  /** Returns the id of the list with this tuple. */
  idOf(tuple: readonly number[]): number {
    let hash = 1;
    for (let index = 0; index < tuple.length; index++) hash = mix(hash, tuple[index]!);
    hash = mix(hash, 0) >>> 2;
    const known = this.idsByHash.get(hash, 0);
    if (known !== -1 && isSameList(tuple, this.tuples[known]!)) return known;

    const id = this.values.id(this.build(tuple));
    this.addTuple(id, tuple.slice());
    this.idsByHash.set(hash, 0, id);
    return id;
  }

  private build(tuple: readonly number[]): unknown {
    const used = new Set<number>();
    // No object may occur twice in a state, where `===` could notice it.
    const list = tuple.map((id) => {
      const element = this.elements.values[id];
      return typeof element === 'object' && used.size === used.add(id).size ? freezeLike(element) : element;
    });
    return offerState(freezeWithFrozenParts(list));
  }
}

export function isSameList<T>(first: readonly T[], second: readonly T[]): boolean {
  if (first.length !== second.length) return false;
  for (let index = 0; index < first.length; index++) if (first[index] !== second[index]) return false;
  return true;
}
