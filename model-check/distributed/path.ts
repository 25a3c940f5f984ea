import type { TrackedProperty } from '../properties/result-sets.ts';
import type { Path } from '../search/path.ts';
import type { Key, Mask, State } from './cluster.ts';
import type { LevelSearch } from './level-search.ts';
import { computeMask } from './tables.ts';

/**
 * Finds a shortest run (a `Path`) to the violation of a property in a distributed search. The search has
 * stored the length of that run in `property.depth`.
 *
 * The cluster stores no parent pointers, so the path is built backwards, with one query for each level.
 * Subtracting the delta of each known step from the current state gives the possible predecessors, and the
 * cluster picks a predecessor that is in the previous level.
 *
 * A step's *delta* is the amount that it adds to each field. The cluster finds states by their keys.
 */
export async function findPathToViolation(search: LevelSearch, property: TrackedProperty): Promise<Path> {
  const { checker, tabulation, initials, fields, entries, levels, cluster } = search;
  const initial = initials.find((state) => checker.isViolatedIn(property, state));
  if (initial) return { initial, steps: [] };

  const findState = async (depth: number, mask: Mask, keys: readonly Key[]) =>
    assertFound(await cluster.find(assertFound(levels[depth]).name, [mask], keys));
  const knownSteps = [...entries.stepsByKeyId.values()].flat();
  const steps: Path['steps'][number][] = [];

  // Find the end of the path: a state that violates the property, or else a step that does. Element 0 of a
  // key or a mask is the index of its table.
  const violatingKey = entries.violatingKeys.get(property);
  let state: State;
  if (violatingKey)
    state = await findState(property.depth, entries.maskOfTable(violatingKey[0]), [violatingKey]);
  else {
    // The steps are ordered by the level that first enables them, so the first match is the nearest. A step
    // consists of transitions, and violates the property if one of them does.
    const violates = (id: number) => checker.isViolatedBy(property, tabulation.transitionOf(id));
    const lastStep = assertFound(knownSteps.find(({ transitionIds }) => transitionIds.some(violates)));
    state = await findState(property.depth - 1, entries.maskOfTable(lastStep.key[0]), [lastStep.key]);
    steps.push({ from: Int32Array.from(state), taken: lastStep.transitionIds });
  }

  const masksByTable = new Map(entries.activeMasks().map((mask) => [mask[0], mask]));
  // This mask reads every field in full, so the key of a state is the table index 0 followed by the state
  // itself.
  const identityMask = computeMask(
    search,
    { reads: Array.from({ length: fields.count }, (_, field) => [field]) },
    /* tableIndex */ 0,
  );
  while (steps.length < property.depth) {
    const candidates = knownSteps.flatMap(({ key, transitionIds, delta }) => {
      const from = state.map((value, field) => value - delta[field]!);
      return hasKey(from, assertFound(masksByTable.get(key[0])), key) ? [{ from, taken: transitionIds }] : [];
    });
    const candidateKeys = candidates.map(({ from }): Key => [0, ...from]);
    state = await findState(property.depth - steps.length - 1, identityMask, candidateKeys);
    const { taken } = assertFound(candidates.find(({ from }) => from.join() === state.join()));
    steps.unshift({ from: Int32Array.from(state), taken });
  }
  return { initial: Int32Array.from(state), steps };
}

/** Returns whether a mask maps the state to the key. Masks and keys both start with the table's index. */
function hasKey(state: State, [, ...fieldMasks]: Mask, key: Key): boolean {
  return fieldMasks.every(
    (fieldMask, field) => fieldMask === null || fieldMask[state[field]!] === key[field + 1],
  );
}

/** Returns the result of a look-up that must succeed if the stored levels are intact. */
function assertFound<T>(result: T | null | undefined): T {
  if (result === null || result === undefined)
    throw new Error('the stored levels have no path to the violation');
  return result;
}
