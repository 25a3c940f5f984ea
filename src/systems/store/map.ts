/**
 * An immutable map from strings to strings, which is a JSON value. A changed map shares all but a few nodes with the old one, so a replica's
 * state can be as large as memory, and each step remains cheap. It is a hash trie (Bagwell, "Ideal Hash Trees", 2001), whose
 * shape depends only on its entries.
 */
import { memoize } from '../../collections.ts';

/** Entries sorted by key; `null` is the empty map. */
export type StringMap = null | { readonly entries: readonly Entry[] } | Branch;
export type Entry = readonly [key: string, value: string];
interface Branch {
  readonly size: number;
  /** Children by the next digit of the hash. */
  readonly children: readonly StringMap[];
}

const DIGIT = 4;
const DIGITS = 8;
/** The most entries of a list; a larger map is a tree. */
const SHORT = 16;

/** FNV-1a of the code units of a string. */
export function hash(key: string): number {
  let sum = 0x811c9dc5;
  for (let at = 0; at < key.length; at++) sum = Math.imul(sum ^ key.charCodeAt(at), 0x01000193);
  // Spread the better lower bits over all.
  return (sum ^ (sum >>> 15)) >>> 0;
}

const digitOf = (code: number, depth: number) => (code >>> (DIGIT * depth)) & ((1 << DIGIT) - 1);
const isList = (map: StringMap): map is { readonly entries: readonly Entry[] } =>
  map !== null && 'entries' in map;
const listOf = (entries: readonly Entry[]): StringMap => (entries.length === 0 ? null : { entries });
const inOrder = ([a]: Entry, [b]: Entry) => (a < b ? -1 : 1);

/** The number of entries. */
export function sizeOf(map: StringMap): number {
  if (map === null) return 0;
  return isList(map) ? map.entries.length : map.size;
}

/** The approximate memory of an entry in bytes, beyond its key and its value: a million short ones take some 200 MB. */
const PER_ENTRY = 150;

/** The approximate memory of the entries in bytes, memoized by node. */
export function bytesOf(map: StringMap): number {
  return map === null ? 0 : bytesOfNode(map);
}

const bytesOfNode = memoize((map: NonNullable<StringMap>): number =>
  isList(map)
    ? map.entries.reduce((sum, [key, value]) => sum + key.length + value.length + PER_ENTRY, 0)
    : map.children.reduce((sum, child) => sum + bytesOf(child), 0),
);

/** The value of a key, or null. `from` is the depth of the map, if it is a subtree. */
export function lookUp(map: StringMap, key: string, from = 0): string | null {
  let at = map;
  if (at !== null && !isList(at)) {
    const code = hash(key);
    for (let depth = from; at !== null && !isList(at); depth++)
      at = at.children[digitOf(code, depth)] ?? null;
  }
  return at?.entries.find(([known]) => known === key)?.[1] ?? null;
}

/** A short list of entries that includes all whose keys have a given hash. */
export function entriesNear(map: StringMap, code: number): readonly Entry[] {
  let node = map;
  for (let depth = 0; node !== null && !isList(node); depth++)
    node = node.children[digitOf(code, depth)] ?? null;
  return node?.entries ?? [];
}

/** The map with a new value for a key; without the key, if the value is null. */
export function withValue(map: StringMap, key: string, value: string | null): StringMap {
  return changed(map, key, value, hash(key), 0);
}

function changed(map: StringMap, key: string, value: string | null, code: number, depth: number): StringMap {
  if (map === null || isList(map)) {
    const entries = map?.entries ?? [];
    const at = entries.findLastIndex(([known]) => known < key) + 1;
    const isKnown = entries[at]?.[0] === key;
    if (value === null) return isKnown ? listOf(entries.toSpliced(at, 1)) : map;
    return treeOf(entries.toSpliced(at, isKnown ? 1 : 0, [key, value]), depth);
  }
  const digit = digitOf(code, depth);
  const child = map.children[digit] ?? null;
  const after = changed(child, key, value, code, depth + 1);
  if (after === child) return map;
  const children = map.children.with(digit, after);
  const size = map.size + sizeOf(after) - sizeOf(child);
  return size > SHORT
    ? { size, children }
    : listOf(children.flatMap((each) => [...entriesOf(each)]).sort(inOrder));
}

/** The subtree of sorted entries at some depth. */
function treeOf(entries: readonly Entry[], depth: number): StringMap {
  if (entries.length <= SHORT || depth === DIGITS) return listOf(entries);
  const parts: Entry[][] = Array.from({ length: 1 << DIGIT }, () => []);
  for (const entry of entries) parts[digitOf(hash(entry[0]), depth)]?.push(entry);
  return { size: entries.length, children: parts.map((part) => treeOf(part, depth + 1)) };
}

