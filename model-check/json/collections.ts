/**
 * A *value* is JSON that may also hold bigints and *collections*: sets, and maps. The members of a set and the keys of a
 * map are primitives, and have no order, like the keys of a record.
 */

export type Collection = ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>;

/** Returns whether an object is a Set or a Map of any realm. An instance of a subclass is neither. */
export function isCollection(value: unknown): value is Collection {
  const tag = (value as Partial<Collection> | null | undefined)?.[Symbol.toStringTag as never] as unknown;
  return (
    (tag === 'Set' || tag === 'Map') && Object.hasOwn(Object.getPrototypeOf(value) ?? {}, Symbol.toStringTag)
  );
}

export const isMap = (collection: Collection): collection is ReadonlyMap<unknown, unknown> =>
  'get' in collection;

export const isPrimitive = (value: unknown): boolean => Object(value) !== value;

/** The collections that a fact has computed. Their order may matter, so they are no values. */
const ordered = new WeakSet<Collection>();

export function markAsOrdered<C extends Collection>(collection: C): C {
  ordered.add(collection);
  return collection;
}

/** Returns whether an object is a collection whose order means nothing. */
export const isUnordered = (value: unknown): value is Collection =>
  isCollection(value) && !ordered.has(value) && [...value.keys()].every(isPrimitive);

function comparePrimitives(first: unknown, second: unknown): number {
  if (typeof first !== typeof second) return typeof first < typeof second ? -1 : 1;
  return (first as number) < (second as number) ? -1 : 1;
}

/** Returns the members or the keys by their type, and then in their natural order. */
export const sortKeys = (collection: Collection): unknown[] => [...collection.keys()].sort(comparePrimitives);

/** Returns a sorted copy, in which `copyPart` has replaced the values of a map. */
export function copyCollection(
  collection: Collection,
  copyPart: (part: unknown, key: unknown) => unknown,
  isReversed = false,
): Collection {
  const keys = isReversed ? sortKeys(collection).reverse() : sortKeys(collection);
  if (!isMap(collection)) return new Set(keys);
  return new Map(keys.map((key) => [key, copyPart(collection.get(key), key)]));
}

/** Returns whether two collections have the same members or keys, and `isSame` values. */
export function areSameCollections(
  first: Collection,
  second: unknown,
  isSame: (first: unknown, second: unknown) => boolean,
): boolean {
  if (!isCollection(second) || isMap(first) !== isMap(second) || first.size !== second.size) return false;
  for (const [key, part] of first.entries())
    if (!second.has(key) || (isMap(second) && !isSame(part, second.get(key)))) return false;
  return true;
}

/** Replaces the methods that change a collection, by properties that no comparison sees. */
export function overrideMutators(
  collection: Collection,
  create: (name: string) => (...args: never[]) => unknown,
): void {
  for (const name of ['add', 'set', 'delete', 'clear', 'getOrInsert', 'getOrInsertComputed'])
    if (name in collection && !Object.hasOwn(collection, name))
      Object.defineProperty(collection, name, { value: create(name) });
}
