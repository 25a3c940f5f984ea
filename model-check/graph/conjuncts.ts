import type { Clause, Envelope, Property } from '../system/system.ts';
import { Interner } from '../tables/interner.ts';
import { type GlobalState, type Graph, memoized } from './graph.ts';

/** A clause of a property, as a predicate on global states. */
export interface Conjunct {
  readonly name: string;
  /** The indices in a global state that it reads. */
  readonly places: readonly number[];
  /** The violation in words, if it is violated. */
  broken(state: GlobalState): string | undefined;
}

export function conjunctsOf<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  properties: readonly Property<S, M, E>[],
): Conjunct[] {
  return properties.flatMap(({ name, clauses = [] }) =>
    clauses.map((clause) => ({
      name,
      places: [...new Set(clause.facts.flatMap((fact) => graph.placesOf(fact)))],
      broken: memoizedClause(graph, clause),
    })),
  );
}

/** Evaluated once for each combination of facts. */
function memoizedClause<S, M extends Envelope, E>(graph: Graph<S, M, E>, { facts, check }: Clause<S, M>) {
  const values = new Interner<unknown>();
  const readers = facts.map((fact) => graph.reader(fact, (value) => values.id(value)));
  const wrong = memoized((...ids) => check(...ids.map((id) => values.values[id])));
  return (state: GlobalState) => wrong(...readers.map((read) => read(state)));
}