/** All entries, in no particular order. */
export function entriesOf(map: StringMap): Iterable<Entry> {
  if (map === null) return [];
  return isList(map) ? map.entries : entriesBelow(map);
}

function* entriesBelow({ children }: Branch): Generator<Entry> {
  for (const child of children) yield* entriesOf(child);
}

/** Every cursor of `scanKeys` is below this number. */
export const CURSOR_END = 2 ** (DIGIT * DIGITS);

/** The place of a key in a depth-first walk of the trie: the digits of its hash, with the root's digit first. */
function positionOf(key: string): number {
  const code = hash(key);
  let position = 0;
  for (let depth = 0; depth < DIGITS; depth++) position = position * 2 ** DIGIT + digitOf(code, depth);
  return position;
}

/**
 * Returns the keys from a cursor on, until there are `maxKeys` of them or they have `maxBytes`, and the cursor
 * of the next key, or 0 if there is none.
 *
 * A cursor is a position, and a key's position depends on nothing but the key. So an iteration returns each key
 * that exists throughout exactly once, however the map changes and whichever replica answers each call.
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
  for (const { key, position } of keysFrom(map, cursor, 0, CURSOR_END)) {
    // A cursor cannot point between two keys with the same hash.
    const canStop = lastPosition !== undefined && position !== lastPosition;
    if (canStop && (keys.length >= maxKeys || bytes >= maxBytes)) return { cursor: position, keys };
    keys.push(key);
    bytes += key.length;
    lastPosition = position;
  }
  return { cursor: 0, keys };
}

/** The keys at or after a cursor, by position, in a subtree that covers `width` positions from `start` on. */
function* keysFrom(
  map: StringMap,
  cursor: number,
  start: number,
  width: number,
): Generator<{ readonly key: string; readonly position: number }> {
  if (map === null || start + width <= cursor) return;
  if (isList(map)) {
    yield* map.entries
      .map(([key]) => ({ key, position: positionOf(key) }))
      .filter(({ position }) => position >= cursor)
      .sort((a, b) => a.position - b.position);
    return;
  }
  const childWidth = width / map.children.length;
  for (const [digit, child] of map.children.entries())
    yield* keysFrom(child, cursor, start + digit * childWidth, childWidth);
}

/** The keys with different values, each with the new one; null if it is removed. Shared nodes are skipped. */
export function* differences(
  before: StringMap,
  after: StringMap,
  depth = 0,
): Generator<[string, string | null]> {
  if (before === after) return;
  if (before !== null && after !== null && !isList(before) && !isList(after)) {
    for (let digit = 0; digit < before.children.length; digit++) {
      const [old, child] = [before.children[digit] ?? null, after.children[digit] ?? null];
      if (old !== child) yield* differences(old, child, depth + 1);
    }
    return;
  }
  for (const [key, value] of entriesOf(after)) if (lookUp(before, key, depth) !== value) yield [key, value];
  for (const [key] of entriesOf(before)) if (lookUp(after, key, depth) === null) yield [key, null];
}

/** Whether a value from outside is a valid map, in the shape that its entries determine. */
export function isMap(value: unknown): value is StringMap {
  return !Number.isNaN(countIn(value, 0, 0));
}

/** The number of entries in a subtree at some depth, whose hashes have these lower digits; NaN if it is invalid. */
function countIn(value: unknown, depth: number, digits: number): number {
  if (value === null) return 0;
  if (typeof value !== 'object') return Number.NaN;
  const fields = Object.keys(value).length;
  const { entries, size, children } = value as Record<string, unknown>;
  const own = 2 ** (DIGIT * depth);
  if (Array.isArray(entries)) {
    const isShort = entries.length > 0 && (entries.length <= SHORT || depth === DIGITS);
    const isHere = (entry: unknown, at: number) =>
      isEntry(entry) && hash(entry[0]) % own === digits && (at === 0 || entries[at - 1][0] < entry[0]);
    return fields === 1 && isShort && entries.every(isHere) ? entries.length : Number.NaN;
  }
  if (fields !== 2 || !Array.isArray(children) || children.length !== 1 << DIGIT || depth === DIGITS)
    return Number.NaN;
  const counts = children.map((child, digit) => countIn(child, depth + 1, digits + digit * own));
  const count = counts.reduce((sum, each) => sum + each);
  return size === count && count > SHORT ? count : Number.NaN;
}

function isEntry(value: unknown): value is Entry {
  return Array.isArray(value) && value.length === 2 && value.every((part) => typeof part === 'string');
}
