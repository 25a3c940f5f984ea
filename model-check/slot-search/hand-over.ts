import type { Any } from '../protocol/parts/types.ts';
import type { BreadthFirstSearch } from '../search/breadth-first-search.ts';
import { listFields } from '../slots/slots.ts';
import type { SlotSpace } from './slot-space.ts';

/** The general search is faster if it has this many states for each entry of its tables. */
const MIN_STATES_PER_ENTRY = 16;

/**
 * Returns whether the general search would be faster from here on. That is so in a design of many small actors, whose
 * tables stay small, and whose search can therefore run in the kernel and on several threads.
 */
export function wouldTablesPay(
  search: BreadthFirstSearch<Any, Any, Any>,
  { handlers, slots }: SlotSpace,
): boolean {
  if (search.globalChecks.feature !== undefined || search.violated.length > 0) return false;
  const groups = [...Map.groupBy(handlers, ({ actors }) => actors.join()).values()].map((members) => ({
    handlerCount: members.length,
    fields: members[0]!.actors.flatMap((actor) => listFields(slots.roots[actor]!)),
    hashes: new Set<number>(),
  }));
  const { queue, size, cursor } = search;
  // A large search has freed its expanded states, but then has many that wait.
  const first = queue.hasAllStates ? 0 : cursor;
  let spareEntries = (size - first) / MIN_STATES_PER_ENTRY;
  search.forEachStateBetween(first, size, (vector) => {
    if (spareEntries < 0) return;
    for (const { handlerCount, fields, hashes } of groups) {
      let hash = 0;
      for (const field of fields) hash = Math.imul((hash ^ (hash >>> 15)) + vector[field]!, 0x9e3779b1);
      if (hashes.size < hashes.add(hash >> 2).size) spareEntries -= handlerCount;
    }
  });
  return spareEntries >= 0;
}
