/** Lets the general search, whose states are frozen values, look up the runs of handlers in tries. */
import { IntArray } from '../containers/int-array.ts';
import { offerState } from '../json/canonical.ts';
import type { Reuse } from '../purity/reuse.ts';
import { TupleInterner } from '../tables/interner.ts';
import { type Part, ShapeChange, Slot, Slots } from './slots.ts';
import { type Routine, swapChanges, type Trie, Tries } from './tries.ts';

const instances = new WeakMap<Reuse, StateTries>();

export class StateTries {
  private readonly slots = new Slots();
  private readonly tries: Tries;
  /** The index of each actor in `slots`, keyed by its name. */
  private readonly actors = new Map<string, number>();
  private vector = new Int32Array(0);
  /** The state of each actor that `vector` holds. All handlers of an actor get a state one after the other. */
  private encoded: unknown[] = [];
  /** The known states of each actor. */
  private known: KnownValues[] = [];
  private readonly changes = new IntArray();

  /** Returns the tries of one check. */
  static of(reuse: Reuse): StateTries {
    return instances.getOrInsertComputed(reuse, () => new StateTries(reuse));
  }

  private constructor(reuse: Reuse) {
    this.tries = new Tries(this.slots, reuse);
  }

  /** @param states a state of each actor, which gives a new actor its shape */
  add(place: string, names: readonly string[], states: readonly unknown[], run: Routine['run']): Trie {
    const actors = names.map((name, index) =>
      this.actors.getOrInsertComputed(name, () => this.slots.addActor([states[index]])),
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
    const { tries, vector } = this;
    const { actors } = trie.routine;
    try {
      for (let index = 0; index < actors.length; index++) this.encode(actors[index]!, states[index]);
      tries.follow(trie, vector);
    } catch (error) {
      if (error instanceof ShapeChange) {
        tries.merge(error.branch);
        this.known = [];
      }
      this.encoded = [];
      return undefined;
    }
    const values = new Array<T>(tries.leaves.length);
    for (let index = 0; index < values.length; index++) {
      const leaf = tries.leaves.data[index]!;
      values[index] = toValue(tries.resultOf(leaf), this.applyLeaf(leaf, actors));
    }
    return values;
  }

  private encode(actor: number, state: unknown): void {
    const { slots, vector, encoded, known } = this;
    if (encoded[actor] === state) return;
    slots.encode(actor, state, vector, encoded[actor]);
    encoded[actor] = state;
    known[actor] ??= new KnownValues(slots.roots[actor]!, /* isState */ true);
    known[actor].idIn(vector, state);
  }

  private applyLeaf(leaf: number, actors: readonly number[]): unknown[] | undefined {
    const { changes, vector, known } = this;
    changes.length = 0;
    this.tries.appendChanges(leaf, vector, changes);
    if (changes.length === 0) return undefined;
    swapChanges(changes.data, 0, changes.length, vector);
    const after = actors.map((actor) => known[actor]!.values[known[actor]!.idIn(vector)]);
    swapChanges(changes.data, 0, changes.length, vector);
    return after;
  }
}

/**
 * Has one object for each value of a part. The tables of the search recognize such an object at once, whereas they must
 * hash and compare a new one in full.
 */
class KnownValues {
  readonly values: unknown[];
  private readonly part: Part;
  private readonly isState: boolean;
  private readonly children: readonly KnownValues[];
  private readonly ids: TupleInterner;
  /** The ids of the children in the latest call, and the id of that tuple. */
  private readonly latest: Int32Array;
  private latestId = -1;

  constructor(part: Part, isState: boolean) {
    this.part = part;
    this.isState = isState;
    this.values = part instanceof Slot ? part.values.values : [];
    this.children = part instanceof Slot ? [] : part.children.map((child) => new KnownValues(child, false));
    this.ids = new TupleInterner(this.children.length);
    this.latest = new Int32Array(this.children.length).fill(-1);
  }

  /**
   * Returns the index in `values` of the part's value in a vector.
   *
   * @param value the object that the search has for this value, which is preferred from now on
   */
  idIn(vector: Int32Array, value?: unknown): number {
    const { part, children, latest, values } = this;
    if (part instanceof Slot) return vector[part.field]!;
    let isLatest = true;
    for (let index = 0; index < children.length; index++) {
      const id = children[index]!.idIn(
        vector,
        value && (value as Record<string, unknown>)[part.keys[index]!],
      );
      isLatest &&= latest[index] === id;
      latest[index] = id;
    }
    if (!isLatest) this.latestId = this.ids.id(latest);
    if (value) values[this.latestId] = value;
    else if (this.latestId === values.length) {
      const built = part.build(children.map((child, index) => child.values[latest[index]!]));
      values.push(this.isState ? offerState(built) : built);
    }
    return this.latestId;
  }
}
