/** Compares the representatives and the distinct images with the result of applying every renaming. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { upTo } from '../../../model-check/containers/int-array.ts';
import { CandidateSets } from '../../../model-check/symmetry/candidate-sets.ts';
import { DistinctImages } from '../../../model-check/symmetry/distinct-images.ts';
import { Orbits } from '../../../model-check/symmetry/orbits.ts';
import { generateGroup, listSourceFields } from '../../../model-check/symmetry/permutations.ts';
import { ValueImages } from '../../../model-check/symmetry/value-images.ts';
import type { Permutation } from '../../../model-check/system/system.ts';
import { DEFAULT_TUNING } from '../../../model-check/tables/tuning.ts';

const ACTORS = 5;
/** A state has a field that stays in place, and two fields for each actor. */
const FIELDS = 1 + 2 * ACTORS;
/** The values below `ACTORS` name an actor, and the other two are never renamed. */
const VALUES = ACTORS + 2;

const shuffled = (length: number) => fc.shuffledSubarray(upTo(length), { minLength: length });
const forEachField = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: FIELDS, maxLength: FIELDS });
/** One value is frequent, so that many renamings tie. */
const Value = fc.oneof({ arbitrary: fc.constant(ACTORS), weight: 3 }, fc.nat(VALUES - 1));

const samples = (
  await fc.sample(
    fc.noBias(
      fc.record({
        permutations: fc.array(shuffled(ACTORS), { minLength: 1, maxLength: 3 }),
        // As in a search, each field numbers its values in its own order.
        ids: forEachField(shuffled(VALUES)),
        values: fc.array(forEachField(Value), { minLength: 20, maxLength: 20 }),
      }),
    ),
    { seed: 1998, numRuns: 40 },
  )
).map(({ permutations, ids, values }) => {
  const { group, generators } = generateGroup(
    permutations.map((images) => Object.fromEntries(images.map((image, actor) => [actor, String(image)]))),
  );
  const renameId = (permutation: Permutation, field: number, id: number) => {
    const value = ids[field]!.indexOf(id);
    return ids[moveField(permutation, field)]![Number(permutation[value] ?? value)]!;
  };
  const renameState = (permutation: Permutation, state: Int32Array) => {
    const image = upTo(FIELDS);
    for (const [field, id] of state.entries())
      image[moveField(permutation, field)] = renameId(permutation, field, id);
    return image;
  };
  const states = values.map((row) => {
    const state = Int32Array.from(row, (value, field) => ids[field]![value]!);
    // Every id is one digit, so the texts sort as the states do.
    return {
      state,
      orbit: [...new Set(group.map(({ permutation }) => renameState(permutation, state).join()))],
    };
  });
  return { group, generators, renameId, renameState, states };
});

function moveField(permutation: Permutation, field: number): number {
  const actor = (field - 1) % ACTORS;
  return field === 0 ? 0 : field - actor + Number(permutation[actor]);
}

function compareRepresentatives(maxScannedCandidates: number) {
  const counts = { compared: 0, wrongStates: 0, wrongSizes: 0 };
  for (const { group, generators, renameId, states } of samples) {
    const renamers = generators.map((permutation) => ({
      toField: Int32Array.from(upTo(FIELDS), (field) => moveField(permutation, field)),
      renameLocal: (field: number, id: number) => renameId(permutation, field, id),
    }));
    const orbits = new Orbits(
      group.length,
      listSourceFields(group, renamers, FIELDS),
      new ValueImages(group, renamers, FIELDS),
      maxScannedCandidates,
    );
    for (const { state, orbit } of states) {
      const representative = new Int32Array(FIELDS);
      if (orbits.canonicalize(state, representative) !== orbit.length) counts.wrongSizes += 1;
      if (representative.join() !== [...orbit].sort()[0]) counts.wrongStates += 1;
      counts.compared += 1;
    }
  }
  return counts;
}

afterEach(() => vi.restoreAllMocks());

test.each([0, 3, DEFAULT_TUNING.maxScannedCandidates])(
  'the representative is the least of all images, if up to %i candidates are scanned',
  (maxScanned) => {
    expect(compareRepresentatives(maxScanned)).toEqual({ compared: 800, wrongStates: 0, wrongSizes: 0 });
  },
);

test('the comparison notices if candidates that tie are dropped', () => {
  vi.spyOn(CandidateSets.prototype, 'unite').mockImplementation((left) => left);
  const { wrongStates, wrongSizes } = compareRepresentatives(DEFAULT_TUNING.maxScannedCandidates);
  expect(wrongStates).toBeGreaterThan(0);
  expect(wrongSizes).toBeGreaterThan(0);
});

test('the distinct images are all images, each once, in the order of the symmetries', () => {
  expect.assertions(800);
  for (const { group, generators, renameState, states } of samples) {
    const images = new DistinctImages(group, generators.length, FIELDS, (generator, state, into) =>
      into.set(renameState(generators[generator]!, state)),
    );
    for (const { state, orbit } of states) {
      const visited: string[] = [];
      const returned = images.visitAll(state, (image) => {
        visited.push(image.join());
      });
      expect([visited, returned.map((image) => image.join())]).toEqual([orbit, orbit]);
    }
  }
});
