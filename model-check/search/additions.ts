/**
 * Lets a built-in system grow without breaking its checkpoints. An *addition* is a property, a coverage goal or a key of
 * `bounds` that the system has gained since Synod 0.5.0. A checkpoint stores the names of the additions that its search
 * had, and the resumed search leaves out all others, because the saved states were never checked against them.
 */
import { z } from 'zod';
import { toPlainSystem } from '../gateway/wrap-system.ts';
import type { Envelope, System } from '../system/system.ts';

const Names = z.array(z.string());
export const Additions = z.strictObject({ properties: Names, coverageGoals: Names, bounds: Names });
type Additions = z.infer<typeof Additions>;

const NO_ADDITIONS: Additions = { properties: [], coverageGoals: [], bounds: [] };

/**
 * spec/shared/compatibility.ts marks a system, a property, a goal or `bounds` with its new names under this key. An object
 * spread copies the mark along, but a copy with another name is the user's own.
 */
const ADDED_NAMES = Symbol.for('synod.addedNames');

const isAdded = (part: unknown, name: string): boolean =>
  (part as { readonly [ADDED_NAMES]?: readonly string[] })[ADDED_NAMES]?.includes(name) ?? false;

export function findAdditions<S, M extends Envelope, E>(system: System<S, M, E>): Additions {
  const { properties, coverageGoals = [], bounds } = system;
  const listAdded = (parts: readonly { readonly name: string }[]) =>
    parts.filter((part) => isAdded(part, part.name) || isAdded(system, part.name)).map(({ name }) => name);
  return {
    properties: listAdded(properties),
    coverageGoals: listAdded(coverageGoals),
    bounds: Object.keys(bounds ?? {}).filter((name) => isAdded(bounds, name)),
  };
}

/** A search sees only some of the properties, so `withoutLaterAdditions` records all additions on the system. */
const ADDITIONS = Symbol('additions');

export const additionsOf = (system: object): Additions | undefined =>
  (system as { readonly [ADDITIONS]?: Additions })[ADDITIONS];

interface SavedPosition {
  readonly additions?: Additions | undefined;
  /** The properties that the user has selected, if not all. */
  readonly properties?: readonly string[] | undefined;
}

/**
 * Returns the system as it was when a checkpoint was saved, and the lines that the report must add to `covers`.
 * Without a checkpoint, the system keeps all its parts.
 */
export function withoutLaterAdditions<S, M extends Envelope, E>(
  original: System<S, M, E>,
  position: SavedPosition | undefined,
): { readonly system: System<S, M, E>; readonly notChecked: readonly string[] } {
  const plain = toPlainSystem(original);
  const current = findAdditions(plain);
  if (Object.values(current).flat().length === 0) return { system: original, notChecked: [] };

  const saved = position ? (position.additions ?? NO_ADDITIONS) : current;
  const isLater = (kind: keyof Additions, name: string) =>
    current[kind].includes(name) && !saved[kind].includes(name);
  const { properties, coverageGoals, bounds } = plain;
  const settings = Object.entries(bounds ?? {});
  const earlierSettings = settings.filter(([name]) => !isLater('bounds', name));
  const system = {
    ...plain,
    properties: properties.filter(({ name }) => !isLater('properties', name)),
    ...(coverageGoals && {
      coverageGoals: coverageGoals.filter(({ name }) => !isLater('coverageGoals', name)),
    }),
    // If a later option changes what the saved search has done, the replay of that search notices the change.
    ...(earlierSettings.length < settings.length && { bounds: Object.fromEntries(earlierSettings) }),
    [ADDITIONS]: saved,
  };
  const describeLater = (noun: string, kind: 'properties' | 'coverageGoals') =>
    (plain[kind] ?? [])
      .filter(({ name }) => isLater(kind, name))
      .map(({ name }) => `not checked: the ${noun} ${name}, which is newer than the checkpoint`);
  return {
    system,
    notChecked: [
      // A selection that is older than a property cannot include that property.
      ...(position?.properties ? [] : describeLater('property', 'properties')),
      ...describeLater('coverage goal', 'coverageGoals'),
    ],
  };
}
