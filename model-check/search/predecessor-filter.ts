import { capacityFor, upTo } from '../containers/int-array.ts';
import type { Envelope } from '../system/system.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';

const MAX_FILTER_BYTES = 1 << 20;

/**
 * A Bloom filter for the possible predecessors of a set of states. It speeds up the backward pass that builds
 * a counterexample.
 *
 * A step changes only the local states of the actors that take it, so a hash of all other actors is the same
 * before and after the step. For each added state and each set of actors that can take a step, the filter
 * marks the hash of the other actors.
 */
export class PredecessorFilter<S, M extends Envelope, E> {
  /**
   * The sets of actors that can take a step, alone or together. It is null with symmetry reduction, where a
   * step leads to a renamed state and the filter can rule nothing out.
   */
  private readonly actorSets: readonly (readonly number[])[] | null;
  /** The hash of each actor's local state, as computed by the latest call of `hashState`. */
  private readonly actorHashes: Int32Array;
  private readonly filter: Uint8Array;

  constructor({ symmetry, steps: { finder, actions }, fields, size }: BreadthFirstSearch<S, M, E>) {
    const groups = [...finder.crashGroups.map(({ members }) => members), ...actions.actorsByAction];
    const multiActorSets = groups.map((group) => [...new Set(group)]).filter(({ length }) => length > 1);
    this.actorSets = symmetry
      ? null
      : [...upTo(fields.actorCount).map((actor) => [actor]), ...multiActorSets];
    this.actorHashes = new Int32Array(fields.actorCount);
    // `capacityFor` returns a power of two above the number of states.
    this.filter = new Uint8Array(Math.min(MAX_FILTER_BYTES, capacityFor(size)));
  }

  /** Adds a state, so that the filter accepts all its predecessors. */
  add(locals: Int32Array): void {
    const hash = this.hashState(locals);
    for (const actors of this.actorSets ?? []) this.filter[this.slotWithout(hash, actors)] = 1;
  }

  /** Returns false only if the state certainly has no step to any of the added states. */
  mayBePredecessor(locals: Int32Array): boolean {
    const hash = this.hashState(locals);
    return this.actorSets?.some((actors) => this.filter[this.slotWithout(hash, actors)] === 1) ?? true;
  }

  /** Returns the sum of the actors' hashes, and leaves the individual hashes in `actorHashes`. */
  private hashState(locals: Int32Array): number {
    const { actorHashes } = this;
    let sum = 0;
    for (let actor = 0; actor < actorHashes.length; actor++) {
      // The multipliers are the usual mixing constants: the golden ratio, and one from MurmurHash3.
      const mixed = Math.imul(1 + locals[actor]! + (actor << 22), 0x9e3779b1);
      actorHashes[actor] = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 8;
      sum = (sum + actorHashes[actor]!) | 0;
    }
    return sum;
  }

  /**
   * Returns the index in the filter for a state's hash without some actors. The filter's length is a power of
   * two.
   */
  private slotWithout(hash: number, excludedActors: readonly number[]): number {
    let remainingHash = hash;
    for (const actor of excludedActors) remainingHash -= this.actorHashes[actor]!;
    return remainingHash & (this.filter.length - 1);
  }
}
