/** Finds the fields that make a program's states differ, because a report shows only the start of a state. */
import { showWhereDifferent } from './show.ts';

const MAX_NAMED_FIELDS = 3;

interface Field {
  /** The values of the field that are neither objects nor arrays. */
  readonly values: Set<unknown>;
  /** The distinct lists of keys that the field has had as an object or array. */
  readonly keyLists: Set<string>;
  maxEntries: number;
}

const countVersions = ({ values, keyLists }: Field): number => values.size + keyLists.size;

/** Names the fields with the most versions. The first field that differs could be one that only alternates. */
export function describeGrowingFields(states: readonly object[]): string {
  const fields = new Map<string, Field>();
  for (const state of states) collectFields(state, '', fields);
  const ranked = [...fields].sort(([, a], [, b]) => countVersions(b) - countVersions(a));
  return ranked
    .slice(0, MAX_NAMED_FIELDS)
    .filter(([, field]) => countVersions(field) === countVersions(ranked[0]![1]))
    .map(([path, field]) => describeField(path, field))
    .join('; ');
}

function collectFields(parent: object, prefix: string, fields: Map<string, Field>): void {
  for (const [key, value] of Object.entries(parent)) {
    const path = prefix + key;
    const field = fields.getOrInsertComputed(
      path,
      (): Field => ({ values: new Set(), keyLists: new Set(), maxEntries: 0 }),
    );
    if (typeof value !== 'object' || value === null) {
      field.values.add(value);
      continue;
    }
    const keys = Object.keys(value);
    field.keyLists.add(keys.join());
    field.maxEntries = Math.max(field.maxEntries, keys.length);
    collectFields(value, `${path}.`, fields);
  }
}

function describeField(path: string, { values, keyLists, maxEntries }: Field): string {
  if (keyLists.size >= values.size) return `${path} gets new entries, and has up to ${maxEntries}`;
  const [earlier, later] = [...values].slice(-2);
  return `${path} has ${values.size} values, such as ${showWhereDifferent(earlier, later).join(' and ')}`;
}
