/**
 * Represents the states of some actors as one *vector* of integers. The records and lists of each actor's first states
 * are split down to *slots*: scalars, and parts whose keys or length vary. Each slot numbers its values, and has one
 * *field* of the vector.
 */

import { addField, freezeWithFrozenParts, hasOwnKey, isPlainObject, sortedKeys } from '../json/canonical.ts';
import { createStateInterner } from '../tables/interner.ts';
import { SlotLists } from './slot-lists.ts';

type Fields = Record<string, unknown>;

export type Part = Slot | Branch;

export class Slot {
  readonly field: number;
  readonly values = createStateInterner<unknown>();
  readonly lists = new SlotLists(this.values);

  constructor(field: number) {
    this.field = field;
  }
}

/** Returns whether a value has a part in which a function could notice the order of keys. */
export function hasKeys(value: unknown): boolean {
  if (!Array.isArray(value)) return typeof value === 'object' && value !== null;
  for (let index = 0; index < value.length; index++) if (hasKeys(value[index])) return true;
  return false;
}

/** A record that has had the same keys, or a list that has had the same length, in all states so far. */
export class Branch {
  readonly isList: boolean;
  /** The indexes of a list, or the sorted keys of a record. */
  readonly keys: readonly string[];
  readonly children: Part[] = [];
  /** The list that holds this branch, which is `Slots.roots` or the `children` of another branch. */
  readonly siblings: Part[];

  constructor(sample: object, siblings: Part[]) {
    this.isList = Array.isArray(sample);
    this.keys = listKeys(sample);
    this.siblings = siblings;
  }

  fits(value: unknown): value is Fields {
    if (typeof value !== 'object' || value === null || Array.isArray(value) !== this.isList) return false;
    if (this.isList ? (value as unknown[]).length !== this.keys.length : !isPlainObject(value)) return false;
    const fields = value as Fields;
    let presentCount = 0;
    for (const key in fields) if (fields[key] !== undefined) presentCount += 1;
    for (const key of this.keys) if (fields[key] === undefined || !hasOwnKey.call(fields, key)) return false;
    return presentCount === this.keys.length;
  }

  /** Returns the frozen value whose children have these deeply frozen values. */
  build(values: unknown[]): object {
    if (this.isList) return freezeWithFrozenParts(values);
    const record: Fields = {};
    for (let index = 0; index < values.length; index++) addField(record, this.keys[index]!, values[index]);
    return freezeWithFrozenParts(record);
  }
}

function listKeys(value: object): string[] {
  const keys = Array.isArray(value) ? Object.keys(value) : sortedKeys(value);
  return keys.filter((key) => (value as Fields)[key] !== undefined);
}

/** Says that a value does not fit a branch. The branch must be merged, which makes all vectors so far invalid. */
export class ShapeChange extends Error {
  readonly branch: Branch;

  constructor(branch: Branch) {
    super('a part of a state has changed its shape');
    this.branch = branch;
  }
}

export class Slots {
  /** The part that stands for the whole state of each actor. */
  readonly roots: Part[] = [];
  /** The number of fields. A merge leaves some of them unused. */
  width = 0;
  /** The fields that are in use. */
  fields: readonly number[] = [];

  /** Adds an actor, and returns its index. */
  addActor(states: readonly unknown[]): number {
    this.roots.push(this.split(states, this.roots));
    this.fields = this.roots.flatMap(listFields);
    return this.roots.length - 1;
  }

  private split(samples: readonly unknown[], siblings: Part[]): Part {
    const [first] = samples;
    const branch = typeof first === 'object' && first !== null ? new Branch(first, siblings) : undefined;
    if (!branch?.keys.length || !samples.every((sample) => branch.fits(sample)))
      return new Slot(this.width++);
    for (const key of branch.keys) {
      const parts = samples.map((sample) => (sample as Fields)[key]);
      branch.children.push(this.split(parts, branch.children));
    }
    return branch;
  }

  /** Turns a branch into one slot. Its siblings with the same keys are probably rows of one table, and are merged too. */
  merge({ siblings, keys }: Branch): void {
    for (const [index, part] of siblings.entries())
      if (part instanceof Branch && part.keys.join() === keys.join())
        siblings[index] = new Slot(listFields(part)[0]!);
    this.fields = this.roots.flatMap(listFields);
  }

  /**
   * @param state a deeply frozen state
   * @param held the state that the vector holds, whose shared parts need no work
   * @throws ShapeChange
   */
  encode(actor: number, state: unknown, vector: Int32Array, held?: unknown): void {
    encodePart(this.roots[actor]!, state, vector, held);
  }

  /** Returns the deeply frozen state of an actor. */
  decode(actor: number, vector: ArrayLike<number>): unknown {
    return decodePart(this.roots[actor]!, vector);
  }
}

export const listFields = (part: Part): number[] =>
  part instanceof Slot ? [part.field] : part.children.flatMap(listFields);

function encodePart(part: Part, value: unknown, vector: Int32Array, held: unknown): void {
  if (value === held && held !== undefined) return;
  if (part instanceof Slot) {
    vector[part.field] = part.values.id(value, value);
    return;
  }
  if (!part.fits(value)) throw new ShapeChange(part);
  for (let index = 0; index < part.keys.length; index++) {
    const key = part.keys[index]!;
    encodePart(part.children[index]!, value[key], vector, (held as Fields | undefined)?.[key]);
  }
}

function decodePart(part: Part, vector: ArrayLike<number>): unknown {
  if (part instanceof Slot) return part.values.values[vector[part.field]!];
  return part.build(part.children.map((child) => decodePart(child, vector)));
}
