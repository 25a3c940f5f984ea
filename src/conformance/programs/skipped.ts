import { InputError, previewValue } from '../../support/input-error.ts';
import { findMatchingName, listNamesWithSuggestion } from '../../support/names.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

export interface NamedProperty {
  readonly name: string;
  readonly kind: string;
}

/** The properties that the user leaves out of a check. */
export type Skipped = readonly NamedProperty[] | undefined;

/**
 * Returns the properties to skip, or undefined if there are none.
 *
 * @param skipsRequirements whether this check can leave out a requirement, and not only a lemma
 * @throws InputError if a property is unknown or cannot be skipped, or is also among the `selected` properties
 */
export function resolveSkipped(
  inputs: readonly string[] | undefined,
  properties: readonly NamedProperty[],
  selected: readonly string[] | undefined,
  place: string,
  skipsRequirements = false,
): Skipped {
  if (!inputs?.length) return undefined;
  const skippable = properties
    .filter(({ name, kind }) => kind === 'lemma' || (skipsRequirements && name !== WELL_BEHAVED_PROPERTY))
    .map(({ name }) => name);
  const allNames = properties.map(({ name }) => name);
  const names = inputs.map((input) => {
    const refuse = (problem: string) => new InputError(`${place}: ${previewValue(input)}: ${problem}`);
    if (skippable.length === 0)
      throw refuse('this check has no lemmas; select its requirements with --property');
    const name = findMatchingName(input, allNames);
    if (name === undefined) throw refuse(`expected one of ${listNamesWithSuggestion(input, skippable)}`);
    if (name === WELL_BEHAVED_PROPERTY)
      throw refuse('cannot be skipped, since no run can go on without a valid response');
    if (!skippable.includes(name)) throw refuse('expected a lemma, since a requirement cannot be skipped');
    if (selected?.includes(name)) throw refuse('cannot be both selected and skipped');
    return name;
  });
  return properties.filter(({ name }) => names.includes(name)).map(({ name, kind }) => ({ name, kind }));
}

/** @param selected the only properties to check, if the user has named any */
export const isChecked = (
  { name }: { readonly name: string },
  selected: readonly string[] | undefined,
  skipped: Skipped,
): boolean => (selected?.includes(name) ?? true) && !skipped?.some((each) => each.name === name);

export const describeSkipped = (skipped: Skipped): string[] =>
  (skipped ?? []).map(({ name, kind }) => `the ${kind} ${name}, because you skipped it`);

export function withoutSkipped<System extends { readonly properties: readonly { readonly name: string }[] }>(
  system: System,
  skipped: Skipped,
): System {
  return skipped
    ? { ...system, properties: system.properties.filter((each) => isChecked(each, undefined, skipped)) }
    : system;
}
