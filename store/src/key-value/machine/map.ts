/**
 * An immutable map from strings to strings that is also a plain JSON value. An updated map shares all but a
 * few trie nodes with the old map, so a replica's state can be as large as memory while each step remains
 * cheap.
 *
 * The map is a hash trie (Bagwell, "Ideal Hash Trees", 2001). A key's 32-bit hash is read as eight digits of
 * four bits, lowest digit first, and each level of branches selects a child by the next digit. A subtree with
 * few entries is a leaf. The shape of the trie depends only on its entries, not on the order of the updates.
 */
import { memoize } from '../../../../src/support/collections.ts';

/** A map or one of its subtrees: null if it is empty, a leaf with its entries sorted by key, or a branch. */
export type StringMap = null | { readonly entries: readonly Entry[] } | Branch;
export type Entry = readonly [key: string, value: string];
interface Branch {
  /** The number of entries in the whole subtree. */
  readonly size: number;
  /** The subtrees, indexed by the next digit of the hash. */
  readonly children: readonly StringMap[];
}

const BITS_PER_DIGIT = 4;
/**
 * The number of digits in a hash. A subtree at this depth is always a leaf, since no digit is left to split
 * it.
 */
const MAX_DEPTH = 8;
/** A leaf that grows beyond this size is split into a branch, unless its depth is already `MAX_DEPTH`. */
const MAX_LEAF_ENTRIES = 16;

/**
 * Hashes the code units of a key with 32-bit FNV-1a. The hash determines the shape of the trie, and appears
 * in commands of the replicated log, so it must not change.
 */
export function hashKey(key: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < key.length; index++) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  // Fold the high bits into the low bits, which the trie uses first.
  return (hash ^ (hash >>> 15)) >>> 0;
}

const digitAt = (keyHash: number, depth: number) =>
  (keyHash >>> (BITS_PER_DIGIT * depth)) & ((1 << BITS_PER_DIGIT) - 1);
const isLeaf = (map: StringMap): map is { readonly entries: readonly Entry[] } =>
  map !== null && 'entries' in map;
const createLeaf = (entries: readonly Entry[]): StringMap => (entries.length === 0 ? null : { entries });
const compareByKey = ([a]: Entry, [b]: Entry) => (a < b ? -1 : 1);

/** Returns the number of entries. */
export function sizeOf(map: StringMap): number {
  if (map === null) return 0;
  return isLeaf(map) ? map.entries.length : map.size;
}

/**
 * The approximate memory of an entry, apart from its key and value. A million short entries take about 200
 * MB.
 */
const ENTRY_OVERHEAD_BYTES = 150;

export const estimateEntryBytes = (key: string, value: string): number =>
  key.length + value.length + ENTRY_OVERHEAD_BYTES;

/**
 * Estimates the memory of a map in bytes. The result is cached per subtree, so only new subtrees are visited.
 */
export function estimateMapBytes(map: StringMap): number {
  return map === null ? 0 : estimateNodeBytes(map);
}

const estimateNodeBytes = memoize((map: NonNullable<StringMap>): number =>
  isLeaf(map)
    ? map.entries.reduce((sum, [key, value]) => sum + estimateEntryBytes(key, value), 0)
    : map.children.reduce((sum, child) => sum + estimateMapBytes(child), 0),
);

/**
 * Returns the value of a key, or null if the key is absent. If `map` is a subtree, pass its depth as
 * `startDepth`.
 */
export function lookUp(map: StringMap, key: string, startDepth = 0): string | null {
  let node = map;
  if (node !== null && !isLeaf(node)) {
    const keyHash = hashKey(key);
    for (let depth = startDepth; node !== null && !isLeaf(node); depth++)
      node = node.children[digitAt(keyHash, depth)] ?? null;
  }
  return node?.entries.find(([entryKey]) => entryKey === key)?.[1] ?? null;
}

/**
 * Returns the entries of the leaf to which a hash leads. They include all entries whose keys have that hash.
 */
export function getLeafEntries(map: StringMap, keyHash: number): readonly Entry[] {
  let node = map;
  for (let depth = 0; node !== null && !isLeaf(node); depth++)
    node = node.children[digitAt(keyHash, depth)] ?? null;
  return node?.entries ?? [];
}

/** Returns a map in which the key has the given value. A value of null removes the key. */
export function withValue(map: StringMap, key: string, value: string | null): StringMap {
  return updateSubtree(map, key, value, hashKey(key), /* depth */ 0);
}

/**
 * Implements `withValue` for a subtree at the given depth, copying only the trie nodes on the path to the
 * key.
 */
