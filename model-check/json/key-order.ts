/**
 * Gives all stored records of designs that have the same keys one order of these keys. A handler gets sorted copies, so
 * a record that it has copied would otherwise differ from the original in a claim that uses `JSON.stringify`. The *stored
 * order* is that of the first such record, so that a claim can also compare a record with a constant.
 */
import { addField, isPlainObject, sortedKeys, sortTexts } from './canonical.ts';
import { copyCollection, isUnordered } from './collections.ts';

/** Handlers get sorted keys, and claims get the stored order. The tests of purity reverse that order. */
export type KeyOrder = 'sorted' | 'sorted backwards' | 'stored' | 'stored backwards';

export const isBackwards = (order: KeyOrder): boolean =>
  order === 'sorted backwards' || order === 'stored backwards';

/** Lists the keys of a stored record. */
export function listKeysInOrder(record: object, order: KeyOrder): string[] {
  const keys = order === 'sorted' || order === 'sorted backwards' ? sortedKeys(record) : Object.keys(record);
  return isBackwards(order) ? keys.reverse() : keys;
}

/** The path to a node is a sorted list of keys. */
interface Node {
  order?: readonly string[];
  children?: Map<string, Node>;
}

/** A record that serves as a map can have very many sets of keys. Those that come after this limit are sorted. */
const MAX_NODES = 1 << 15;

export class StoredOrders {
  private readonly root: Node = {};
  private nodeCount = 0;

  /** Returns the same keys in their stored order. */
  arrange(keys: readonly string[]): readonly string[] {
    const sorted = sortTexts([...keys]);
    let node = this.root;
    for (const key of sorted) {
      let child = node.children?.get(key);
      if (!child) {
        if (this.nodeCount === MAX_NODES) return sorted;
        this.nodeCount += 1;
        child = {};
        node.children ??= new Map();
        node.children.set(key, child);
      }
      node = child;
    }
    node.order ??= keys;
    return node.order;
  }
}

/** The states of a design outlive a check, so all checks share the orders. */
export const storedOrders = new StoredOrders();

export function listPresentKeys(record: object): string[] {
  return Object.keys(record).filter((key) => record[key as keyof object] !== undefined);
}

/** Returns a copy whose records have the stored order. A part that is no value stays, and is refused later. */
export function inStoredOrder<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.length === 0 ? value : (value.map(inStoredOrder) as T);
  if (isUnordered(value)) return copyCollection(value, inStoredOrder) as T;
  if (!isPlainObject(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const key of storedOrders.arrange(listPresentKeys(value)))
    addField(copy, key, inStoredOrder(value[key as keyof T]));
  return copy as T;
}
