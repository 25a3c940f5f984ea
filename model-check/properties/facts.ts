/**
 * The tables that lead from the views of a global state to the values of facts, and from these values to the
 * results of predicates. `PropertyChecker` builds the tables.
 *
 * The fact "chosen", for example, takes a view of each acceptor's field: its votes. The tuple of these views
 * is the joint view, and a projection computes it. A *predicate* is a function of facts: a clause of an
 * invariant, or the condition of a coverage goal. Predicates that read the same facts form a *group*. A
 * *result set* lists the properties that some predicates found violated, and the coverage goals that they
 * found reached.
 */

import { IntArray } from '../containers/int-array.ts';
import { withErrorContext } from '../system/system-error.ts';
import type { Bijection } from '../tables/bijection.ts';
import { Interner, TupleInterner } from '../tables/interner.ts';
import type { ViewIds } from '../tables/view.ts';
import type { ResultSets, TrackedProperty } from './result-sets.ts';

/**
 * A *projection* maps a global state to the *joint view* of some fields, which is the tuple of their views.
 * Facts that take the same view of the same fields share a projection.
 */
export interface Projection {
  /** The name of the first fact that uses this projection, for error messages. */
  readonly name: string;
  readonly fields: readonly number[];
  /** The view of each field in `fields`. */
  readonly views: readonly ViewIds[];
  /** Interns the joint views. */
  readonly tuples: TupleInterner;
  /** The joint view in the state that was projected last. */
  readonly scratch: Int32Array;
  /** The projection that reads the images of the fields, indexed by generator of the symmetry group. */
  readonly images: Projection[];
  /** The mapping from view ids to the ids of their images, keyed by generator and by index in `fields`. */
  readonly viewRenamings: Map<string, Bijection>;
  /** The id of the joint view in the state that was projected last. */
  currentId: number;
  /**
   * The number of calls of `project` so far. A fact uses it to tell whether its last value is still current.
   */
  version: number;
}

/** A fact, with the cache of its values. */
export interface FactTable {
  readonly name: string;
  readonly projection: Projection;
  /** Computes the fact's value from the views of its fields. */
  readonly combine: (views: readonly unknown[]) => unknown;
  /**
   * The id of the fact's value, indexed by joint view id. It is -1 if the value has not been computed yet.
   */
  readonly valueIds: IntArray;
  /** Interns the fact's values. */
  readonly values: Interner<unknown>;
  /** The value that was computed last. */
  lastValue: unknown;
  /** The projection's `version` at the time when `lastValue` was computed, or -1 before the first time. */
  lastVersion: number;
}

/** Predicates that read the same facts, and are therefore tabulated together. */
export interface PredicateGroup {
  readonly facts: readonly FactTable[];
  /** The projection of all facts, or null unless they have the same one. */
  readonly sharedProjection: Projection | null;
  /** Whether to use the values that other groups have computed. A checkpoint's digest needs every call instead. */
  readonly reusesValues: boolean;
  /** Interns the tuples of the facts' value ids. */
  readonly tuples: TupleInterner;
  /** A buffer for the tuple that is being looked up. */
  readonly scratch: Int32Array;
  /**
   * The predicates. Given the facts' values, `evaluate` returns the number of steps from the checked state to
   * a violation or a coverage goal, or -1 if there is none.
   */
  readonly predicates: {
    readonly tracked: TrackedProperty;
    readonly evaluate: (values: readonly unknown[]) => number;
  }[];
  /** The combinations of joint views that the symmetry check has compared with their images. */
  readonly comparedViews: TupleInterner;
  /** The result set id, indexed by the id of a tuple of fact values. The empty result set has id 0. */
  readonly resultsByValues: IntArray;
  /**
   * The result set id, indexed by joint view id, or -1 if it has not been computed yet. This table is used
   * instead of `resultsByValues` if all facts share one projection.
   */
  readonly resultsByView: IntArray;
}

export function createFactTable(
  { name, combine }: Pick<FactTable, 'name' | 'combine'>,
  projection: Projection,
): FactTable {
  return {
    name,
    projection,
    combine,
    valueIds: new IntArray(),
    values: new Interner<unknown>(),
    lastValue: undefined,
    lastVersion: -1,
  };
}

/** Creates the group for the first predicate that reads these facts. */
export function createPredicateGroup(
  facts: readonly FactTable[],
  predicate: PredicateGroup['predicates'][number],
  reusesValues: boolean,
): PredicateGroup {
  const projection = facts[0]?.projection ?? null;
  // A predicate may read no facts, but a `TupleInterner` needs a width of at least 1.
  const width = Math.max(1, facts.length);
  return {
    facts,
    sharedProjection: facts.every((fact) => fact.projection === projection) ? projection : null,
    reusesValues,
    tuples: new TupleInterner(width),
    scratch: new Int32Array(width),
    predicates: [predicate],
    comparedViews: new TupleInterner(width),
    resultsByValues: new IntArray(),
    resultsByView: new IntArray(),
  };
}

