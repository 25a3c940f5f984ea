/**
 * A handler gets copies with sorted keys, whereas a literal is stored as it was written, so equal records in a state can
 * differ in the order of their keys. That may matter in one rare state, such as the first with a duplicate, which a
 * sample would miss. A function that gets an unsorted record is therefore called with sorted keys too.
 */
import {
  addField,
  canonical,
  freezeCollection,
  freezeWithFrozenParts,
  isDeepFrozen,
  isPlainObject,
  sortedKeys,
} from '../../json/canonical.ts';
import { copyCollection, isUnordered } from '../../json/collections.ts';
import { OrderDependence } from '../../system/system-error.ts';

/** A random function or a counter may disagree with itself by chance, and the tests of purity name that cause. */
const TRIES = Array.from({ length: 16 });

/**
 * Returns the result of a call.
 *
 * @param place names the function in an error
 * @throws OrderDependence if the result with sorted keys is not the same
 */
export function callInBothOrders<Result>(
  place: string,
  call: (values: readonly unknown[]) => Result,
  values: readonly unknown[],
  isSame: (first: Result, second: Result) => boolean,
): Result {
  const result = call(values);
  let sorted: unknown[] | undefined;
  for (let index = 0; index < values.length; index++) {
    const value = values[index];
    // The proxies of the slots and the copies of repeated calls are not frozen, and have tests of their own.
    const form = isDeepFrozen(value) ? sortedForms.getOrInsertComputed(value, sortDeeply) : value;
    if (form === value) continue;
    sorted ??= [...values];
    sorted[index] = form;
  }
  if (!sorted) return result;
  const agrees = (passed: readonly unknown[]) => {
    let other: Result;
    try {
      other = call(passed);
    } catch {
      return false;
    }
    return isSame(result, other);
  };
  if (agrees(sorted) || !TRIES.every(() => agrees(values)) || TRIES.some(() => agrees(sorted))) return result;
  throw new OrderDependence(`${place} with ${values.map((value) => canonical(value ?? null)).join(', ')}`);
}

/** The sorted form of each argument, and of each part that is not sorted, since states share most of their parts. */
const sortedForms = new WeakMap<object, object>();

function findSorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = sortedForms.get(value);
  if (known) return known;
  const form = sortDeeply(value);
  if (form !== value) sortedForms.set(value, form);
  return form;
}

/** Returns the value itself if all its records are sorted. */
function sortDeeply(value: object): object {
  let isSorted = true;
  const sortPart = (part: unknown) => {
    const form = findSorted(part);
    isSorted &&= form === part;
    return form;
  };
  if (Array.isArray(value)) {
    const list = [...value].map(sortPart);
    return isSorted ? value : freezeWithFrozenParts(list);
  }
  if (isUnordered(value)) {
    const collection = copyCollection(value, sortPart);
    return isSorted ? value : freezeCollection(collection);
  }
  if (!isPlainObject(value)) return value;
  const record = {};
  for (const key of sortedKeys(value)) addField(record, key, sortPart(value[key as keyof object]));
  const keys = Object.keys(value);
  return isSorted && Object.keys(record).every((key, index) => key === keys[index])
    ? value
    : freezeWithFrozenParts(record);
}
