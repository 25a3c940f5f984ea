import { inspect } from 'node:util';
import { hasOwnKey } from '../../../model-check/internal.ts';
import { fieldOf } from '../programs/field-of.ts';

/** The limit of a response in a pipe. It also ends the copy of a value that contains itself. */
const MAX_NESTING_DEPTH = 100;
const MAX_SHOWN_KEYS = 6;

export class NotJsonError extends Error {
  /** The keys that lead to the value. */
  readonly path: string[] = [];

  describe(): string {
    return `${this.path.slice(0, MAX_SHOWN_KEYS).join('.') || 'the response'}: ${this.message}`;
  }
}

const refuse = (value: unknown): NotJsonError =>
  new NotJsonError(`${inspect(value, { depth: 0 })}: expected a JSON value`);

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns what `JSON.parse(JSON.stringify(value))` would, several times as fast.
 *
 * @param previous an earlier copy, whose parts are reused where they are equal. A server reports its whole log in every
 *   response, so this saves most of the copying, and lets the caller tell by identity what has changed.
 * @throws NotJsonError for a value that JSON would distort, such as a `Map` or `NaN`
 */
export function copyJson(value: unknown, previous?: unknown, depth = 0): unknown {
  if (typeof value !== 'object') {
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return value;
    // An item of a list may be undefined.
    if (value === undefined) return null;
    throw refuse(value);
  }
  if (value === null || value === previous) return value;
  if (depth >= MAX_NESTING_DEPTH) throw new NotJsonError(`nested more than ${MAX_NESTING_DEPTH} levels deep`);
  if (Array.isArray(value))
    return copyItems(value, Array.isArray(previous) ? previous : undefined, depth + 1);
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    const { toJSON } = value as { toJSON?: unknown };
    if (typeof toJSON === 'function') return copyJson(toJSON.call(value), previous, depth + 1);
    if (Object.prototype.toString.call(value) !== '[object Object]') throw refuse(value);
  }
  const hasFields = typeof previous === 'object' && previous !== null && !Array.isArray(previous);
  return copyFields(value as Fields, hasFields ? (previous as Fields) : undefined, depth + 1);
}

function copyItems(
  items: readonly unknown[],
  previous: readonly unknown[] | undefined,
  depth: number,
): readonly unknown[] {
  // The copy begins at the first item that differs.
  let copy = previous?.length === items.length ? undefined : new Array<unknown>(items.length);
  let index = 0;
  try {
    for (; index < items.length; index++) {
      const old = previous !== undefined && index < previous.length ? previous[index] : undefined;
      const item = copyJson(items[index], old, depth);
      if (item !== old) copy ??= previous!.slice();
      if (copy) copy[index] = item;
    }
  } catch (error) {
    if (error instanceof NotJsonError) error.path.unshift(String(index));
    throw error;
  }
  return copy ?? previous!;
}

function copyFields(fields: Fields, previous: Fields | undefined, depth: number): Fields {
  if (previous && isShallowlyEqual(fields, previous)) return previous;
  let copy: Record<string, unknown> = {};
  let key = '';
  try {
    // V8 reads fields much faster in this kind of loop than in one over `Object.keys`.
    for (key in fields) {
      const field = fields[key];
      if (field === undefined || !hasOwnKey.call(fields, key)) continue;
      const hasOld = typeof field === 'object' && previous !== undefined && hasOwnKey.call(previous, key);
      const item = copyJson(field, hasOld ? fieldOf(previous, key) : undefined, depth);
      // An assignment to this key would set the prototype.
      if (key === '__proto__') copy = { ...copy, [key]: item };
      else copy[key] = item;
    }
  } catch (error) {
    if (error instanceof NotJsonError) error.path.unshift(key);
    throw error;
  }
  return previous && isShallowlyEqual(copy, previous) ? previous : copy;
}

/** Returns whether two objects have the same keys, with identical values. */
function isShallowlyEqual(fields: Fields, previous: Fields): boolean {
  let unmatched = 0;
  for (const key in fields) {
    const field = fields[key];
    if (field === undefined || field !== fieldOf(previous, key) || typeof field === 'function') return false;
    unmatched += 1;
  }
  for (const _ in previous) unmatched -= 1;
  return unmatched === 0;
}
