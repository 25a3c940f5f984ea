import type { Permutation, Symmetries } from '../model-check/index.ts';
import { distinct, type QuorumSystem } from './quorum.ts';

/**
 * Generators of the permutations that preserve both families of quorums, at most one for each pair of acceptors.
 * (Proposers are never interchangeable: their ballots are ordered.)
 *
 * For each acceptor from the last to the first, and each acceptor after it, this looks for a permutation that maps the one
 * to the other and fixes all earlier ones, unless the generators found so far already give one.
 */
export function quorumSymmetries(acceptors: readonly string[], quorums: QuorumSystem): Permutation[] {
  const generators: Permutation[] = [];
  const extended = extending(acceptors, quorums);
  for (const [at, acceptor] of [...acceptors.entries()].reverse())
    for (const image of acceptors.slice(at + 1)) {
      if (imagesOf(acceptor, generators).has(image)) continue;
      const images = extended([...acceptors.slice(0, at), image]);
      if (images)
        generators.push(Object.fromEntries(acceptors.map((name, place) => [name, images[place] as string])));
    }
  return generators;
}

/** Extends the images of the first acceptors to the first permutation of all that preserves the quorums. */
function extending(acceptors: readonly string[], { phase1, phase2 }: QuorumSystem) {
  const families = [phase1, phase2].map(distinct);
  /** The quorums restricted to some members, which are identified by their indices. */
  const traces = (members: readonly string[]) =>
    families
      .map((family) =>
        family
          .map((quorum) => members.map((member) => (quorum.includes(member) ? 1 : 0)).join(''))
          .sort()
          .join(),
      )
      .join(' ');
  const expected = ['', ...acceptors].map((_, size) => traces(acceptors.slice(0, size)));
  const extended = (images: readonly string[]): readonly string[] | undefined => {
    if (traces(images) !== expected[images.length]) return undefined;
    if (images.length === acceptors.length) return images;
    for (const next of acceptors) {
      const found = images.includes(next) ? undefined : extended([...images, next]);
      if (found) return found;
    }
    return undefined;
  };
  return extended;
}

/** The orbit of a name under some permutations. */
function imagesOf(name: string, permutations: readonly Permutation[]): Set<string> {
  const images = new Set([name]);
  // The loop also visits the elements that it adds.
  for (const image of images) for (const permutation of permutations) images.add(permutation[image] ?? image);
  return images;
}

/** Swaps of neighbours, from the last: they generate all permutations of some names. */
export function neighbourSwaps(names: readonly string[]): Permutation[] {
  return names
    .slice(1)
    .map((name, at) => ({ [names[at] as string]: name, [name]: names[at] as string }))
    .reverse();
}

/** Symmetries that rename names wherever they occur, as values or keys; `inForm` restores the order of sorted lists. */
export function symmetries(
  permutations: readonly Permutation[],
  inForm: (renamed: unknown) => unknown = (renamed) => renamed,
): Symmetries {
  return { permutations, rename: (value, permutation) => inForm(renamed(value, permutation)) };
}

function renamed(value: unknown, permutation: Permutation): unknown {
  if (typeof value === 'string') return permutation[value] ?? value;
  if (Array.isArray(value)) {
    const items = value.map((item) => renamed(item, permutation));
    // A list of names is a set of recipients, which is kept sorted.
    return items.every((item) => typeof item === 'string') ? items.sort() : items;
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [permutation[key] ?? key, renamed(item, permutation)]),
  );
}
