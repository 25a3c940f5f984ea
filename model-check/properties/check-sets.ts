/** Determines which predicates must be evaluated again after a step. */

import type { IntArray } from '../containers/int-array.ts';
import { IntSetInterner } from '../containers/number-sets.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { PredicateGroup, Projection } from './facts.ts';
import { ResultCache } from './result-cache.ts';

/**
 * The predicates that must be evaluated again after a step, because the step changed a view that they read.
 */
interface CheckSet {
  /** The projections that the groups read. */
  readonly projections: readonly Projection[];
  readonly groups: readonly PredicateGroup[];
  /** Caches, for each combination of views, which properties are violated and which goals are reached. */
  readonly cache: ResultCache;
}

/**
 * Interns check sets, and computes which check set is due after a transition. A *check set* holds the
 * predicate groups that must be evaluated again after a step, because the step changed a view that they read.
 * The constructor interns the empty check set first, so id 0 means that nothing is due.
 */
export class CheckSets {
  private readonly projections: readonly Projection[];
  private readonly groups: readonly PredicateGroup[];
  private readonly sets: CheckSet[] = [];
  /** The id of each check set, keyed by the list of its groups' indexes. */
  private readonly idsByKey = new Map<string, number>();
  /** The id of the union of two check sets, keyed by their ids, or -1 if it is not computed yet. */
  private readonly unions = new PairTable();
  /** Interns the sets of projections that steps have changed. */
  private readonly changedProjectionSets = new IntSetInterner();
  /** The id of the check set that is due, keyed by the id of a set in `changedProjectionSets`. */
  private readonly checkSetByChange = new Map<number, number>();

  constructor(projections: readonly Projection[], groups: readonly PredicateGroup[]) {
    this.projections = projections;
    this.groups = groups;
    this.intern([]);
  }

  get count(): number {
    return this.sets.length;
  }

  get bytes(): number {
    return this.sets.reduce((sum, { cache }) => sum + cache.bytes, 0);
  }

  /** The id of the check set that contains every group. The initial states are checked with this set. */
  get fullSetId(): number {
    return this.intern(this.groups);
  }

  get(id: number): CheckSet {
    return this.sets[id]!;
  }

  /**
   * Returns the id of the check set that is due after `field` changes from the local state with id `from` to
   * the one with id `to`. `otherChangedFields` lists the fields that the same step may change as well, such
   * as those of observers. Every view of these fields counts as changed.
   */
  dueAfter(field: number, from: number, to: number, otherChangedFields: readonly number[]): number {
    if (from === to && otherChangedFields.length === 0) return 0;
    // The id of the set of changed projections, which starts as the empty set.
    let changeId = 0;
    for (let projectionIndex = 0; projectionIndex < this.projections.length; projectionIndex++) {
      const { fields, views } = this.projections[projectionIndex]!;
      for (let index = 0; index < fields.length; index++) {
        // `data` maps the id of a local state to the id of its view.
        const { data } = views[index]!.ids;
        if (
          (fields[index] === field && data[from] !== data[to]) ||
          otherChangedFields.includes(fields[index]!)
        )
          changeId = this.changedProjectionSets.with(changeId, projectionIndex);
      }
    }
    return this.checkSetByChange.get(changeId) ?? this.addCheckSetForChange(changeId);
  }

  /** Returns the id of the union of two check sets. */
  union(firstId: number, secondId: number): number {
    if (firstId === 0 || secondId === 0 || firstId === secondId) return Math.max(firstId, secondId);
    const cachedId = this.unions.get(firstId, secondId);
    if (cachedId !== -1) return cachedId;
    const groupsOfBoth = [...this.get(firstId).groups, ...this.get(secondId).groups];
    const union = this.intern(this.groups.filter((group) => groupsOfBoth.includes(group)));
    this.unions.set(firstId, secondId, union);
    return union;
  }

  /** Returns the id of the check set with these groups, and creates the set if it is new. */
  intern(groups: readonly PredicateGroup[]): number {
    const key = groups.map((group) => this.groups.indexOf(group)).join();
    const cachedId = this.idsByKey.get(key);
    if (cachedId !== undefined) return cachedId;

    const projections = new Set(groups.flatMap(({ facts }) => facts.map(({ projection }) => projection)));
    const viewsByField = new Map<number, IntArray[]>();
    for (const projection of projections)
      projection.fields.forEach((field, index) => {
        viewsByField.getOrInsert(field, []).push(projection.views[index]!.ids);
      });
    this.idsByKey.set(key, this.count);
    return (
      this.sets.push({ projections: [...projections], groups, cache: new ResultCache(viewsByField) }) - 1
    );
  }

  /** Computes and caches the check set of all groups that read one of the changed projections. */
  private addCheckSetForChange(changeId: number): number {
    const projections = (this.changedProjectionSets.members[changeId] as number[]).map(
      (index) => this.projections[index],
    );
    const checkSetId = this.intern(
      this.groups.filter(({ facts }) => facts.some(({ projection }) => projections.includes(projection))),
    );
    this.checkSetByChange.set(changeId, checkSetId);
    return checkSetId;
  }
}
