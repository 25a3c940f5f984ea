/**
 * Warns of functions that compare objects by identity, although the checker keeps only their values. The sampled calls
 * are repeated with arguments in which equal objects are identical, and a different result shows such a comparison.
 */
import { addField, deepFreeze, isObject } from '../../json/canonical.ts';
import { isCollection } from '../../json/collections.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import { Interner } from '../../tables/interner.ts';
import type { Any } from '../parts/types.ts';
import { type Call, hashOutcomes, prepareCall, type Sample, type Trial } from './calls.ts';
import type { Subject } from './samples.ts';

export function findUsesOfIdentity({ actors, handlerTrials, claimTrials }: Subject): Warning[] {
  const constants = new Map(actors.map(({ name, initial }) => [name, listConstants(initial)]));
  return [
    // A handler may pick an element of a list, and then correctly find that very element again by its identity.
    ...handlerTrials.flatMap((trial) => findUseOfIdentity(trial, /* sharesSiblings */ false)),
    ...claimTrials.flatMap((trial) => findUseOfIdentity(trial, /* sharesSiblings */ true)),
    ...[...handlerTrials, ...claimTrials].flatMap((trial) => findUseOfConstants(trial, constants)),
  ];
}

function findUseOfIdentity(trial: Sample, sharesSiblings: boolean): Warning[] {
  const shared = prepareCall(trial);
  if (!shareEqualObjects(shared, sharesSiblings)) return [];
  const withShared = hashOutcomes(trial, ({ states, messages }) =>
    takeFrozenParts([states, messages], [shared.states, shared.messages]),
  );
  return warnOfIdentity(trial, trial.outcomes, withShared);
}

/**
 * Finds a comparison such as `self.votedFor === NOBODY`. Each part of a state that still has its initial value is
 * replaced by the very object that the design has declared.
 */
function findUseOfConstants(trial: Trial, constants: ReadonlyMap<string, readonly Constant[]>): Warning[] {
  const partAt = (whole: Any, path: readonly string[]) => path.reduce((part, key) => part?.[key], whole);
  const present = trial.of.flatMap((name, position) =>
    (constants.get(name) ?? [])
      .map((constant) => ({ ...constant, path: [`${position}`, ...constant.path] }))
      .filter(({ path, key, value }) => isSameJson(partAt(trial.states, path)?.[key], value)),
  );
  if (present.length === 0) return [];
  const backups = new Map(present.map(({ value }) => [value as Any, copyFlat(value)]));
  // The objects are the user's, so a write in a branch that only their identity opens must be undone.
  const undoWrites = () => {
    for (const [constant, backup] of backups) {
      if (isSameJson(constant, backup)) continue;
      if (Array.isArray(constant)) constant.length = 0;
      for (const key of Object.keys(constant)) delete constant[key];
      Object.assign(constant, backup);
    }
  };
  const hashWith = (replace: (constant: object) => object) =>
    hashOutcomes(trial, ({ states }) => {
      undoWrites();
      for (const { path, key, value } of present) addField(partAt(states, path), key, replace(value));
    });
  const placed: (readonly [constant: object, copy: object])[] = [];
  const placeCopy = (constant: object): object => {
    placed.push([constant, copyFlat(constant)]);
    return placed.at(-1)![1];
  };
  const withCopies = hashWith(placeCopy);
  // A write to a constant would show in all its places, so the constants that the function changes stay copies.
  const changed = new Set(placed.filter((pair) => !isSameJson(...pair)).map(([constant]) => constant));
  const withConstants = hashWith((constant) => (changed.has(constant) ? copyFlat(constant) : constant));
  undoWrites();
  return warnOfIdentity(trial, withCopies, withConstants);
}

/** An object of a declared state that holds only primitives. `path` leads to the object that has it under `key`. */
interface Constant {
  readonly path: readonly string[];
  readonly key: string;
  readonly value: object;
}

const listConstants = (declared: Any, path: readonly string[] = []): Constant[] =>
  Object.entries<Any>(declared ?? {}).flatMap(([key, value]) => {
    if (!isObject(value) || isCollection(value)) return [];
    return Object.values(value).some(isObject)
      ? listConstants(value, [...path, key])
      : [{ path, key, value }];
  });

/** Unlike `copyJson`, this copy keeps the order of the keys and the undefined fields, so only its identity differs. */
const copyFlat = (value: object): object =>
  Object.assign(Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value)), value);

function warnOfIdentity({ place }: Trial, withCopies: readonly unknown[], withShared: unknown[]): Warning[] {
  // A write to a shared object throws. That call says nothing, since the write would show in all places at once.
  if (withShared.includes(null) || isSameJson(withShared, withCopies)) return [];
  const text = `${place} compares objects or lists by identity, as ===, includes and Set do, but the checker makes copies, so equal values are not identical; if they should count as the same, compare their fields`;
  return [{ name: 'identity-comparison', text }];
}

/**
 * Replaces equal objects in the arguments by one frozen object, and returns whether there were any. The states
 * themselves stay apart, because `a !== b` is a correct way to tell two actors apart.
 *
 * @param sharesSiblings whether to replace equal elements of one list too
 */
function shareEqualObjects({ states, messages }: Call, sharesSiblings: boolean): boolean {
  const firsts = new Interner<object>(/* freeze */ (value) => value);
  let hasShared = false;
  const shareParts = (whole: Any) => {
    for (const [key, part] of Object.entries(whole)) {
      if (typeof part !== 'object' || part === null) continue;
      const first = firsts.values[firsts.id(part)]!;
      if (first !== part && (sharesSiblings || !Array.isArray(whole) || !whole.includes(first))) {
        addField(whole, key, deepFreeze(first));
        hasShared = true;
      } else shareParts(part);
    }
  };
  // An actor that the search has not explored has no sampled state.
  for (const whole of [...states, messages]) if (whole) shareParts(whole);
  return hasShared;
}

/** Replaces parts of a copy by the frozen parts of the original. That is faster than comparing the parts again. */
function takeFrozenParts(copy: Any, original: Any): void {
  for (const key of Object.keys(original)) {
    const part = original[key];
    if (typeof part !== 'object' || part === null) continue;
    if (Object.isFrozen(part)) addField(copy, key, part);
    else takeFrozenParts(copy[key], part);
  }
}
