/** Lets the general search, whose states are frozen values, look up the runs of handlers in tries. */
import { IntArray } from '../containers/int-array.ts';
import type { Reuse } from '../purity/reuse.ts';
import { ShapeChange, Slots } from './slots.ts';
import { type Routine, swapChanges, type Trie, Tries } from './tries.ts';

const instances = new WeakMap<Reuse, StateTries>();

export class StateTries {
  private readonly slots = new Slots();
  private readonly tries: Tries;
  /** The index of each actor in `slots`, keyed by any object that stands for the actor. */
  private readonly actors = new Map<object, number>();
  private vector = new Int32Array(0);
  /** The state of each actor that `vector` holds. All handlers of an actor get a state one after the other. */
  private encoded: unknown[] = [];
  private readonly changes = new IntArray();

  /** Returns the tries of one check. */
  static of(reuse: Reuse): StateTries {
    return instances.getOrInsertComputed(reuse, () => new StateTries(reuse));
  }

  private constructor(reuse: Reuse) {
    this.tries = new Tries(this.slots, reuse);
  }

  /** @param states a state of each actor, which gives a new actor its shape */
  add(place: string, owners: readonly object[], states: readonly unknown[], run: Routine['run']): Trie {
    const actors = owners.map((owner, index) =>
      this.actors.getOrInsertComputed(owner, () => this.slots.addActor([states[index]])),
    );
    if (this.vector.length < this.slots.width) {
      this.vector = new Int32Array(this.slots.width);
      this.encoded = [];
    }
    return this.tries.add({ place, actors, isReadOnly: false, run });
  }

  /**
   * Returns a value for each alternative, or undefined if the handler throws or the reuse has ended.
   *
   * @param toValue gets the result of the routine, and the states after the run unless they are unchanged
   */
  list<T>(
    trie: Trie,
    states: readonly unknown[],
    toValue: (result: number, after: unknown[] | undefined) => T,
  ): T[] | undefined {
    const { tries, slots, vector } = this;
    const { actors } = trie.routine;
    try {
      for (const [index, actor] of actors.entries()) {
        if (this.encoded[actor] !== states[index]) slots.encode(actor, states[index], vector);
        this.encoded[actor] = states[index];
      }
      tries.follow(trie, vector);
    } catch (error) {
      if (error instanceof ShapeChange) tries.merge(error.branch);
      this.encoded = [];
      return undefined;
    }
    const values = new Array<T>(tries.leaves.length);
    for (let index = 0; index < values.length; index++) {
      const leaf = tries.leaves.data[index]!;
      values[index] = toValue(tries.resultOf(leaf), this.applyLeaf(leaf, actors, states));
    }
    return values;
  }

  private applyLeaf(
    leaf: number,
    actors: readonly number[],
    states: readonly unknown[],
  ): unknown[] | undefined {
    const { changes, vector, slots } = this;
    changes.length = 0;
    this.tries.appendChanges(leaf, vector, changes);
    if (changes.length === 0) return undefined;
    swapChanges(changes.data, 0, changes.length, vector);
    const after = actors.map((actor, index) => slots.decode(actor, vector, states[index]));
    swapChanges(changes.data, 0, changes.length, vector);
    return after;
  }
}
