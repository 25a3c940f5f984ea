import { InputError, previewValue } from '../../support/input-error.ts';
import { findMatchingName, listNamesWithSuggestion } from '../../support/names.ts';

/**
 * Returns the exact names of the lemmas to skip, or undefined if there are none.
 *
 * @throws InputError if a name is not that of a lemma, or is also among the `selected` properties
 */
export function resolveSkippedLemmas(
  inputs: readonly string[] | undefined,
  properties: readonly { readonly name: string; readonly kind: string }[],
  selected: readonly string[] | undefined,
  place: string,
): string[] | undefined {
  if (!inputs?.length) return undefined;
  const lemmas = properties.filter(({ kind }) => kind === 'lemma').map(({ name }) => name);
  const allNames = properties.map(({ name }) => name);
  const names = inputs.map((input) => {
    const refuse = (problem: string) => new InputError(`${place}: ${previewValue(input)}: ${problem}`);
    if (lemmas.length === 0)
      throw refuse('this check has no lemmas; select its requirements with --property');
    const name = findMatchingName(input, allNames);
    if (name === undefined) throw refuse(`expected one of ${listNamesWithSuggestion(input, lemmas)}`);
    if (!lemmas.includes(name)) throw refuse('expected a lemma, since a requirement cannot be skipped');
    if (selected?.includes(name)) throw refuse('cannot be both selected and skipped');
    return name;
  });
  return lemmas.filter((name) => names.includes(name));
}

export function withoutLemmas<System extends { readonly properties: readonly { readonly name: string }[] }>(
  system: System,
  skipped: readonly string[] | undefined,
): System {
  return skipped
    ? { ...system, properties: system.properties.filter(({ name }) => !skipped.includes(name)) }
    : system;
}
