/** Converts between values and the JSON of reports, which writes bigints and collections as the format ITF does. */
import { copyCollection, isCollection, isMap } from './collections.ts';

/** Returns the value itself if it is JSON already. */
export function toTaggedJson(value: unknown): unknown {
  if (typeof value === 'bigint') return { '#bigint': `${value}` };
  if (!isCollection(value)) return mapParts(value, toTaggedJson);
  return { [isMap(value) ? '#map' : '#set']: toTaggedJson([...copyCollection(value, (part) => part)]) };
}

/** Returns the JSON itself if it has no tags. */
export function fromTaggedJson(json: unknown): unknown {
  const value = mapParts(json, fromTaggedJson);
  const [[tag, content] = [], ...others] = typeof value === 'object' ? Object.entries(value ?? {}) : [];
  if (others.length > 0) return value;
  if (tag === '#bigint' && /^-?\d+$/.test(content)) return BigInt(content);
  if (!Array.isArray(content)) return value;
  const isKey = (key: unknown) => typeof key !== 'object' || key === null;
  if (tag === '#set' && content.every(isKey)) return new Set(content);
  const isEntry = (entry: unknown) => Array.isArray(entry) && entry.length === 2 && isKey(entry[0]);
  return tag === '#map' && content.every(isEntry) ? new Map(content) : value;
}

function mapParts(value: unknown, convert: (part: unknown) => unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, part]) => [key, convert(part)] as const);
  if (entries.every(([key, part]) => part === Reflect.get(value, key))) return value;
  return Array.isArray(value) ? entries.map(([, part]) => part) : Object.fromEntries(entries);
}
