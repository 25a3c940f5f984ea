import type { Envelope, System } from '../model-check/index.ts';

/** A cluster of mixed versions: some actors permanently run another version. All versions have the same actors and properties. */
export function mixture<S extends object, M extends Envelope, E>(
  plain: System<S, M, E>,
  versions: ReadonlyMap<string, System<S, M, E>>,
): System<S, M, E> {
  const { symmetry } = plain;
  const actors = plain.actors.map((actor, at) => versions.get(actor.name)?.actors[at] ?? actor);
  if (!symmetry) return { ...plain, actors };
  const permutations = symmetry.permutations.filter((permutation) =>
    Object.entries(permutation).every(([from, to]) => versions.get(from) === versions.get(to)),
  );
  return { ...plain, actors, symmetry: { ...symmetry, permutations } };
}
