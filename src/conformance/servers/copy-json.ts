import { inspect } from 'node:util';
import { hasOwnKey } from '../../../model-check/internal.ts';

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

/**
 * Returns what `JSON.parse(JSON.stringify(value))` would, several times as fast.
 *
 * @throws NotJsonError for a value that JSON would distort, such as a `Map` or `NaN`
 */
export function copyJson(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object') {
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return value;
    // An item of a list may be undefined.
    if (value === undefined) return null;
    throw refuse(value);
  }
  if (value === null) return null;
  if (depth >= MAX_NESTING_DEPTH) throw new NotJsonError(`nested more than ${MAX_NESTING_DEPTH} levels deep`);
  if (Array.isArray(value)) return copyItems(value, depth + 1);
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    const { toJSON } = value as { toJSON?: unknown };
    if (typeof toJSON === 'function') return copyJson(toJSON.call(value), depth + 1);
    if (Object.prototype.toString.call(value) !== '[object Object]') throw refuse(value);
  }
  return copyFields(value as Record<string, unknown>, depth + 1);
}

function copyItems(items: readonly unknown[], depth: number): unknown[] {
  const copy = new Array<unknown>(items.length);
  let index = 0;
  try {
    for (; index < items.length; index++) copy[index] = copyJson(items[index], depth);
  } catch (error) {
    if (error instanceof NotJsonError) error.path.unshift(String(index));
    throw error;
  }
  return copy;
}

function copyFields(fields: Readonly<Record<string, unknown>>, depth: number): object {
  let copy: Record<string, unknown> = {};
  let key = '';
  try {
    // V8 reads fields much faster in this kind of loop than in one over `Object.keys`.
    for (key in fields) {
      const field = fields[key];
      if (field === undefined || !hasOwnKey.call(fields, key)) continue;
      // An assignment to this key would set the prototype.
      if (key === '__proto__') copy = { ...copy, [key]: copyJson(field, depth) };
      else copy[key] = copyJson(field, depth);
    }
  } catch (error) {
    if (error instanceof NotJsonError) error.path.unshift(key);
    throw error;
  }
  return copy;
}
