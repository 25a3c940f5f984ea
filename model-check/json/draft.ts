/**
 * Makes the writable copies of states on which handlers work.
 *
 * Equal states may differ in the order of their keys, so no result may depend on that order. A copy has sorted
 * keys in the search. The tests for purity repeat the calls on copies whose keys are in reverse order, and so expose a
 * handler that depends on the order.
 */
import { addField, hasOwnKey, sortedKeys } from './canonical.ts';
import { type Collection, copyCollection, isCollection, isMap } from './collections.ts';
import { assertSurvivesCopy } from './plain-data.ts';

type Fields = Record<string, unknown>;

/**
 * Returns a writable deep copy of a JSON value in which no part is shared, even if the original shares parts.
 *
 * @param snapshot receives a shallow snapshot of each object and array in the copy
 */
export function copyJson<T>(value: T, isReversed = false, snapshot?: Snapshot): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const copy = [...value];
    for (let index = 0; index < copy.length; index++) {
      // With a second read of the element, V8 may deoptimize this function again and again.
      const element = copy[index];
      if (typeof element === 'object') copy[index] = copyJson(element, isReversed, snapshot);
    }
    snapshot?.addList(copy);
    return copy as T;
  }

  if (isCollection(value)) {
    const collection = copyCollection(value, (part) => copyJson(part, isReversed, snapshot), isReversed);
    snapshot?.addList(listContents(collection), collection);
    return collection as T;
  }
  const copy: Fields = {};
  // The states of a search come from drafts, so their keys are mostly sorted already.
  if (!isReversed && hasSortedKeys(value)) {
    for (const key in value) copyField(value[key], key, copy, isReversed, snapshot);
  } else {
    const keys = sortedKeys(value);
    for (const key of isReversed ? keys.reverse() : keys)
      copyField((value as Fields)[key], key, copy, isReversed, snapshot);
  }
  snapshot?.addObject(copy);
  return copy as T;
}

function copyField(part: unknown, key: string, copy: Fields, isReversed: boolean, snapshot?: Snapshot): void {
  if (part !== undefined)
    addField(copy, key, typeof part === 'object' ? copyJson(part, isReversed, snapshot) : part);
}

const listContents = (collection: Collection): unknown[] =>
  isMap(collection) ? [...collection.keys(), ...collection.values()] : [...collection];

function hasSortedKeys(value: object): boolean {
  let previous = '';
  for (const key in value) {
    if (key < previous || !hasOwnKey.call(value, key)) return false;
    previous = key;
  }
  return true;
}

/** Shallow snapshots of objects and arrays, which show whether any of them has been written to. */
class Snapshot {
  /** The length of the previous snapshot, which saves the next one from growing step by step. */
  private static expectedLength = 0;

  /** For each object: the object, the number of words that follow, and its elements, or its keys and values in turn. */
  private readonly words = new Array<unknown>(Snapshot.expectedLength);
  private length = 0;

  addList(list: readonly unknown[], owner: object = list): void {
    const { words } = this;
    let { length } = this;
    words[length++] = owner;
    words[length++] = list.length;
    for (let index = 0; index < list.length; index++) words[length++] = list[index];
    this.setLength(length);
  }

  addObject(object: Fields): void {
    const { words, length: start } = this;
    words[start] = object;
    words[start + 1] = 0;
    let length = start + 2;
    for (const key in object) {
      words[length++] = key;
      words[length++] = object[key];
    }
    words[start + 1] = length - start - 2;
    this.setLength(length);
  }

  /** Returns whether every object still has the very same keys and values, in the same order. */
  isCurrent(): boolean {
    for (let start = 0; start < this.length; start = this.endOf(start))
      if (!this.isCurrentAt(start)) return false;
    return true;
  }

  /** Returns the objects that have been written to, including those that have only got a named field or been frozen. */
  listWritten(): object[] {
    const written: object[] = [];
    for (let start = 0; start < this.length; start = this.endOf(start)) {
      const part = this.words[start] as object;
      const fieldCount = Array.isArray(part) ? part.length : isCollection(part) ? 0 : undefined;
      const hasNamedField = fieldCount !== undefined && Object.values(part).length !== fieldCount;
      if (hasNamedField || !Object.isExtensible(part) || !this.isCurrentAt(start)) written.push(part);
    }
    return written;
  }

  private endOf(start: number): number {
    return start + 2 + (this.words[start + 1] as number);
  }

  private isCurrentAt(start: number): boolean {
    const { words } = this;
    const object = words[start] as Fields | unknown[];
    const part = isCollection(object) ? listContents(object) : object;
    const end = this.endOf(start);
    let index = start + 2;
    if (Array.isArray(part)) {
      if (part.length !== end - index) return false;
      for (let element = 0; index < end;) if (part[element++] !== words[index++]) return false;
      return true;
    }
    for (const key in part)
      if (index === end || key !== words[index++] || part[key] !== words[index++]) return false;
    return index === end;
  }

  includes(object: object): boolean {
    return this.words.includes(object);
  }

  private setLength(length: number): void {
    this.length = length;
    Snapshot.expectedLength = length;
  }
}

/** A writable copy of a state, which can tell quickly whether a handler has written to it. */
export class Draft<S> {
  readonly original: S;
  readonly value: S;
  readonly isReversed: boolean;
  private readonly snapshot = new Snapshot();

  constructor(original: S, isReversed: boolean) {
    this.original = original;
    this.isReversed = isReversed;
    this.value = copyJson(original, isReversed, this.snapshot);
  }

  isUntouched(): boolean {
    return this.snapshot.isCurrent();
  }

  /**
   * Returns whether the handler has written to the draft, and refuses a value that a copy would lose. Only the objects
   * that the handler has written to can have one.
   *
   * @throws TypeError with the path of that value
   */
  validateWrites(): boolean {
    const written = this.snapshot.listWritten();
    try {
      for (const object of written) assertSurvivesCopy(object);
    } catch {
      // The object may no longer be in the state, and only the whole state knows its path.
      assertSurvivesCopy(this.value as object);
    }
    return written.length > 0;
  }

  /** Returns whether an object was part of the copy when the copy was made. */
  hadPart(object: object): boolean {
    return this.snapshot.includes(object);
  }
}
