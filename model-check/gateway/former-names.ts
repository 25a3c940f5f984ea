/**
 * Three fields of a system were released under other names. A user's system may have either name, and the
 * systems that Synod builds have both, because released programs read and override the former names.
 */

import { SystemError } from '../system/system-error.ts';

const CURRENT_NAMES = { readings: 'jointSteps', situations: 'coverageGoals', tell: 'describe' } as const;

/**
 * Records the values that `addFormerNames` gave to the former names. If a former name later has a different
 * value, the user has overridden it. An object spread copies symbol keys, so this also works for a copy of
 * the system. spec/shared/compatibility.ts uses the same key.
 */
const ADDED_ALIASES = Symbol.for('synod.addedAliases');

type Fields = Record<string | symbol, unknown>;

/** Returns a copy of the system in which each renamed field is also available under its former name. */
export function addFormerNames<T extends object>(system: T): T {
  const aliases: Fields = {};
  for (const [former, current] of Object.entries(CURRENT_NAMES)) {
    const value = (system as Fields)[current];
    if (value !== undefined) aliases[former] = value;
  }
  return { ...system, ...aliases, [ADDED_ALIASES]: aliases };
}

/**
 * Returns a copy of the system that has only the current names. Each field gets the value of whichever of its
 * two names the user has set, replaced or removed.
 *
 * @param plain a copy of `original` in which methods are bound and getters have become plain fields
 * @param original the user's system. A bound method no longer equals its recorded alias, so this object is
 *   compared instead.
 * @throws SystemError if the user has given the two names different lists, since either could be meant
 */
export function resolveFormerNames<T extends { readonly name: string }>(plain: T, original: object): T {
  const { [ADDED_ALIASES]: aliases = {}, ...resolved } = plain as Fields;
  for (const [former, current] of Object.entries(CURRENT_NAMES)) {
    const aliasValue = (aliases as Fields)[former];
    const formerValue = (original as Fields)[former];
    const currentValue = (original as Fields)[current];
    const isFormerChanged = formerValue !== aliasValue;
    const isCurrentChanged = currentValue !== aliasValue;
    // A released system may have a helper method called `describe` next to `tell`, so that pair is no conflict.
    if (isFormerChanged && isCurrentChanged && formerValue !== currentValue && former !== 'tell')
      throw new SystemError(
        `${plain.name}: ${current} and ${former} have different values, but ${former} is only the former name of ${current}; set one of them`,
      );
    if (isFormerChanged) resolved[current] = resolved[former];
    if (resolved[current] === undefined) delete resolved[current];
    delete resolved[former];
  }
  return resolved as T;
}
