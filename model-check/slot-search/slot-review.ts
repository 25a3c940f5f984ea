/** Chooses the states that the review gets after a search by slots, which has not built them. */
import type { Any } from '../protocol/parts/types.ts';
import type { Search } from '../protocol/review/samples.ts';
import { createStateInterner } from '../tables/interner.ts';
import type { SlotSearch } from './slot-search.ts';
import { findActors } from './translation.ts';

/** Up to this number of states, the review always gets them all. */
const MAX_SMALL_SEARCH = 4096;

type AnySlotSearch = SlotSearch<Any, Any, Any>;
type Visit = (vector: Int32Array) => void;

/**
 * Returns what to review first and, if the search has more states, what to review instead after a warning. Both reviews
 * try the same calls, so that the second cannot lose a mistake that the first has found in one of them.
 */
export function* listReviewedStates(search: AnySlotSearch): Generator<Partial<Search>> {
  const { queue, size, levels, notableStates, sampledStates } = search;
  const forEachState = (visit: Visit) => {
    for (const depth of levels.keys()) search.forEachState(depth, /* onlyExpanded */ false, visit);
  };
  const isSmall = size <= MAX_SMALL_SEARCH && queue.hasAllStates;
  const statesToTry = buildStates(
    search,
    isSmall ? forEachState : (visit) => [...notableStates, ...sampledStates.vectors].forEach(visit),
  );
  const witnessesOf = (place: string, names: readonly string[], count: number) =>
    buildWitnesses(search, search.space.witnesses.select(place, count), names);
  yield { statesToTry, witnessesOf, statesOf: statesToTry };
  if (!isSmall && queue.hasAllStates)
    yield { statesToTry, witnessesOf, statesOf: buildStates(search, forEachState) };
}

function buildStates(
  { system, space, tabulation }: AnySlotSearch,
  forEachVector: (visit: Visit) => void,
): Search['statesOf'] {
  const interners = system.actors.map(() => createStateInterner<unknown>());
  forEachVector((vector) => {
    for (const [actor, state] of space.decode(vector).entries()) interners[actor]!.id(state, state);
  });
  return (actor) => interners[tabulation.actorIndex(actor, 'reviewExploration')]?.values ?? [];
}

function buildWitnesses(
  { system, space }: AnySlotSearch,
  vectors: readonly Int32Array[],
  names: readonly string[],
): Any[][] {
  const actors = findActors(system, names);
  const pick = (vector: Int32Array) => actors.map((actor) => space.slots.decode(actor, vector));
  return vectors.map((vector) =>
    vector.length > space.width ? [...pick(vector), ...pick(vector.subarray(space.width))] : pick(vector),
  );
}
