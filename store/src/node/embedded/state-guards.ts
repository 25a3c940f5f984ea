/** Finds the parts of a user's state that would not be the same after a conversion to JSON and back. */
import { types } from 'node:util';

/** A fixed limit finds cycles, and does not depend on the stack of one node. */
const MAX_DEPTH = 500;
const MAX_PATH_KEYS = 8;
/** A `Set` holds no more than 2^24 elements. */
const MAX_REMEMBERED_OBJECTS = 2 ** 23;

export interface JsonProblems {
  /** The first value that JSON cannot hold, such as a `Map`. */
  readonly notJson: string | undefined;
  /** The first value that JSON holds in a form that code can tell apart, such as an object in two places. */
  readonly changed: string | undefined;
}

/** @param name the start of the paths in the result */
export function findJsonProblems(state: unknown, name: string): JsonProblems {
  const path: (string | number)[] = [];
  const seen = new Set<object>();
  let changed: string | undefined;
  const describe = (problem: string) => `${[name, ...path.slice(0, MAX_PATH_KEYS)].join('.')}: ${problem}`;

  /** Returns the kind of the first value that is not JSON, and leaves its place in `path`. */
  function visit(value: unknown): string | undefined {
    if (typeof value !== 'object' || value === null) {
      if (Object.is(value, -0)) changed ??= describe('-0 becomes 0');
      if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
      return value === null || typeof value === 'string' || typeof value === 'boolean'
        ? undefined
        : typeof value;
    }
    if (path.length === MAX_DEPTH) return `a cycle, or more than ${MAX_DEPTH} levels`;
    if (!isPlain(value)) return `an instance of ${value.constructor?.name}`;
    const isList = Array.isArray(value);
    const keys = Object.keys(value);
    if (isList && keys.length > value.length) return 'an array with named fields';
    if (!changed) {
      const change = describeChange(value, keys, seen);
      changed = change && describe(change);
    }

    for (const key of isList ? value.keys() : keys) {
      const part: unknown = value[key as keyof typeof value];
      path.push(key);
      if (part === undefined && !isList) changed ??= describe('a field that is undefined is removed');
      else {
        const kind = visit(part);
        if (kind) return kind;
      }
      path.pop();
    }
    return undefined;
  }

  const kind = visit(state);
  return { notJson: kind && describe(`${kind}: expected a JSON value`), changed };
}

/** Says what JSON changes about an object itself, and adds the object to `seen`. */
function describeChange(value: object, keys: readonly string[], seen: Set<object>): string | undefined {
  // Nothing can change one copy of a frozen object. Its parts are visited again, and must be frozen too.
  if (seen.has(value) && !Object.isFrozen(value))
    return 'an object that is in two places becomes two objects';
  if (seen.size < MAX_REMEMBERED_OBJECTS) seen.add(value);
  if (types.isProxy(value)) return 'a proxy becomes a plain object';
  if (Object.getOwnPropertySymbols(value).length > 0) return 'a field whose key is a symbol is removed';
  if (Array.isArray(value))
    return Array.isArray(Object.getPrototypeOf(value)) ? undefined : 'a subclass of Array becomes an array';
  if (!Object.hasOwn(Object.getPrototypeOf(value) ?? {}, 'isPrototypeOf'))
    return 'an object without the usual prototype gets that prototype';
  if (Object.getOwnPropertyNames(value).length > keys.length)
    return 'a field that is not enumerable is removed';
  const accessor = keys.find((key) => !('value' in (Object.getOwnPropertyDescriptor(value, key) as object)));
  return accessor === undefined ? undefined : `the getter or setter ${accessor} becomes a plain field`;
}

export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
}
