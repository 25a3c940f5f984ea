/** Reads and writes objects, arrays, maps and sets in one way. */
import { types } from 'node:util';

export type Entries = readonly (readonly [key: unknown, value: unknown])[];

const isCollection = (value: object) => types.isMap(value) || types.isSet(value);

export const read = (object: object): Entries =>
  isCollection(object) ? [...object.entries()] : Object.entries(object);

export const areSame = (first: Entries, second: Entries): boolean =>
  first.length === second.length &&
  first.every(([key, value], index) => key === second[index]![0] && Object.is(value, second[index]![1]));

export function write(object: object, entries: Entries): void {
  if (areSame(read(object), entries)) return;
  if (isCollection(object)) object.clear();
  else if (Array.isArray(object)) object.length = 0;
  for (const key of Object.keys(object)) Reflect.deleteProperty(object, key);
  for (const [key, value] of entries) {
    if (types.isMap(object)) object.set(key, value);
    else if (types.isSet(object)) object.add(value);
    else if (Object.hasOwn(object, key as string)) Reflect.set(object, key as string, value);
    else
      Object.defineProperty(object, key as string, {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      });
  }
}

export function createEmptyLike(object: object): object {
  if (types.isMap(object)) return new Map();
  if (types.isSet(object)) return new Set();
  return Array.isArray(object) ? [] : Object.create(Object.getPrototypeOf(object));
}