function updateSubtree(
  map: StringMap,
  key: string,
  value: string | null,
  keyHash: number,
  depth: number,
): StringMap {
  if (map === null || isLeaf(map)) {
    const entries = map?.entries ?? [];
    const index = entries.findLastIndex(([entryKey]) => entryKey < key) + 1;
    const hasKey = entries[index]?.[0] === key;
    if (value === null) return hasKey ? createLeaf(entries.toSpliced(index, 1)) : map;
    return buildSubtree(entries.toSpliced(index, hasKey ? 1 : 0, [key, value]), depth);
  }

  const digit = digitAt(keyHash, depth);
  const child = map.children[digit] ?? null;
  const newChild = updateSubtree(child, key, value, keyHash, depth + 1);
  if (newChild === child) return map;
  const children = map.children.with(digit, newChild);
  const size = map.size + sizeOf(newChild) - sizeOf(child);
  // A branch that has become small enough collapses into a leaf, so that the shape depends only on the
  // entries.
  return size > MAX_LEAF_ENTRIES
    ? { size, children }
    : createLeaf(children.flatMap((subtree) => [...entriesOf(subtree)]).sort(compareByKey));
}

/** Builds the subtree at the given depth from entries that are sorted by key. */
function buildSubtree(entries: readonly Entry[], depth: number): StringMap {
  if (entries.length <= MAX_LEAF_ENTRIES || depth === MAX_DEPTH) return createLeaf(entries);
  const buckets: Entry[][] = Array.from({ length: 1 << BITS_PER_DIGIT }, () => []);
  for (const entry of entries) buckets[digitAt(hashKey(entry[0]), depth)]?.push(entry);
  return { size: entries.length, children: buckets.map((bucket) => buildSubtree(bucket, depth + 1)) };
}

/** Returns all entries, in no particular order. */
export function entriesOf(map: StringMap): Iterable<Entry> {
  if (map === null) return [];
  return isLeaf(map) ? map.entries : iterateBranch(map);
}

function* iterateBranch({ children }: Branch): Generator<Entry> {
  for (const child of children) yield* entriesOf(child);
}

/** Every cursor, which says where a page of `scanKeys` starts, is below this number. */
export const CURSOR_END = 2 ** (BITS_PER_DIGIT * MAX_DEPTH);

/**
 * Returns the position of a key in a depth-first walk of the trie. The position is the key's hash with the
 * digits reversed, so that the root's digit is the most significant.
 */
function scanPosition(key: string): number {
  const keyHash = hashKey(key);
  let position = 0;
  for (let depth = 0; depth < MAX_DEPTH; depth++)
    position = position * 2 ** BITS_PER_DIGIT + digitAt(keyHash, depth);
  return position;
}

/**
 * Returns one page of keys, starting at `cursor`, and the cursor of the next page, which is 0 at the end. The
 * page ends once it has `maxKeys` keys or `maxBytes` bytes.
 *
 * A cursor is a position as `scanPosition` defines it, and a key's position depends on nothing but the key.
 * An iteration therefore returns each key that exists throughout exactly once, however the map changes and
 * whichever replica serves each page.
 */
export function scanKeys(
  map: StringMap,
  cursor: number,
  maxKeys: number,
  maxBytes: number,
): { readonly cursor: number; readonly keys: readonly string[] } {
  const keys: string[] = [];
  let bytes = 0;
  let lastPosition: number | undefined;
  for (const { key, position } of iterateKeysFrom(map, cursor, /* start */ 0, /* width */ CURSOR_END)) {
    // Keys with the same hash have the same position, so a cursor cannot point between them. The page
    // therefore includes all of them, even if that exceeds its limits.
    const canStop = lastPosition !== undefined && position !== lastPosition;
    if (canStop && (keys.length >= maxKeys || bytes >= maxBytes)) return { cursor: position, keys };
    keys.push(key);
    bytes += key.length;
    lastPosition = position;
  }
  return { cursor: 0, keys };
}

/**
 * Yields the keys at or after a cursor, ordered by scan position. The subtree `map` covers the `width`
 * positions that begin at `start`.
 */
function* iterateKeysFrom(
  map: StringMap,
  cursor: number,
  start: number,
  width: number,
): Generator<{ readonly key: string; readonly position: number }> {
  if (map === null || start + width <= cursor) return;
  if (isLeaf(map)) {
    yield* map.entries
      .map(([key]) => ({ key, position: scanPosition(key) }))
      .filter(({ position }) => position >= cursor)
      .sort((a, b) => a.position - b.position);
    return;
  }
  const childWidth = width / map.children.length;
  for (const [digit, child] of map.children.entries())
    yield* iterateKeysFrom(child, cursor, start + digit * childWidth, childWidth);
}

/**
 * Yields each key whose value differs between two maps, with its new value, or with null if the key was
 * removed. Subtrees that the maps share are skipped, so the cost depends on the size of the change.
 */
export function* diffMaps(
  before: StringMap,
  after: StringMap,
  depth = 0,
): Generator<[string, string | null]> {
  if (before === after) return;
  if (before !== null && after !== null && !isLeaf(before) && !isLeaf(after)) {
    for (let digit = 0; digit < before.children.length; digit++) {
      const oldChild = before.children[digit] ?? null;
      const newChild = after.children[digit] ?? null;
      if (oldChild !== newChild) yield* diffMaps(oldChild, newChild, depth + 1);
    }
    return;
  }
  for (const [key, value] of entriesOf(after)) if (lookUp(before, key, depth) !== value) yield [key, value];
  for (const [key] of entriesOf(before)) if (lookUp(after, key, depth) === null) yield [key, null];
}
