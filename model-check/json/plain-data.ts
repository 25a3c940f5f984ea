/** Finds the parts of a value that look like JSON, but that a copy of the value would lose without an error. */

import { isCollection, isMap } from './collections.ts';

/** A value has a part that a copy would lose. */
class LostInCopy extends TypeError {
  override name = 'LostInCopy';
}

/**
 * Returns whether an error comes from `assertSurvivesCopy`. The test uses the name, because a user's module may load
 * another copy of the package than the command does.
 */
export const isLostInCopy = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'LostInCopy' || isLostInCopy(error.cause));

/** Ends the recursion in a value that contains itself. */
const MAX_DEPTH = 200;

/**
 * Refuses getters, subclasses of `Array` and named fields in lists. `assertValue` does not look for these parts,
 * because that would slow down every step of the general search.
 *
 * @throws TypeError with the path of the first such part
 */
export function assertSurvivesCopy(state: object, path: string[] = []): void {
  if (path.length > MAX_DEPTH)
    throw new LostInCopy(
      `the state has more than ${MAX_DEPTH} levels of nesting, or contains itself and so is not JSON`,
    );
  if (isListOfScalars(state)) return;
  const keys = Object.keys(state);
  if (Array.isArray(state)) {
    // `Array.prototype` is itself an array, in any realm. The prototype of a subclass is not.
    if (!Array.isArray(Object.getPrototypeOf(state)))
      refuse(
        path,
        `is an instance of ${state.constructor?.name}, whose methods would be lost; use a plain list`,
      );
    // Named fields come after the indexes.
    const lastKey = keys.at(-1);
    if (lastKey !== undefined && !/^\d+$/.test(lastKey))
      refuse(
        [...path, lastKey],
        'is a named field in a list, and would be lost; use an object, {}, for a map',
      );
  }
  if (isCollection(state)) {
    const [field] = keys;
    if (field !== undefined)
      refuse(
        [...path, field],
        `is a named field in a ${isMap(state) ? 'Map; use set()' : 'Set; use add()'}, or it would be lost`,
      );
    for (const [key, part] of state.entries())
      if (isMap(state) && typeof part === 'object' && part !== null)
        assertSurvivesCopy(part, [...path, String(key)]);
  }
  for (const key of keys) {
    const { get, value } = Object.getOwnPropertyDescriptor(state, key) as PropertyDescriptor;
    if (get)
      refuse(
        [...path, key],
        'is a getter, but a state must be plain data; use a function of the state instead',
      );
    if (typeof value !== 'object' || value === null) continue;
    path.push(key);
    assertSurvivesCopy(value, path);
    path.pop();
  }
}

/** Returns whether a value is a list without named fields. Listing its values is much faster than listing its keys. */
export const isPlainList = (value: unknown): value is unknown[] =>
  Array.isArray(value) &&
  Object.getPrototypeOf(value) === Array.prototype &&
  Object.values(value).length === value.length;

function isListOfScalars(value: object): boolean {
  if (!Array.isArray(value)) return false;
  for (let index = 0; index < value.length; index++) if (typeof value[index] === 'object') return false;
  return isPlainList(value);
}

function refuse(path: readonly string[], problem: string): never {
  throw new LostInCopy(`${path.length > 0 ? `"${path.join('.')}"` : 'the state'} ${problem}`);
}
