import type { Envelope, LocalStep } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { GlobalState, Graph } from './graph.ts';

export interface Edge<S, M, E> {
  /** The local steps of the edge. There are several only when actors step together. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The id of the state that the edge leads to. */
  readonly to: number;
}

/**
 * A lazy breadth-first search of a `Graph`, which keeps all states and their parents in memory. States get
 * ids in the order of their discovery. Iterating over the search expands one state at a time, in the order
 * of the ids, and yields the outgoing edges of that state.
 */
export class Exploration<S, M extends Envelope, E> {
  /** The states found so far, indexed by id. */
  readonly states: GlobalState[] = [];
  /** The id of each state, keyed by the state's integers, joined by commas. */
  private readonly stateIds = new Map<string, number>();
  /** The edge by which each state was first found, indexed by state id. Initial states have no entry. */
  private readonly parents: { readonly from: number; readonly edge: Edge<S, M, E> }[] = [];
  /** The number of distinct initial states. They have the lowest ids. */
  private readonly initialCount: number;
  private readonly graph: Graph<S, M, E>;
  private readonly maxStates: number;
  private readonly isTerminal: (state: GlobalState) => boolean;

  /**
   * @param maxStates the search ends once it has found more than this number of states
   * @param isTerminal selects the states that are not to be expanded
   */
  constructor(
    graph: Graph<S, M, E>,
    maxStates: number,
    isTerminal: (state: GlobalState) => boolean = () => false,
  ) {
    // The negated comparison also rejects NaN.
    if (!(maxStates >= 0))
      throw new SystemError(`maximum number of states: ${maxStates}: expected a non-negative number`);
    this.graph = graph;
    this.maxStates = maxStates;
    this.isTerminal = isTerminal;
    for (const initial of graph.initials) this.intern(initial);
    this.initialCount = this.states.length;
  }

  /** Whether the search has exceeded `maxStates`, so that some states may be unexplored. */
  get isTruncated(): boolean {
    return this.states.length > this.maxStates;
  }

  *[Symbol.iterator](): Generator<readonly Edge<S, M, E>[]> {
    for (let id = 0; id < this.states.length && !this.isTruncated; id++) yield this.expand(id);
  }

  /** Returns the edges of a shortest run from an initial state to a state. */
  pathTo(stateId: number): Edge<S, M, E>[] {
    return [stateId, ...this.ancestorsOf(stateId)].flatMap((id) => this.parents[id]?.edge ?? []).reverse();
  }

  /**
   * Returns the ids of the earlier states on `pathTo(stateId)`, from the parent back to the initial state.
   */
  ancestorsOf(stateId: number): number[] {
    const ancestorIds: number[] = [];
    for (let parent = this.parents[stateId]; parent; parent = this.parents[parent.from])
      ancestorIds.push(parent.from);
    return ancestorIds;
  }

  /**
   * Searches for a shortest run whose last step satisfies `matches`, which receives the states before and
   * after the step. Returns undefined if none is found.
   */
  findRun(matches: (from: GlobalState, to: GlobalState) => boolean): Edge<S, M, E>[] | undefined {
    let stateId = 0;
    for (const edges of this) {
      const state = this.states[stateId]!;
      const lastEdge = edges.find(({ to }) => matches(state, this.states[to]!));
      if (lastEdge) return [...this.pathTo(stateId), lastEdge];
      stateId += 1;
    }
    return undefined;
  }

  /** Returns the outgoing edges of a state, and records the successors that are new. */
  private expand(from: number): readonly Edge<S, M, E>[] {
    const state = this.states[from]!;
    if (this.isTerminal(state)) return [];
    // A move is an enabled step together with the state that it leads to.
    const edges = this.graph.moves(state).map(({ steps, next }) => ({ steps, to: this.intern(next) }));
    for (const edge of edges) if (edge.to >= this.initialCount) this.parents[edge.to] ??= { from, edge };
    return edges;
  }

  /** Returns the id of a state, and adds the state if it is new. */
  private intern(state: GlobalState): number {
    return this.stateIds.getOrInsertComputed(state.join(), () => this.states.push(state) - 1);
  }
}
