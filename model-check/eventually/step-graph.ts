import type { GlobalState, Graph, Move } from '../graph/graph.ts';
import type { Envelope, Property } from '../system/system.ts';

/** A run from `initial` whose `cycle` ends in the state in which it starts. */
export interface MoveLasso<S, M, E> {
  readonly initial: GlobalState;
  readonly path: readonly Move<S, M, E>[];
  readonly cycle: readonly Move<S, M, E>[];
}

/** What the liveness check needs of a graph. Its states need not have the fields of a `Graph`. */
export type StepGraph<S, M extends Envelope, E> = Pick<
  Graph<S, M, E>,
  | 'system'
  | 'names'
  | 'initials'
  | 'isWithinConstraints'
  | 'listSteps'
  | 'applyStep'
  | 'moves'
  | 'createStateTest'
  | 'stepOf'
  | 'messagesSentBy'
  | 'deliveriesOf'
>;

/** A faster graph with the same steps as a `Graph`, into whose states it can translate a run. */
export interface SubstituteGraph<S, M extends Envelope, E> extends StepGraph<S, M, E> {
  translate(lasso: MoveLasso<S, M, E>): MoveLasso<S, M, E>;
}

/**
 * Returns undefined if the substitute cannot decide these properties.
 *
 * @param declared the properties of the graph's system before they were wrapped
 */
export type SubstituteFactory = <S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  declared: readonly Property<S, M, E>[],
) => SubstituteGraph<S, M, E> | undefined;
