/** Interns the result sets of predicates (see facts.ts). Millions of states may have the same few results. */

import { IntSetInterner } from '../containers/number-sets.ts';
import { PairTable } from '../containers/pair-table.ts';

/** A property or a coverage goal, with what the search has found out about it. */
export interface TrackedProperty {
  readonly name: string;
  /**
   * The length of the shortest known run that violates the property or reaches the goal, or -1 if there is
   * none.
   */
  depth: number;
}

/** Says that a property is violated, or that a coverage goal is reached. */
export interface PredicateResult {
  readonly tracked: TrackedProperty;
  /**
   * The number of steps from the checked state to the violation or the goal. It is 0 unless a coverage goal
   * declares, with its `extra` function, that it lies some steps beyond the state that satisfies its
   * predicate.
   */
  readonly extraSteps: number;
}

/** Gives each distinct result set an id. Id 0 is the empty set. */
export class ResultSets {
  private readonly results: PredicateResult[] = [];
  /** The index in `results`, keyed by the property or goal and then by `extraSteps`. */
  private readonly resultIndexes = new Map<TrackedProperty, Map<number, number>>();
  private readonly sets = new IntSetInterner();
  private readonly lists: (readonly PredicateResult[])[] = [];
  /** The id of the union of two sets, keyed by their ids, or -1 if it is not computed yet. */
  private readonly unions = new PairTable();

  get(id: number): readonly PredicateResult[] {
    this.lists[id] ??= this.membersOf(id).map((index) => this.results[index]!);
    return this.lists[id];
  }

  /** Returns the id of a set with one more result. */
  with(id: number, tracked: TrackedProperty, extraSteps: number): number {
    const indexes = this.resultIndexes.getOrInsertComputed(tracked, () => new Map());
    const index = indexes.getOrInsertComputed(
      extraSteps,
      () => this.results.push({ tracked, extraSteps }) - 1,
    );
    return this.sets.with(id, index);
  }

  union(firstId: number, secondId: number): number {
    if (firstId === 0 || secondId === 0 || firstId === secondId) return Math.max(firstId, secondId);
    let id = this.unions.get(firstId, secondId);
    if (id === -1) {
      id = this.membersOf(secondId).reduce((setId, index) => this.sets.with(setId, index), firstId);
      this.unions.set(firstId, secondId, id);
    }
    return id;
  }

  private membersOf(id: number): readonly number[] {
    return this.sets.members[id]!;
  }
}
