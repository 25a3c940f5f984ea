/**
 * Copies renamed local states to the kernel's memory.
 *
 * Local states and their images are given by their ids. The tables store each image plus 1, so that 0 means
 * "not computed yet".
 *
 * Here, an ordered link counts as an actor. The representative of an orbit is the renamed state that is
 * smallest when compared field by field, so its first field holds the least possible image.
 */

import { upTo } from '../containers/int-array.ts';
import type { KernelExports } from './instance.ts';
import type { SymmetryGroup } from './search.ts';
import { GrowingArray, type TableAllocator } from './space.ts';

/** For one actor that symmetries can move to the first field, the smallest values that this field can get. */
interface LeastImages {
  readonly actor: number;
  /** The symmetries that move the actor to the first field. */
  readonly symmetries: readonly number[];
  /**
   * A row for each local state: its least image under these symmetries, and the symmetries that give this
   * image.
   */
  readonly rows: GrowingArray;
}

/**
 * The number of words before the list of symmetries in a row: the least image, and the length of the list.
 */
const ROW_HEADER_WORDS = 2;

/**
 * Maintains the kernel's tables for symmetry reduction. `assembly/orbit.ts` reads the tables and documents
 * their layout.
 */
export class ImageTables {
  private readonly words: Int32Array;
  private readonly group: SymmetryGroup;
  /** Returns the number of local states that a field has had so far. */
  private readonly countValues: (field: number) => number;
  /** A table for each actor, with a row for each local state and a word for each symmetry. */
  private readonly rows: readonly GrowingArray[];
  private readonly leastImages: readonly LeastImages[];
  /** For each actor, the local states that have gained images since the last update. */
  private readonly changed: readonly Set<number>[];

  constructor(
    space: TableAllocator,
    exports: KernelExports,
    group: SymmetryGroup,
    countValues: (field: number) => number,
  ) {
    // `order` is the number of symmetries, and `actors` the number of fields that they rename.
    const { order, actors, origins } = group;
    // `origins[symmetry][0]` is the actor that a symmetry moves to the first field. Each of these actors is
    // moved there by the same number of symmetries, which bounds the length of a row.
    const firstActors = [...new Set(origins.map((originFields) => originFields[0]!))];
    const width = ROW_HEADER_WORDS + order / firstActors.length;
    this.words = space.words;
    this.group = group;
    this.countValues = countValues;
    this.rows = upTo(actors).map(() => new GrowingArray(space, order));
    this.changed = upTo(actors).map(() => new Set());
    this.leastImages = firstActors.map((actor) => ({
      actor,
      symmetries: upTo(order).filter((symmetry) => origins[symmetry]?.[0] === actor),
      rows: new GrowingArray(space, width),
    }));

    // Fields in `origins` and symmetries in rows are stored times 4, as byte offsets.
    exports.groupOrder.value = order;
    exports.renamedFieldCount.value = actors;
    exports.images.value = space.store(this.rows.map(({ handle }) => handle));
    exports.leastImages.value = space.store(
      this.leastImages.flatMap(({ actor, rows }) => [actor, rows.handle]),
    );
    exports.leastImageCount.value = firstActors.length;
    exports.leastImageSize.value = 4 * width;
    exports.origins.value = space.store(
      upTo(actors).flatMap((actor) => origins.map((originFields) => 4 * originFields[actor]!)),
    );
    exports.orbitScratch.value = space.allocateScratch(exports.localsSize.value / 4 + order);
    group.onNewImage = (actor, local) => this.changed[actor]?.add(local);
  }

  /** Copies the images that have been computed since the last update to the kernel's memory. */
  update(): void {
    const { words, group } = this;
    this.changed.forEach((locals, actor) => {
      const rows = this.rows[actor]!;
      const leastImages = this.leastImages.find((candidate) => candidate.actor === actor);
      for (let local = rows.length; local < this.countValues(actor); local++) locals.add(local);
      for (const local of locals) {
        const row = rows.rowOffset(local);
        // `known` returns the image plus 1, or 0.
        for (let symmetry = 0; symmetry < group.order; symmetry++)
          words[row + symmetry] = group.known(symmetry, actor, local);
        if (leastImages) this.updateLeastImage(leastImages, local, row);
      }
      locals.clear();
    });
  }

  /** Recomputes a local state's row of least images from its row of all images, at word offset `row`. */
  private updateLeastImage({ symmetries, rows }: LeastImages, local: number, row: number): void {
    const { words } = this;
    // An image that is not computed yet is 0, and so makes the least image "not computed" too.
    let least = Infinity;
    for (const symmetry of symmetries) least = Math.min(least, words[row + symmetry]!);
    const header = rows.rowOffset(local);
    let count = 0;
    for (const symmetry of symmetries)
      if (words[row + symmetry] === least) words[header + ROW_HEADER_WORDS + count++] = 4 * symmetry;
    words[header] = least;
    words[header + 1] = count;
  }
}
