/**
 * Tells Synod's own functions from the user's. The search for hidden state (hidden-state.ts) must not look into the
 * former, which have caches and counters, but it must find the user's functions behind them.
 */
import { isPlainObject } from '../json/canonical.ts';

/** `Symbol.for` gives the same mark to all copies of this package, and to the caches of `spec/`. */
const STANDS_FOR = Symbol.for('synod.standsFor');

/** Returns the user's values that a function or a cache of Synod stands for, or undefined for any other value. */
export const findValuesBehind = (value: object): readonly unknown[] | undefined =>
  Object.getOwnPropertyDescriptor(value, STANDS_FOR)?.value;

/** If a user's bundler has put Synod into one file with a design, no scope is only Synod's. */
const IS_IN_OWN_FILE = /\/(dist\/cli\/checker-[^/]+\.js|purity\/own-code\.ts)$/.test(import.meta.url);

/**
 * Returns whether a scope is the top level of one of Synod's own files, which holds nothing of the user's. Only those
 * files have the functions that make marks.
 */
export const isOwnScope = (scope: object): boolean =>
  IS_IN_OWN_FILE && ('markAsOwn' in scope || 'asCache' in scope);

export function markAsOwn<T extends object>(own: T, userValues: readonly unknown[] = []): T {
  Reflect.defineProperty(own, STANDS_FOR, { value: userValues });
  return own;
}

/**
 * Marks a function of the API, and all functions that it creates, into which the user's code gets only as an argument. A
 * function that the results of several calls share must be marked beforehand, or it would stand for the first arguments.
 */
export function asOwnFactory<Args extends unknown[], Result>(create: (...args: Args) => Result) {
  return markAsOwn((...args: Args): Result => {
    const result = create(...args);
    const given = collectObjects(args, new Set());
    for (const value of collectObjects(result, new Set(), given))
      if (typeof value === 'function' && !findValuesBehind(value)) markAsOwn(value, args);
    return result;
  });
}

function collectObjects(value: unknown, found: Set<object>, skipped?: ReadonlySet<object>): Set<object> {
  if (Object(value) !== value) return found;
  const object = value as object;
  if (found.has(object) || skipped?.has(object)) return found;
  found.add(object);
  if (typeof object === 'function' || !(Array.isArray(object) || isPlainObject(object))) return found;
  for (const key of Reflect.ownKeys(object)) {
    const { value: field, get } = Object.getOwnPropertyDescriptor(object, key)!;
    collectObjects(field ?? get, found, skipped);
  }
  return found;
}
