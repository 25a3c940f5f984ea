/** Helpers for lists, maps and objects. */

/** Wraps a function to cache its results by argument identity, until the argument is garbage-collected. */
export function memoize<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => results.getOrInsertComputed(key, compute);
}

/** Appends any number of items. `list.push(...items)` overflows the stack at about 120,000 items. */
export function pushAll<T>(list: T[], items: Iterable<T>): void {
  for (const item of items) list.push(item);
}

/** Removes items with duplicate keys, keeping the first item for each key. */
export const uniqueBy = <T>(items: Iterable<T>, keyOf: (item: T) => unknown): T[] =>
  [...Map.groupBy(items, keyOf).values()].map(([first]) => first as T);

export const sumOf = <T>(items: readonly T[], count: (item: T) => number): number =>
  items.reduce((sum, item) => sum + count(item), 0);

/** Returns a copy of an object in which each value is transformed. */
export const mapValues = <T, U>(
  object: Readonly<Record<string, T>>,
  transform: (value: T) => U,
): Record<string, U> =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, transform(value)]));

/** Drops the fields that are undefined. Use this for optional fields, whose type forbids `undefined`. */
export function withoutUndefined<T extends object>(fields: T) {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]?: Exclude<T[K], undefined> };
}

/**
 * Assigns ids 0, 1, 2, ... to distinct values, in order of first occurrence. Two values count as the same if
 * `keyOf` gives the same string for them.
 */
export class Interner<T> {
  /** The distinct values, indexed by id. */
  readonly values: T[] = [];
  private readonly idsByKey = new Map<string, number>();
  private readonly keyOf: (value: T) => string;

  constructor(keyOf: (value: T) => string) {
    this.keyOf = keyOf;
  }

  /** Returns the id of a value, assigning the next id if the value is new. */
  intern(value: T): number {
    return this.idsByKey.getOrInsertComputed(this.keyOf(value), () => this.values.push(value) - 1);
  }
}
