/** Tolerant matching of names, and suggestions for typos. */
import { closestMatch } from 'leven';

const normalizeName = (name: string) => name.toLowerCase().replace(/[\s_-]/g, '');

/**
 * Finds the valid name that the user meant, ignoring letter case, spaces, hyphens and underscores. Returns
 * undefined if no name matches, or if several names match and none is exact.
 */
export function findMatchingName(input: string, validNames: readonly string[]): string | undefined {
  if (validNames.includes(input)) return input;
  const matches = validNames.filter((name) => normalizeName(name) === normalizeName(input));
  return matches.length === 1 ? matches[0] : undefined;
}

/**
 * Lists the valid names for an error message, and suggests the closest name if the input looks like a typo.
 */
export function listNamesWithSuggestion(input: string, validNames: readonly string[]): string {
  const closest = closestMatch(normalizeName(input), validNames.map(normalizeName), {
    maxDistance: Math.ceil(input.length / 3),
  });
  const suggestion = validNames.find((name) => normalizeName(name) === closest);
  return `${validNames.join(', ')}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`;
}
