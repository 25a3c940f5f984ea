/** A sleep set is a 32-bit word with one bit per element. */
const MAX_ELEMENTS = 32;

/**
 * An element of a sleep set. It stands for all steps of one step source: an actor's internal steps, a joint
 * step, or the deliveries from one sender to one recipient.
 */
export interface SleepSetElement {
  /** The index of the actor that takes the steps. */
  readonly actor: number;
  /**
   * The actors that a joint step reads, or none for other sources. A step of one of these actors may disable
   * or change the steps.
   */
  readonly readActors: readonly number[];
  /**
   * The sort key for the order in which the search tries the sources in a state. Internal steps and joint
   * steps have rank 0, and are tried in the order in which they were added. Deliveries have higher ranks.
   */
  readonly rank: number;
  /** The mask of the element's bit. It is 0 if all bits were taken, and then the source never sleeps. */
  readonly bit: number;
  /** The bit set of the elements that come earlier in the order of exploration. */
  earlierBits: number;
  /**
   * The bit set of the elements whose steps cannot disable or change the steps of this source. These are the
   * elements of all actors except `actor` and the `readActors`.
   */
  independentBits: number;
}

/**
 * Assigns the bits of sleep sets to step sources, and tracks which sources are independent.
 *
 * Sleep sets (Godefroid) are a partial-order reduction that leaves out transitions but no states
 * (model-check/reductions.md). Two independent steps lead to the same state in either order, so one order suffices.
 * A state's sleep set holds the sources whose steps need not be tried there, because another order of the
 * same steps reaches the same states. Such a source is said to *sleep*.
 */
export class SleepSets {
  /** All elements, sorted by rank. */
  private readonly elements: SleepSetElement[] = [];
  /** The bit set of each actor's elements, indexed by actor. */
  private readonly bitsByActor: number[];

  constructor(actorCount: number) {
    this.bitsByActor = Array.from({ length: actorCount }, () => 0);
  }

  /** Returns whether any element satisfies the predicate. */
  some(predicate: (element: SleepSetElement) => boolean): boolean {
    return this.elements.some(predicate);
  }

  /**
   * Adds an element for a new step source, and updates the bit sets of all elements. `reads` becomes the
   * element's `readActors`.
   */
  add(actor: number, rank: number, reads: readonly number[] = []): SleepSetElement {
    const bit = this.elements.length < MAX_ELEMENTS ? 1 << this.elements.length : 0;
    const added: SleepSetElement = {
      actor,
      rank,
      readActors: reads,
      bit,
      earlierBits: 0,
      independentBits: 0,
    };
    this.elements.push(added);
    this.elements.sort((a, b) => a.rank - b.rank);
    this.bitsByActor[actor] = this.bitsByActor[actor]! | bit;

    let earlierBits = 0;
    for (const element of this.elements) {
      element.earlierBits = earlierBits;
      earlierBits |= element.bit;
      // Collect the elements of the source's own actor and of the actors that it reads, and take the
      // complement.
      element.independentBits = ~[element.actor, ...element.readActors].reduce(
        (bits, dependentActor) => bits | this.bitsByActor[dependentActor]!,
        0,
      );
    }
    return added;
  }
}
