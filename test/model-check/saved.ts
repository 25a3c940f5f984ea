/** Checkpoints in memory, and all that can be compared of two runs. */
import * as fc from 'fast-check';
import { BreadthFirstSearch } from '../../model-check/search/breadth-first-search.ts';
import {
  type Checkpoint,
  createCheckpoint,
  createRecordedSearch,
  resumeSearch,
  type SavedRun,
} from '../../model-check/search/checkpoint.ts';
import type { Envelope, System } from '../../model-check/system/system.ts';
import { explored as exploredWithin, transitionsOf } from './compare.ts';
import { Additions, build, extended, Spec } from './random-system.ts';
import {
  buildSymmetric,
  extendedSymmetric,
  SymmetricAdditions,
  SymmetricSpec,
} from './symmetry/symmetric-system.ts';

/** Random systems that are explored in a moment, each built again on each call. */
export const small = Spec.filter((spec) => exploredWithin(build(spec), 400).done).map((spec) => ({
  build: () => build(spec),
  symmetric: false,
}));
export const smallSymmetric = SymmetricSpec.filter(
  (spec) => exploredWithin(buildSymmetric(spec), 400).done,
).map((spec) => ({ build: () => buildSymmetric(spec), symmetric: true }));

/** The same kinds of systems, with ordered links, actions and several initial states. */
export const smallExtended = fc
  .tuple(Spec, Additions)
  .map(([spec, additions]) => ({ build: () => extended(build(spec), additions), symmetric: false }))
  .filter((system) => exploredWithin(system.build(), 400).done);
export const smallSymmetricExtended = fc
  .tuple(SymmetricSpec, SymmetricAdditions)
  .map(([spec, additions]) => ({
    build: () => extendedSymmetric(buildSymmetric(spec), additions),
    symmetric: true,
  }))
  .filter((system) => exploredWithin(system.build(), 400).done);

/** A checkpoint as it would lie in a file. */
export interface Copy {
  readonly position: SavedRun['position'];
  readonly words: Int32Array;
}

export function copyOf({ position, words, pieces }: Checkpoint): Copy {
  const copy = new Int32Array(words);
  let at = 0;
  for (const piece of pieces()) {
    copy.set(piece, at);
    at += piece.length;
  }
  if (at !== words) throw new Error(`${at} words, where ${words} were announced`);
  return { position: JSON.parse(JSON.stringify(position)), words: copy };
}

export function savedRun({ position, words }: Copy): SavedRun {
  let at = 0;
  return {
    position,
    read: (into) => {
      if (at + into.length > words.length) throw new Error('more is read than was written');
      into.set(words.subarray(at, at + into.length));
      at += into.length;
    },
  };
}

/** All that a run knows at its end, to the order in which it learned it. */
export function whole<S, M extends Envelope, E>(search: BreadthFirstSearch<S, M, E>): unknown {
  const { position, words } = copyOf(createCheckpoint(search, 0, undefined));
  const { tabulation, depth, checker, layout } = search;
  const states = words.subarray(position.journal, position.journal + position.states * layout.words);
  const texts = Array.from({ length: position.states }, (_, at) =>
    states.subarray(at * layout.words, (at + 1) * layout.words).join(),
  );
  return {
    position,
    replayLog: words.subarray(0, position.journal).join(),
    states: texts.sort().join(' '),
    depth,
    questions: search.gateway.transitionCalls,
    fired: [...tabulation.firingCounts],
    steps: transitionsOf(search).map(({ actor, from, to }, id) =>
      [actor, from, to, tabulation.sortKeyOf(id)].join(' '),
    ),
    checker: [...checker.properties, ...checker.coverageGoals].map(({ name, depth: found }) => [name, found]),
  };
}

/** Explores a system, in slices of a given size; after each, `between` may put another search in place of the one. */
export function explored<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  slice: number,
  between: (search: BreadthFirstSearch<S, M, E>, slices: number) => BreadthFirstSearch<S, M, E> = (same) =>
    same,
): BreadthFirstSearch<S, M, E> {
  let at = search;
  for (let slices = 1; !at.done; slices++) {
    at.run(slice);
    if (!at.done) at = between(at, slices);
  }
  return at;
}

/** A run that is saved and resumed after the slices that `stops` says. */
export function interrupted<S, M extends Envelope, E>(
  system: () => System<S, M, E>,
  symmetric: boolean,
  slice: number,
  stops: (slices: number) => boolean,
  change: (copy: Copy) => Copy = (copy) => copy,
): BreadthFirstSearch<S, M, E> {
  return explored(createRecordedSearch(system(), { symmetry: symmetric }), slice, (search, slices) =>
    stops(slices)
      ? resumeSearch(system(), savedRun(change(copyOf(createCheckpoint(search, 0, undefined)))))
      : search,
  );
}

/** What a run that is saved and resumed at some slices, and one that is not, know at their ends. */
export function bothWays<S, M extends Envelope, E>(
  { build: built, symmetric }: { build: () => System<S, M, E>; symmetric: boolean },
  slices: number,
  stops: (slices: number) => boolean,
  change?: (copy: Copy) => Copy,
): { readonly stopped: unknown; readonly straight: unknown } {
  const { states } = explored(
    new BreadthFirstSearch(built(), { symmetry: symmetric, keepLevels: false }),
    1000,
  );
  const slice = Math.ceil(states.size / slices);
  return {
    stopped: whole(interrupted(built, symmetric, slice, stops, change)),
    straight: whole(explored(createRecordedSearch(built(), { symmetry: symmetric }), slice)),
  };
}

/** Random systems that are the same in every run of the tests, each with a moment in mid-run. */
export const fixed = [
  ...(await fc.sample(small, { seed: 1998, numRuns: 45 })),
  ...(await fc.sample(smallSymmetric, { seed: 2001, numRuns: 20 })),
  ...(await fc.sample(fc.tuple(small, Additions), { seed: 2015, numRuns: 20 })).map(
    ([{ build }, additions]) => ({
      build: () => extended(build() as never, additions),
      symmetric: false,
    }),
  ),
  ...(await fc.sample(smallSymmetricExtended, { seed: 2026, numRuns: 25 })),
] as unknown as { build: () => System; symmetric: boolean }[];

/** A search of a system that has expanded half of its states; none if it has few. */
export function halfWay({ build, symmetric }: (typeof fixed)[number]) {
  const { states } = explored(
    new BreadthFirstSearch(build(), { symmetry: symmetric, keepLevels: false }),
    1000,
  );
  const search = createRecordedSearch(build(), { symmetry: symmetric });
  while (search.cursor < states.size / 2) search.run(Math.ceil(states.size / 10));
  return states.size < 30 || search.done ? undefined : search;
}
