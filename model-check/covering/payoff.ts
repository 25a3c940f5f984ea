/** Decides whether the covering search may replace a breadth-first search, and whether it is likely to be faster. */
import type { BreadthFirstSearch } from '../search/breadth-first-search.ts';
import { linksOf } from '../system/links.ts';
import type { Envelope, System } from '../system/system.ts';
import { TupleInterner } from '../tables/interner.ts';
import { LiveChannel } from '../tables/live-channel.ts';
import type { Tuning } from '../tables/tuning.ts';

/** Returns the reason why the covering search cannot decide a system's properties, if there is one. */
export function explainNoCovering<S, M extends Envelope, E>(system: System<S, M, E>): string | undefined {
  if (linksOf(system).length > 0) return 'some messages travel over links';
  if (system.stateConstraints) return 'a state constraint bounds the search';
  for (const { name, finalStates, alwaysReachable, globalStep } of system.properties) {
    // A state with fewer messages may be stuck where the state that covers it is not.
    if (finalStates || alwaysReachable) return `the property ${name} depends on which steps are impossible`;
    if (globalStep) return `the property ${name} compares the states before and after a step`;
  }
  return undefined;
}

/** Judges by the level that a search without dead messages expands next. */
export function wouldCoveringPay<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  { minCoveringStates, minStatesPerCore, minFrontierShare }: Tuning,
): boolean {
  const { fields, observers, size, frontier, symmetry, tally, layout, queue, levels, depth } = search;
  // The covering search explores receive-only actors too, and it is not known how much deriving them saves.
  if (size < minCoveringStates || frontier < minFrontierShare * size || tally) return false;
  const channels = observers.flatMap((table, index) =>
    table instanceof LiveChannel ? [fields.actorCount + index] : [],
  );
  // The covering search explores all renamings of a core, so it must make up for the symmetry.
  const maxCores = frontier / (minStatesPerCore * (symmetry?.order ?? 1));
  // A state's core is its queue record without the bits of the channels, and without the last word, which is a note.
  const coreBits = new Int32Array(queue.recordWords);
  for (const [bit, field] of layout.bitFields.entries())
    if (!channels.includes(field)) coreBits[bit >> 5]! |= 1 << (bit & 31);
  const cores = new TupleInterner(queue.recordWords);
  const record = new Int32Array(queue.recordWords);
  const end = levels[depth + 1] ?? size;
  for (let index = levels[depth] ?? end; index < end && cores.size <= maxCores; index++) {
    queue.read(index, record);
    for (let word = 0; word < record.length; word++) record[word]! &= coreBits[word]!;
    cores.id(record);
  }
  return cores.size <= maxCores;
}
