/**
 * Hashing and equality of JSON values. Two values are equal if their canonical texts are equal, but these
 * functions are much faster than building the texts.
 */
import { cachedHashOf, canonical, hasOwnKey, isPlainObject } from './canonical.ts';
import { areSameCollections, isCollection, isMap, isUnordered } from './collections.ts';

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Returns a 32-bit hash that is the same for equal values. The small constants 1 to 10 are arbitrary seeds
 * that tell the types of values apart.
 *
 * @throws TypeError if the value is not JSON
 */
export function hashOfJson(value: unknown): number {
  if (typeof value === 'string') return hashOfText(value);
  if (typeof value === 'number' && (value | 0) === value) return mixHash(1, value);
  if (typeof value === 'boolean') return value ? 2 : 3;
  if (value === null) return 4;
  if (typeof value === 'object') return cachedHashOf(value, hashOfObject);
  // Other numbers are hashed by their text. `canonical` throws for anything that is not JSON.
  return mixHash(8, hashOfText(canonical(value)));
}

function hashOfObject(value: object): number {
  let hash = 5;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) hash = mixHash(hash, hashOfJson(value[index]));
    return hash;
  }
  if (!isPlainObject(value)) {
    if (!isUnordered(value)) return hashOfText(canonical(value));
    for (const [key, part] of value.entries())
      hash = (hash + mixHash(hashOfJson(key), isMap(value) ? hashOfJson(part) : 0)) | 0;
    return mixHash(isMap(value) ? 9 : 10, hash);
  }
  for (const key in value) {
    const part = (value as JsonObject)[key];
    if (part === undefined || !hasOwnKey.call(value, key)) continue;
    // A sum does not depend on the order of the keys.
    hash = (hash + mixHash(hashOfText(key), hashOfJson(part))) | 0;
  }
  return mixHash(6, hash);
}

/** Hashes a string in the manner of FNV-1a. */
function hashOfText(text: string): number {
  let hash = 7;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash;
}

function mixHash(hash: number, part: number): number {
  const product = Math.imul(Math.imul(hash, 0x85ebca6b) ^ part, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Returns whether two values are equal. Both must be JSON values. */
export function isSameJson(first: unknown, second: unknown): boolean {
  if (first === second) return true;
  if (typeof first !== 'object' || typeof second !== 'object' || !first || !second) return false;
  if (!Array.isArray(first)) {
    if (!isPlainObject(first)) return isCollection(first) && areSameCollections(first, second, isSameJson);
    return isPlainObject(second) && haveSameFields(first as JsonObject, second as JsonObject);
  }
  if (!Array.isArray(second) || first.length !== second.length) return false;
  for (let index = 0; index < first.length; index++)
    if (!isSameJson(first[index], second[index])) return false;
  return true;
}

/** Compares two objects. A field that is undefined counts as absent. */
function haveSameFields(first: JsonObject, second: JsonObject): boolean {
  let unmatched = 0;
  for (const key in second) if (second[key] !== undefined && hasOwnKey.call(second, key)) unmatched += 1;
  for (const key in first) {
    if (first[key] === undefined || !hasOwnKey.call(first, key)) continue;
    if (!hasOwnKey.call(second, key) || !isSameJson(first[key], second[key])) return false;
    unmatched -= 1;
  }
  return unmatched === 0;
}
