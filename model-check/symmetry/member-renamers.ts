import { IntArray } from '../containers/int-array.ts';
import type { Factors } from './permutations.ts';
import { createIdentity, createRenamer, type Renamer } from './renamer.ts';

/**
 * Creates a renamer for each member of the group, starting with the identity.
 *
 * Only a search that began in 0.8.0 or earlier uses these instead of `walkOrbit`. The digest of its checkpoint covers the
 * calls that check the symmetry, so the checks must make the same calls in the same order as in that release.
 *
 * @param sourceFields see `listSourceFields`
 */
export function createMemberRenamers(
  members: readonly Factors[],
  generators: readonly Renamer[],
  sourceFields: readonly Int32Array[],
): Renamer[] {
  const renamers = [createIdentity(sourceFields.length)];
  /** For each field, a row for each value, with 1 plus its image under each member, or 0 if that is not computed yet. */
  const caches = sourceFields.map(() => new IntArray());
  for (let member = 1; member < members.length; member++) {
    const first = renamers[members[member]!.first]!;
    const next = generators[members[member]!.next]!;
    const renameLocal = (field: number, local: number) => {
      const cache = caches[field]!;
      const cell = members.length * local + member;
      if (cache.get(cell) === 0)
        cache.put(cell, 1 + next.renameLocal(first.toField[field]!, first.renameLocal(field, local)));
      return cache.data[cell]! - 1;
    };
    const fromField = new Int32Array(sourceFields.map((sources) => sources[member]!));
    renamers.push(createRenamer(fromField, (value) => next.rename(first.rename(value)), renameLocal));
  }
  return renamers;
}
