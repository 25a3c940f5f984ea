/**
 * A real disk shares no object with the memory. If a step changes an object that a state has in two places, one of the
 * places may be a fake disk, which then gets the change without a write.
 */
import { types } from 'node:util';
import { listObjects } from './constants.ts';
import { isData } from './describe.ts';
import { areSame, createEmptyLike, read, write } from './entries.ts';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** A fake disk that holds only text may be known to both the role and its wrapper. An unwritten entry may be null. */
const holdsOnlyText = (object: object) =>
  read(object).every(([, value]) => typeof (value ?? '') === 'string');

/** Lists an object and the plain objects inside it. */
const listOwnData = (root: object): object[] => [
  ...listObjects(root, (each) => each !== root && !isData(each)),
];

/** An instance with a number, such as a ballot's round, may be a record. A logger or a disk of text is none. */
const isRecord = (object: object): boolean =>
  !ArrayBuffer.isView(object) &&
  listOwnData(object).some((part) =>
    read(part).some(([, value]) => typeof value === 'number' || typeof value === 'bigint'),
  );

interface Place {
  readonly owner: object;
  readonly key: unknown;
  readonly shared: object;
}

/** Lists the plain objects that an instance shows only through `toJSON`, such as the values of its private fields. */
function listPrivateData(state: unknown): Set<object> {
  const hidden = [...listObjects(state)].flatMap((instance) => {
    const { toJSON } = instance as { toJSON?: unknown };
    if (typeof toJSON !== 'function') return [];
    const shown = listObjects(toJSON.call(instance), (each) => !isData(each));
    return [...shown.difference(listObjects(instance))];
  });
  return new Set(hidden);
}

/** Lists each place of a plain object or a record but the first, unless that place is inside the object itself. */
function listFurtherPlaces(state: unknown): Place[] {
  const places: Place[] = [];
  // A private field cannot be replaced, so it counts as the first place.
  const seen = listPrivateData(state);
  const ancestors = new Set<object>();
  function visit(owner: object): void {
    seen.add(owner);
    ancestors.add(owner);
    for (const [key, value] of read(owner)) {
      if (!isObject(value) || ancestors.has(value)) continue;
      if (!seen.has(value)) visit(value);
      else if (isData(value) || isRecord(value)) places.push({ owner, key, shared: value });
    }
    ancestors.delete(owner);
  }
  if (isObject(state)) visit(state);
  return places;
}

/** Returns a function that tells whether a shared object of the state has changed since. */
export function watchSharedObjects(state: unknown): () => boolean {
  const watched = listFurtherPlaces(state)
    .flatMap(({ shared }) => listOwnData(shared))
    .map((object) => ({ object, before: read(object) }));
  return () => watched.some(({ object, before }) => !areSame(read(object), before) && !holdsOnlyText(object));
}

/** Gives each place of a shared object a copy of its own. */
export function separateSharedObjects(state: unknown): void {
  for (const { owner, key, shared } of listFurtherPlaces(state)) {
    if (holdsOnlyText(shared) || types.isSet(owner)) continue;
    const entries = read(owner).map((entry) =>
      entry[0] === key ? ([key, copyData(shared)] as const) : entry,
    );
    if (!Object.isFrozen(owner)) write(owner, entries);
  }
}

/** Copies an object deeply, but keeps the instances and functions in it, which `structuredClone` would not. */
function copyData(root: object): object {
  const originals = listOwnData(root);
  const copies = new Map<unknown, object>(originals.map((each) => [each, createEmptyLike(each)]));
  const replace = (value: unknown) => copies.get(value) ?? value;
  for (const original of originals)
    write(
      copies.get(original)!,
      read(original).map(([key, value]) => [types.isSet(original) ? replace(key) : key, replace(value)]),
    );
  return copies.get(root)!;
}
