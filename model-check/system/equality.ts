/** Equality of JSON values: that of their canonical texts, at a fraction of their cost. */
import { canonical, isOwn, isPlain } from './canonical.ts';

type Parts = Readonly<Record<string, unknown>>;

/** @throws TypeError if it is no JSON value */
export function hashOfJson(value: unknown): number {
  if (typeof value === 'string') return hashOfText(value);
  if (typeof value === 'number' && (value | 0) === value) return mixed(1, value);
  if (typeof value === 'boolean') return value ? 2 : 3;
  if (value === null) return 4;
  let hash = 5;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) hash = mixed(hash, hashOfJson(value[at]));
    return hash;
  }
  if (typeof value !== 'object' || !isPlain(value)) return hashOfText(canonical(value));
  for (const key in value) {
    const part = (value as Parts)[key];
    if (part === undefined || !isOwn.call(value, key)) continue;
    // A sum does not depend on the order of the keys.
    hash = (hash + mixed(hashOfText(key), hashOfJson(part))) | 0;
  }
  return mixed(6, hash);
}

function hashOfText(text: string): number {
  let hash = 7;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

function mixed(hash: number, part: number): number {
  const product = Math.imul(Math.imul(hash, 0x85ebca6b) ^ part, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Both must be JSON values. */
export function isSameJson(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || !one || !other) return false;
  if (!Array.isArray(one)) return !Array.isArray(other) && hasSameParts(one as Parts, other as Parts);
  if (!Array.isArray(other) || one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (!isSameJson(one[at], other[at])) return false;
  return true;
}

function hasSameParts(one: Parts, other: Parts): boolean {
  let unmatched = 0;
  for (const key in other) if (other[key] !== undefined && isOwn.call(other, key)) unmatched += 1;
  for (const key in one) {
    if (one[key] === undefined || !isOwn.call(one, key)) continue;
    if (!isOwn.call(other, key) || !isSameJson(one[key], other[key])) return false;
    unmatched -= 1;
  }
  return unmatched === 0;
}
