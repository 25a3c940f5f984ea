/** Tolerant matching of names, and suggestions for typos. */
import { closestMatch } from 'leven';

const letters = (name: string) => name.toLowerCase().replace(/[\s_-]/g, '');

/** The known name that matches, ignoring letter case and hyphens. Undefined if there is none. */
export function nameMeant(written: string, known: readonly string[]): string | undefined {
  if (known.includes(written)) return written;
  const alike = known.filter((name) => letters(name) === letters(written));
  return alike.length === 1 ? alike[0] : undefined;
}

/** The known names, with a suggestion for an unknown one. */
export function expectedNames(written: string, known: readonly string[]): string {
  const closest = closestMatch(letters(written), known.map(letters), {
    maxDistance: Math.ceil(written.length / 3),
  });
  const meant = known.find((name) => letters(name) === closest);
  return `${known.join(', ')}${meant === undefined ? '' : `; did you mean ${meant}?`}`;
}
