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

/** spec/shared/compatibility.ts lists the additions under this key, which an object spread copies along. */
const ADDITIONS = Symbol.for('synod.additions');

export const additionsOf = (system: object): Additions | undefined =>
  (system as { readonly [ADDITIONS]?: Additions })[ADDITIONS];

/**
 * Returns the system as it was when a checkpoint was saved, and the lines that the report must add to `covers`.
 * Without a checkpoint, the system is returned as it is.
 */
export function withoutLaterAdditions<S, M extends Envelope, E>(
  original: System<S, M, E>,
  position: { readonly additions?: Additions | undefined } | undefined,
): { readonly system: System<S, M, E>; readonly notChecked: readonly string[] } {
  const current = position && additionsOf(original);
  if (!current) return { system: original, notChecked: [] };

  const { additions: saved = NO_ADDITIONS } = position;
  const isLater = (kind: keyof Additions, name: string) =>
    current[kind].includes(name) && !saved[kind].includes(name);
  const plain = toPlainSystem(original);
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
      ...describeLater('property', 'properties'),
      ...describeLater('coverage goal', 'coverageGoals'),
    ],
  };
}
