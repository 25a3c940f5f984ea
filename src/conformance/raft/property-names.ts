/** The names by which a user selects or skips the properties of Raft servers. */
import { InputError, previewValue } from '../../input-error.ts';
import { findMatchingName, listNamesWithSuggestion } from '../../names.ts';
import { WELL_BEHAVED_PROPERTY } from '../programs/system.ts';
import { createCluster } from './cluster.ts';
import { createServerProperties } from './properties.ts';
import { RECOVERS } from './recovery.ts';

// The names do not depend on the cluster.
const properties = createServerProperties(createCluster([], []));
const LEMMA_NAMES = properties.filter(({ kind }) => kind === 'lemma').map(({ name }) => name);

export const RAFT_PROPERTY_NAMES: readonly string[] = [
  WELL_BEHAVED_PROPERTY,
  ...properties.map(({ name }) => name),
  RECOVERS.name,
];

/**
 * Returns the exact names of the lemmas to skip, or undefined if there are none.
 *
 * @throws InputError if a name is not that of a lemma, or is also among the `selected` properties
 */
export function resolveSkippedLemmas(
  inputs: readonly string[] | undefined,
  selected: readonly string[] | undefined,
  place: string,
): string[] | undefined {
  if (!inputs?.length) return undefined;
  const names = inputs.map((input) => {
    const refuse = (problem: string) => new InputError(`${place}: ${previewValue(input)}: ${problem}`);
    const name = findMatchingName(input, RAFT_PROPERTY_NAMES);
    if (name === undefined) throw refuse(`expected one of ${listNamesWithSuggestion(input, LEMMA_NAMES)}`);
    if (!LEMMA_NAMES.includes(name)) throw refuse('expected a lemma, since a requirement cannot be skipped');
    if (selected?.includes(name)) throw refuse('cannot be both selected and skipped');
    return name;
  });
  return LEMMA_NAMES.filter((name) => names.includes(name));
}