/** Computes the joint view of a global state, and stores its id in `projection.currentId`. */
export function project(projection: Projection, locals: Int32Array): void {
  const { fields, views, scratch } = projection;
  for (let index = 0; index < fields.length; index++) {
    scratch[index] = views[index]!.ids.data[locals[fields[index]!]!]!;
  }
  projection.currentId = projection.tuples.id(scratch);
  projection.version += 1;
}

/**
 * Returns a fact's value in the state that was projected last. Calls `combine` at most once after each call
 * of `project`.
 */
export function computeFactValue(table: FactTable): unknown {
  const { projection, combine } = table;
  if (table.lastVersion === projection.version) return table.lastValue;
  const views: unknown[] = [...projection.views];
  for (let index = 0; index < views.length; index++)
    views[index] = projection.views[index]!.interner.values[projection.scratch[index]!];
  table.lastValue = combine(views);
  table.lastVersion = projection.version;
  return table.lastValue;
}

/** Returns the id of a fact's value in the state that was projected last. */
export function internFactValue(table: FactTable): number {
  const { projection, valueIds } = table;
  while (valueIds.length <= projection.currentId) valueIds.push(-1);
  let valueId = valueIds.data[projection.currentId]!;
  if (valueId === -1) {
    valueId = internNewFactValue(table);
    valueIds.data[projection.currentId] = valueId;
  }
  return valueId;
}

function internNewFactValue(table: FactTable): number {
  return withErrorContext(
    () => `the fact "${table.name}"`,
    () => table.values.id(computeFactValue(table)),
  );
}

/**
 * Marks a group's combination of joint views, in the state that was projected last, as compared with its
 * images. Returns true if the combination was not marked yet.
 */
export function markViewsCompared({ facts, comparedViews, scratch: views }: PredicateGroup): boolean {
  for (let index = 0; index < facts.length; index++) views[index] = facts[index]!.projection.currentId;
  const sizeBefore = comparedViews.size;
  // The interner gives a new tuple the next id, which equals its former size.
  return comparedViews.id(views) === sizeBefore;
}

/** Returns the id of a group's result set in the state that was projected last. */
export function findResultSet(group: PredicateGroup, resultSets: ResultSets): number {
  const { facts, resultsByView, sharedProjection: projection } = group;
  if (!projection) return findResultsByValues(group, resultSets);

  while (resultsByView.length <= projection.currentId) resultsByView.push(-1);
  let resultSetId = resultsByView.data[projection.currentId]!;
  if (resultSetId === -1) {
    // All facts share one projection, so the joint view alone determines the result. Caching by the facts'
    // values as well, as `findResultsByValues` does, would save some calls of the predicates. But the values
    // would have to be interned, which takes longer than those calls, unless another group has done so already.
    resultSetId =
      group.reusesValues && facts.every(hasInternedValue)
        ? findResultsByValues(group, resultSets)
        : evaluatePredicates(group, facts.map(computeFactValue), resultSets);
    resultsByView.data[projection.currentId] = resultSetId;
  }
  return resultSetId;
}

const hasInternedValue = ({ valueIds, projection: { currentId } }: FactTable) =>
  currentId < valueIds.length && valueIds.data[currentId] !== -1;

/** Returns the id of a group's result set, cached by the values of the group's facts. */
function findResultsByValues(group: PredicateGroup, resultSets: ResultSets): number {
  const { facts, scratch, tuples, resultsByValues } = group;
  for (let index = 0; index < facts.length; index++) scratch[index] = internFactValue(facts[index]!);
  const tupleId = tuples.id(scratch);
  // Ids are consecutive, so this holds exactly for a new tuple.
  if (tupleId === resultsByValues.length) {
    resultsByValues.push(evaluatePredicates(group, listValues(group), resultSets));
  }
  return resultsByValues.data[tupleId]!;
}

/** Returns the values whose ids are in the group's `scratch`. */
const listValues = ({ facts, scratch }: PredicateGroup) =>
  facts.map((fact, index) => fact.values.values[scratch[index]!]);

/** Evaluates a group's predicates on the values of its facts, and returns the id of the result set. */
function evaluatePredicates(
  { predicates }: PredicateGroup,
  values: readonly unknown[],
  resultSets: ResultSets,
): number {
  let id = 0;
  for (const { tracked, evaluate } of predicates) {
    const extraSteps = evaluate(values);
    if (extraSteps !== -1) id = resultSets.with(id, tracked, extraSteps);
  }
  return id;
}
