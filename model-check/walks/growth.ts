/**
 * Looks for fields of actors' state objects, and for ordered links, that grow without bound, such as a
 * counter or a list. Such a field explains why the search of a system does not terminate.
 */

import type { Report } from '../report/report.ts';
import { SystemTables } from '../search/system-tables.ts';
import type { Envelope, Local, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { OrderedLink } from '../tables/ordered-link.ts';
import { Walker } from './walk.ts';

type GrowingField = NonNullable<Report['growing']>[number];

const MAX_WALK_STEPS = 1024;
/** A shorter walk is too little evidence of growth. */
const MIN_WALK_STEPS = 64;
/** A walk is split into this many segments. A field is growing if it reaches a new maximum in each. */
const SEGMENT_COUNT = 4;
const MAX_WALKS = 4;
const MAX_REPORTED_FIELDS = 3;

/**
 * Takes random walks until one of them shows growing fields, and returns the largest of those fields. The
 * result is evidence of unbounded growth, not proof.
 *
 * @param timeoutMs the time limit for all walks together
 */
export function findGrowingFields<S, M extends Envelope, E>(
  system: System<S, M, E>,
  timeoutMs: number,
): GrowingField[] {
  const deadline = performance.now() + timeoutMs;
  const tables = new SystemTables(system);
  const walker = new Walker(tables, /* seed */ 1);
  for (let walkIndex = 0; walkIndex < MAX_WALKS && performance.now() < deadline; walkIndex++) {
    const growing = [...measureWalk(walker, tables, walkIndex, deadline)].flatMap(([key, sizes]) => {
      const size = peakSizeIfGrowing(sizes);
      const [actor, field] = JSON.parse(key) as [string, string];
      return size === undefined ? [] : [{ actor, field, size }];
    });
    if (growing.length > 0) return growing.sort((a, b) => b.size - a.size).slice(0, MAX_REPORTED_FIELDS);
  }
  return [];
}

/**
 * Takes one walk, and returns the size of every field after each step. The map's keys are the JSON text of
 * `[owner, field]`, where the owner is an actor or an ordered link. A list of sizes has holes at the steps
 * after which its field did not exist.
 */
function measureWalk<S, M extends Envelope, E>(
  walker: Walker<S, M, E>,
  { tabulation, observers }: SystemTables<S, M, E>,
  walkIndex: number,
  deadline: number,
): Map<string, number[]> {
  const sizesByField = new Map<string, number[]>();
  const createRecorder = (owner: string, step: number) => (field: string, size: number) => {
    const sizes = sizesByField.getOrInsert(JSON.stringify([owner, field]), []);
    // All elements of a list share one field name, and the largest element counts.
    sizes[step] = Math.max(sizes[step] ?? 0, size);
  };

  // Ordered links are implemented as observers, and come first among them. A link's record has the form of a
  // local state, whose `sent` holds the messages in transit.
  const links = observers.filter((observer) => observer instanceof OrderedLink);
  try {
    walker.start(walkIndex);
    // `walker.step()` returns undefined if no step changes the state.
    for (let step = 0; step < MAX_WALK_STEPS && performance.now() < deadline && walker.step(); step++) {
      for (const actor of tabulation.actors.keys()) {
        const { state } = tabulation.localOf(actor, walker.locals[actor]!);
        measureFields(state, '', createRecorder(tabulation.nameOf(actor), step));
      }
      for (const [linkIndex, { observer, records }] of links.entries()) {
        // In a global state, the ids of the links' contents follow the ids of the actors' local states.
        const record = records.values[walker.locals[tabulation.actors.length + linkIndex]!];
        createRecorder(observer.name, step)('sent', (record as Local<S, M>).sent.length);
      }
    }
  } catch (error) {
    // The walk may hit an error in a state that the search has not reached. Keep the sizes up to there.
    if (!(error instanceof SystemError)) throw error;
  }
  return sizesByField;
}

/** Returns the largest size if each segment of the walk has a higher peak than the previous segment. */
function peakSizeIfGrowing(sizes: readonly number[]): number | undefined {
  if (sizes.length < MIN_WALK_STEPS) return undefined;
  const peaks = Array.from({ length: SEGMENT_COUNT }, (_, segment) => {
    const [start, end] = [segment, segment + 1].map((index) =>
      Math.floor((index * sizes.length) / SEGMENT_COUNT),
    );
    return sizes.slice(start, end).reduce((peak, size) => Math.max(peak, size ?? 0), 0);
  });
  const isGrowing = peaks.every((peak, segment) => segment === 0 || peak > peaks[segment - 1]!);
  return isGrowing ? peaks[SEGMENT_COUNT - 1] : undefined;
}

/**
 * Calls `record` with the path, such as `votes[].round`, and the size of a value and of everything nested in
 * it. The size is the absolute value of a number, the length of a string or list, or the number of keys of an
 * object.
 */
function measureFields(value: unknown, path: string, record: (path: string, size: number) => void): void {
  if (typeof value === 'number' || typeof value === 'bigint') record(path, Math.abs(Number(value)));
  else if (value instanceof Set || value instanceof Map) measureFields([...value.values()], path, record);
  else if (typeof value === 'string') record(path, value.length);
  else if (Array.isArray(value)) {
    record(path, value.length);
    for (const element of value) measureFields(element, `${path}[]`, record);
  } else if (typeof value === 'object' && value !== null) {
    record(path, Object.keys(value).length);
    for (const [name, member] of Object.entries(value))
      measureFields(member, path === '' ? name : `${path}.${name}`, record);
  }
}
