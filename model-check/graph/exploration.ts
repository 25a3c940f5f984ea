import type { Envelope, LocalStep } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { GlobalState, Graph } from './graph.ts';

export interface Edge<S, M, E> {
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The number of the next state. */
  readonly to: number;
}

/** A breadth-first search. Iteration yields the edges of each state, by number. */
export class Exploration<S, M extends Envelope, E> {
  /** By number. */
  readonly states: GlobalState[] = [];
  private readonly numbers = new Map<string, number>();
  /** By number: the step by which a state was found; none for an initial state. */
  private readonly parents: { readonly from: number; readonly edge: Edge<S, M, E> }[] = [];
  /** The number of distinct initial states: the first ones. */
  private readonly initials: number;
  private readonly graph: Graph<S, M, E>;
  private readonly most: number;
  private readonly isEnd: (state: GlobalState) => boolean;

  /**
   * @param most ends the search after about this number of states
   * @param isEnd states that are not expanded
   */
  constructor(graph: Graph<S, M, E>, most: number, isEnd: (state: GlobalState) => boolean = () => false) {
    if (!(most >= 0)) throw new SystemError(`${most}: expected a number of states to explore at most`);
    this.graph = graph;
    this.most = most;
    this.isEnd = isEnd;
    for (const initial of graph.initials) this.number(initial);
    this.initials = this.states.length;
  }

  /** Whether it ended at the limit. */
  get isCut(): boolean {
    return this.states.length > this.most;
  }

  *[Symbol.iterator](): Generator<readonly Edge<S, M, E>[]> {
    for (let from = 0; from < this.states.length && !this.isCut; from++) yield this.edges(from);
  }

  /** A shortest run to a state. */
  pathTo(state: number): Edge<S, M, E>[] {
    return [state, ...this.before(state)].flatMap((each) => this.parents[each]?.edge ?? []).reverse();
  }

  /** The initial state of that run. */
  startOf(state: number): GlobalState {
    return this.states[this.before(state).at(-1) ?? state] as GlobalState;
  }

  /** The predecessors on that run, the last one first. */
  before(state: number): number[] {
    const states: number[] = [];
    for (let parent = this.parents[state]; parent; parent = this.parents[parent.from])
      states.push(parent.from);
    return states;
  }

  /** A shortest run whose last step satisfies a predicate. */
  runTo(isSuch: (from: GlobalState, to: GlobalState) => boolean): Edge<S, M, E>[] | undefined {
    let from = 0;
    for (const edges of this) {
      const state = this.states[from] as GlobalState;
      const found = edges.find(({ to }) => isSuch(state, this.states[to] as GlobalState));
      if (found) return [...this.pathTo(from), found];
      from += 1;
    }
    return undefined;
  }

  private edges(from: number): readonly Edge<S, M, E>[] {
    const state = this.states[from] as GlobalState;
    if (this.isEnd(state)) return [];
    const edges = this.graph.moves(state).map(({ steps, next }) => ({ steps, to: this.number(next) }));
    for (const edge of edges) if (edge.to >= this.initials) this.parents[edge.to] ??= { from, edge };
    return edges;
  }

  private number(state: GlobalState): number {
    const key = state.join();
    const known = this.numbers.get(key) ?? this.states.push(state) - 1;
    this.numbers.set(key, known);
    return known;
  }
}
