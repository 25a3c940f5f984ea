/**
 * Chooses the one state of each orbit that the search stores.
 *
 * A symmetry both moves the values between fields and renames each value.
 */

import type { IntArray } from '../containers/int-array.ts';
import { ABOVE_ALL_IDS, CandidateSets, type RenameValue } from './candidate-sets.ts';

/**
 * Finds the representative of a state's orbit, which is the lexicographically smallest image of the state.
 */
export class Orbits {
  /** The number of symmetries, including the identity. */
  private readonly order: number;
  /** For each field of an image, the field from which it takes its value, indexed by symmetry. */
  private readonly sourceFields: readonly Int32Array[];
  private readonly images: readonly IntArray[];
  /** A buffer for the indexes of the symmetries that may still yield the smallest image. */
  private readonly candidates: Int32Array;
  private readonly computeImage: RenameValue;
  private readonly maxScannedCandidates: number;
  readonly candidateSets: CandidateSets;

  /**
   * @param origins for each symmetry, the field from which each field of the image takes its value
   * @param images for each field, a row for each value, which has 1 plus the value's image under each symmetry. An
   * entry is 0 or missing if it is not computed yet.
   * @param computeImage computes an image that is missing
   */
  constructor(
    origins: readonly Int32Array[],
    images: readonly IntArray[],
    computeImage: RenameValue,
    maxScannedCandidates: number,
  ) {
    this.order = origins.length;
    this.sourceFields = images.map((_, field) => Int32Array.from(origins, (origin) => origin[field]!));
    this.images = images;
    this.candidates = new Int32Array(origins.length);
    this.computeImage = computeImage;
    this.maxScannedCandidates = maxScannedCandidates;
    this.candidateSets = new CandidateSets(this.order, this.sourceFields, (symmetry, field, value) =>
      this.imageOf(symmetry, field, value),
    );
  }

  /**
   * Writes the representative of a state's orbit to `into`, and returns the size of the orbit.
   *
   * The images are compared field by field. After each field, only the symmetries that give the smallest
   * value remain candidates, so most images are never computed in full. Many candidates are narrowed by table
   * look-ups, and the last few are tried one by one.
   */
  canonicalize(locals: Int32Array, into: Int32Array): number {
    const { order, candidates, candidateSets } = this;
    let field = 0;
    let set = candidateSets.wholeGroup;
    for (; field < locals.length && candidateSets.sizeOf(set) > this.maxScannedCandidates; field++)
      set = candidateSets.narrow(set, field, locals, into);
    let candidateCount = candidateSets.sizeOf(set);
    if (field < locals.length)
      for (let index = 0; index < candidateCount; index++)
        candidates[index] = candidateSets.memberAt(set, index);

    for (; field < locals.length; field++) {
      const sourceFields = this.sourceFields[field]!;
      let minValue = ABOVE_ALL_IDS;
      let keptCount = 0;
      for (let index = 0; index < candidateCount; index++) {
        const candidate = candidates[index]!;
        const sourceField = sourceFields[candidate]!;
        const value = this.imageOf(candidate, sourceField, locals[sourceField]!);
        if (value > minValue) continue;
        if (value < minValue) {
          minValue = value;
          keptCount = 0;
        }
        candidates[keptCount++] = candidate;
      }
      into[field] = minValue;
      candidateCount = keptCount;
      // Most steps lead from a representative to a representative. The identity is the first symmetry.
      if (candidateCount === 1 && candidates[0] === 0) {
        while (++field < locals.length) into[field] = locals[field]!;
      }
    }

    // The remaining candidates map the state to its representative. There are as many of them as there are
    // symmetries that leave the representative unchanged, so the orbit-stabilizer theorem gives the size.
    return order / candidateCount;
  }

  private imageOf(symmetry: number, field: number, value: number): number {
    const cached = this.images[field]!.get(this.order * value + symmetry);
    return cached > 0 ? cached - 1 : this.computeImage(symmetry, field, value);
  }
}
