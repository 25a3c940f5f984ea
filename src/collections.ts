/** Helpers for lists, maps and objects that Node 20 lacks. */

interface Cache<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** The value of a key, which is created and stored if there is none. */
export function getOrAdd<K, V>(map: Cache<K, V>, key: K, create: (key: K) => NoInfer<V>): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = create(key);
  map.set(key, value);
  return value;
}

/** Remembers the result for each argument, as long as that object lives. */
export function memoize<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => getOrAdd(results, key, compute);
}

/** `Map.groupBy`: groups and their items keep their order. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) getOrAdd(groups, keyOf(item), () => []).push(item);
  return groups;
}

/** The first item of each key. */
export const uniqueBy = <T>(items: Iterable<T>, keyOf: (item: T) => unknown): T[] =>
  [...groupBy(items, keyOf).values()].map(([first]) => first as T);

/** An object with the same keys, and each value transformed. */
export const mapValues = <T, U>(
  object: Readonly<Record<string, T>>,
  map: (value: T) => U,
): Record<string, U> => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

/** For optional fields, which may be absent but not undefined. */
export function withoutUndefined<T extends object>(fields: T) {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]?: Exclude<T[K], undefined> };
}

/** Numbers distinct values from 0, in the order of their first occurrence. */
export class Interner<T> {
  readonly values: T[] = [];
  private readonly numbers = new Map<string, number>();
  private readonly keyOf: (value: T) => string;

  constructor(keyOf: (value: T) => string) {
    this.keyOf = keyOf;
  }

  of(value: T): number {
    return getOrAdd(this.numbers, this.keyOf(value), () => this.values.push(value) - 1);
  }
}
