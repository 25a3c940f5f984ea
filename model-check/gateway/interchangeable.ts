import { addField } from '../json/canonical.ts';
import { isCollection, isMap } from '../json/collections.ts';
import { getOwn } from '../json/get-own.ts';
import type { Permutation, Symmetries } from '../system/system.ts';

/**
 * Returns the symmetries that permute the given names in every way. A name is replaced wherever it occurs as
 * a whole string or as a key. A list of strings that contains one of the names counts as a set, and is sorted
 * again after the renaming.
 */
export function createSymmetries(names: readonly string[]): Symmetries {
  const rotation = (cycle: readonly string[]): Permutation =>
    Object.fromEntries(cycle.map((name, index) => [name, cycle[(index + 1) % cycle.length]!]));

  function rename(value: unknown, permutation: Permutation): unknown {
    if (typeof value === 'string') return getOwn(permutation, value) ?? value;
    if (value === null || typeof value !== 'object') return value;
    if (isCollection(value)) {
      if (!isMap(value)) return new Set([...value].map((member) => rename(member, permutation)));
      return new Map([...value].map(([key, part]) => [rename(key, permutation), rename(part, permutation)]));
    }
    if (!Array.isArray(value)) {
      const keys = Object.keys(value);
      const entries = keys.map(
        (key) => [getOwn(permutation, key) ?? key, value[key as keyof object]] as const,
      );
      // A handler would leave these keys sorted, and equal records must not differ in their texts.
      if (keys.some((key) => names.includes(key)))
        entries.sort(([first], [second]) => (first < second ? -1 : 1));
      const fields: Record<string, unknown> = {};
      for (const [key, part] of entries) addField(fields, key, rename(part, permutation));
      return fields;
    }
    const renamed = value.map((part) => rename(part, permutation));
    const isSet =
      value.every((part) => typeof part === 'string') && value.some((part) => names.includes(part));
    if (!isSet) return renamed;
    // The renamed list is sorted below. If the original could be unsorted, two different lists would be
    // renamed to the same list, and the checker would confuse different states.
    if (value.some((part, index) => index > 0 && part < value[index - 1]!))
      throw new TypeError(
        `${JSON.stringify(value)}: expected a sorted list, since a list of interchangeable names is a set (for a queue, put each name into an object)`,
      );
    return renamed.sort();
  }

  // A swap of the first two names and a rotation of all names suffice, because every permutation is a
  // composition of these two.
  return { permutations: [rotation(names.slice(0, 2)), rotation(names)], rename };
}
