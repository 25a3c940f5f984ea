import { canonical, isPlainObject, sortedKeys } from './canonical.ts';

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Compares two JSON values as their canonical texts compare, and returns -1, 0 or 1. It skips the parts that the values
 * share, and builds only the texts of the first parts that differ in shape.
 *
 * @param end the character that follows both values in the texts, which decides the order of 1 and 12
 */
export function compareCanonical(first: unknown, second: unknown, end = ''): number {
  if (first === second) return 0;
  if (Array.isArray(first) && Array.isArray(second) && first.length === second.length) {
    let order = 0;
    for (let index = 0; order === 0 && index < first.length; index++)
      order = compareCanonical(first[index], second[index], index === first.length - 1 ? ']' : ',');
    return order;
  }
  const keys = isObject(first) && isObject(second) && findCommonKeys(first, second);
  if (keys) {
    let order = 0;
    for (let index = 0; order === 0 && index < keys.length; index++) {
      const key = keys[index]!;
      order = compareCanonical(first[key], second[key], index === keys.length - 1 ? '}' : ',');
    }
    return order;
  }
  const firstText = canonical(first) + end;
  const secondText = canonical(second) + end;
  return firstText === secondText ? 0 : firstText < secondText ? -1 : 1;
}

const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && isPlainObject(value);

/** Returns the sorted keys of two objects, or undefined if the keys differ or a value is undefined. */
function findCommonKeys(first: JsonObject, second: JsonObject): string[] | undefined {
  const keys = sortedKeys(first);
  const isCommon = (key: string) =>
    first[key] !== undefined && second[key] !== undefined && Object.hasOwn(second, key);
  return keys.length === Object.keys(second).length && keys.every(isCommon) ? keys : undefined;
}
