/** Checks that facts and predicates are symmetric. checked-symmetry.ts decides when these checks run. */

import type { PredicateGroup, Projection } from '../properties/facts.ts';
import type { TrackedProperty } from '../properties/result-sets.ts';
import { Bijection, type Renaming } from '../tables/bijection.ts';

/** The part of a `PropertyChecker` that these checks read. */
interface PropertyTables {
  readonly projections: readonly Projection[];
  readonly groups: readonly PredicateGroup[];
}

/** Returns a key that is equal for two lists if they contain the same integers in any order. */
const toSortedKey = (integers: readonly number[]) => [...integers].sort((a, b) => a - b).join();

/**
 * Pairs each projection with its image under a generator, which is the projection that reads the renamed
 * fields, and stores the pairing in `projection.images`. If several projections read the same fields, the
 * first is paired with the first that reads the renamed fields, and so on. Then checks that a property which
 * reads some projections in one predicate also has a predicate that reads their images.
 *
 * @param generator the index of the generator
 * @param fieldPermutation the field to which the generator moves each field
 * @returns the name of a property or coverage goal that has no such predicate, or undefined
 */
export function pairProjectionsWithImages(
  { projections, groups }: PropertyTables,
  generator: number,
  fieldPermutation: Int32Array,
): string | undefined {
  const findProjectionsOver = (fields: readonly number[]) =>
    projections.filter((projection) => toSortedKey(projection.fields) === toSortedKey(fields));
  for (const projection of projections) {
    const imageProjections = findProjectionsOver(projection.fields.map((field) => fieldPermutation[field]!));
    const counterpart = imageProjections[findProjectionsOver(projection.fields).indexOf(projection)];
    if (counterpart) projection.images[generator] = counterpart;
  }

  // A projection without an image counts as -1, so that no group matches the key.
  const toProjectionsKey = (projectionList: readonly (Projection | undefined)[]) =>
    toSortedKey(projectionList.map((projection) => (projection ? projections.indexOf(projection) : -1)));
  for (const { facts, predicates } of groups) {
    const imagesKey = toProjectionsKey(facts.map(({ projection }) => projection.images[generator]));
    const readsImages = (tracked: TrackedProperty) =>
      groups.some(
        (group) =>
          group.predicates.some((predicate) => predicate.tracked === tracked) &&
          toProjectionsKey(group.facts.map(({ projection }) => projection)) === imagesKey,
      );
    const unmatched = predicates.find(({ tracked }) => !readsImages(tracked));
    if (unmatched) return unmatched.tracked.name;
  }
  return undefined;
}

/**
 * Checks that facts treat a local state and its image alike: two local states must have the same view exactly
 * if their images have the same view. `localId` is a local state of `actor`, and `imageId` is its image under
 * the generator, a local state of `imageActor`.
 *
 * @returns the name of a fact that breaks this rule, or undefined
 */
export function findAsymmetricFact(
  { projections }: PropertyTables,
  { generator, actor, local: localId, targetActor: imageActor, image: imageId }: Renaming,
): string | undefined {
  for (const { name, fields, views, images, viewRenamings } of projections) {
    const fieldIndex = fields.indexOf(actor);
    if (fieldIndex === -1) continue;
    const counterpart = images[generator];
    const imageFieldIndex = counterpart?.fields.indexOf(imageActor) ?? -1;
    // For each generator and field, a bijection records which view id has been renamed to which so far.
    // `tryRelate` adds a pair, and returns false if an earlier pair contradicts it.
    const bijection = viewRenamings.getOrInsertComputed(`${generator} ${fieldIndex}`, () => new Bijection());
    const viewId = views[fieldIndex]?.ids.data[localId];
    const imageViewId = counterpart?.views[imageFieldIndex]?.ids.data[imageId];
    if (!bijection.tryRelate(viewId as number, imageViewId as number)) return name;
  }
  return undefined;
}
