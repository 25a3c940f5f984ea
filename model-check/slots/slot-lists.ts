import { mix } from '../containers/bits.ts';
import { freezeWithFrozenParts, offerState } from '../json/canonical.ts';
import { freezeLike } from '../json/sharing.ts';
import { createStateInterner, type Interner } from '../tables/interner.ts';

/** log2 of the number of remembered tuples. Keeping all would take as much memory as the lists do. */
const RECENT_BITS = 14;

/**
 * Finds the lists of a slot by the *tuples* of the ids of their elements. Most steps change few elements, so the others
 * need to be neither hashed nor compared nor copied.
 */
export class SlotLists {
  readonly elements = createStateInterner<unknown>();
  private readonly values: Interner<unknown>;
  /** A `Map` finds a string much faster than an interner does. */
  private readonly scalarIds = new Map<unknown, number>();
  /** Keyed by the hash of the tuple. */
  private readonly recent = new Map<number, { readonly tuple: readonly number[]; readonly id: number }>();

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

  /** Returns the id of the list with this tuple, which the caller must not change afterwards. */
  idOf(tuple: readonly number[]): number {
    let hash = 1;
    for (let index = 0; index < tuple.length; index++) hash = mix(hash, tuple[index]!);
    hash = mix(hash, 0) >>> (32 - RECENT_BITS);
    const known = this.recent.get(hash);
    if (known && isSameList(tuple, known.tuple)) return known.id;
    const id = this.values.id(this.build(tuple));
    this.recent.set(hash, { tuple, id });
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

export function isSameList<T>(first: ArrayLike<T>, second: ArrayLike<T>): boolean {
  if (first.length !== second.length) return false;
  for (let index = 0; index < first.length; index++) if (first[index] !== second[index]) return false;
  return true;
}
