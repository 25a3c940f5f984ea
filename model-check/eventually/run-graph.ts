/**
 * The graph in which the liveness check looks for fair cycles.
 *
 * The default network keeps every message forever, so a global state does not say which deliveries a run still
 * *owes*. A *node* therefore pairs a global state with a list of routes, in which a route occurs once for each
 * send that has not been delivered yet. A message that its recipient would ignore is delivered at once, which
 * takes it off the list. That loses no counterexample, because the message can still be delivered again later.
 */

import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { GlobalState, Move } from '../graph/graph.ts';
import type { Envelope } from '../system/system.ts';
import { Interner, TupleInterner } from '../tables/interner.ts';
import type { EdgeLabel, FairGraph } from './fair.ts';
import type { Fairness, Route } from './fairness.ts';
import type { StepGraph } from './step-graph.ts';

/** Assigns ids to lists of integers. Id 0 is the empty list. */
class ListInterner {
  /** Loops over these lists are faster than over the interner's frozen copies. */
  readonly lists: (readonly number[])[] = [[]];
  private readonly nonEmpty = new Interner<readonly number[]>();

  id(list: readonly number[]): number {
    if (list.length === 0) return 0;
    const id = 1 + this.nonEmpty.id(list);
    if (id === this.lists.length) this.lists.push(list);
    return id;
  }
}

function include(list: number[], element: number): void {
  if (!list.includes(element)) list.push(element);
}

interface RunGraphOptions {
  /** The number of owed deliveries of one route that a node keeps. Further sends are forgiven. */
  readonly maxOwed: number;
  /** Selects the states that are not to be expanded. */
  isTerminal(state: ArrayLike<number>): boolean;
}

export class RunGraph<S, M extends Envelope, E> implements FairGraph {
  readonly initialCount: number;
  /** The steps that lead beyond a state constraint, which are not edges. An initial state there has the node -1. */
  readonly cuts: { readonly node: number; readonly next: GlobalState }[] = [];
  private readonly graph: StepGraph<S, M, E>;
  private readonly fairness: Fairness<S, M, E>;
  private readonly options: RunGraphOptions;
  /** Each node is the fields of a global state, followed by the id of its list in `owedLists`. */
  private readonly nodes: TupleInterner;
  /** Buffers for the node that is expanded, and for its successor. */
  private readonly current: Int32Array;
  private readonly next: Int32Array;
  private readonly owedLists = new ListInterner();
  private readonly conditionLists = new ListInterner();
  private readonly labels: EdgeLabel[] = [];
  /** Interns the labels as the ids of their two lists in `conditionLists`. */
  private readonly labelIds = new PairTable();
  /** The index in `labels` for the moves of a single actor, indexed by transition id. */
  private readonly labelsByTransition = new IntArray();
  private readonly firstEdges = new IntArray();
  private readonly targets = new IntArray();
  private readonly edgeLabels = new IntArray();
  /** The id in `conditionLists` of the enabled conditions, indexed by node. */
  private readonly enabledLists = new IntArray();
  /** The id in `conditionLists` of the conditions of owed deliveries that a full link blocks, indexed by node. */
  private readonly blockedLists = new IntArray();

  constructor(graph: StepGraph<S, M, E>, fairness: Fairness<S, M, E>, options: RunGraphOptions) {
    this.graph = graph;
    this.fairness = fairness;
    this.options = options;
    this.current = new Int32Array(graph.initials[0]!.length + 1);
    this.next = this.current.slice();
    this.nodes = new TupleInterner(this.current.length);
    for (const initial of graph.initials)
      if (graph.isWithinConstraints(initial)) this.nodes.id(Int32Array.from([...initial, /* owed */ 0]));
      else this.cuts.push({ node: -1, next: initial });
    this.initialCount = this.nodeCount;
    this.firstEdges.push(0);
  }

  get nodeCount(): number {
    return this.nodes.size;
  }

  get isComplete(): boolean {
    return this.enabledLists.length === this.nodeCount;
  }

  firstEdgeOf(node: number): number {
    return this.firstEdges.data[node]!;
  }

  targetOf(edge: number): number {
    return this.targets.data[edge]!;
  }

  labelOf(edge: number): EdgeLabel {
    return this.labels[this.edgeLabels.data[edge]!]!;
  }

  enabledAt(node: number): readonly number[] {
    return this.conditionLists.lists[this.enabledLists.data[node]!]!;
  }

  blockedAt(node: number): readonly number[] {
    return this.conditionLists.lists[this.blockedLists.data[node]!]!;
  }

  isStrong(condition: number): boolean {
    return this.fairness.isStrong[condition]!;
  }

  stateOf(node: number): GlobalState {
    return this.nodes.tuple(node).slice(0, -1);
  }

  /** Returns whether each node's state passes a test. */
  testNodes(test: (state: ArrayLike<number>) => boolean): boolean[] {
    const state = new Int32Array(this.nodes.width);
    return Array.from({ length: this.nodeCount }, (_, node) => {
      this.nodes.read(node, state);
      return test(state);
    });
  }

  /** Returns the move that an edge of this node stands for. Moves are not stored, so it is computed again. */
  moveOf(node: number, edge: number): Move<S, M, E> {
    const { graph } = this;
    const state = this.stateOf(node);
    const moves = graph
      .moves(state)
      .filter(
        ({ transitions, next }) =>
          this.applyIfRelevant(transitions, [...state]) && graph.isWithinConstraints(next),
      );
    return moves[edge - this.firstEdgeOf(node)]!;
  }

  /** Expands the next node. Nodes are expanded in the order of their ids, which is breadth first. */
  expandNext(): void {
    const { fairness, graph, conditionLists, current, next } = this;
    const node = this.enabledLists.length;
    const owedField = current.length - 1;
    this.nodes.read(node, current);
    const owed = this.owedLists.lists[current[owedField]!]!;
    const enabled: number[] = [];

    for (const transitions of this.options.isTerminal(current) ? [] : graph.listSteps(current)) {
      next.set(current);
      if (!this.applyIfRelevant(transitions, next)) continue;
      for (const transition of transitions) {
        const { conditions, receives, isDueDelivery } = fairness.meaningOf(transition);
        for (const condition of conditions) include(enabled, condition);
        if (receives && isDueDelivery && (owed.includes(receives.id) || this.isWaiting(receives, current)))
          include(enabled, receives.arrives);
      }
      if (!graph.isWithinConstraints(next)) this.cuts.push({ node, next: [...next.subarray(0, owedField)] });
      else {
        next[owedField] = this.owedLists.id(this.owedAfter(owed, transitions, next));
        this.targets.push(this.nodes.id(next));
        this.edgeLabels.push(this.labelFor(transitions));
      }
    }
    this.firstEdges.push(this.targets.length);
    this.enabledLists.push(conditionLists.id(enabled));
    const blocked: number[] = [];
    for (const id of owed) {
      const { arrives } = fairness.routes[id]!;
      if (!enabled.includes(arrives)) include(blocked, arrives);
    }
    this.blockedLists.push(conditionLists.id(blocked));
  }

  /** Returns whether a receivable message must arrive, for another reason than an owed delivery. */
  private isWaiting(route: Route<M>, state: Int32Array): boolean {
    if (route.link) return true;
    return route.delivery === 'retransmitted' && this.fairness.isInsistent(route, state[route.recipient]!);
  }

  /** Applies a step to a state in place, and returns whether the step matters for fair runs. */
  private applyIfRelevant(transitions: readonly number[], state: number[] | Int32Array): boolean {
    const isChanged = this.graph.applyStep(transitions, state);
    const { hasSent, receives, drops } = this.fairness.meaningOf(transitions[0]!);
    if (drops?.delivery === 'reliable') return false;
    // Under fair loss, even a delivery without effect shows that the message gets through.
    return isChanged || hasSent || receives?.delivery === 'fair-loss';
  }

  /** Returns the index in `labels` of a step's label. */
  private labelFor(transitions: readonly number[]): number {
    if (transitions.length === 1)
      return this.labelsByTransition.getOrCompute(transitions[0]!, () => this.internLabel(transitions));
    return this.internLabel(transitions);
  }

  private internLabel(transitions: readonly number[]): number {
    const takes: number[] = [];
    const requests: number[] = [];
    for (const transition of transitions) {
      const { conditions, sends, receives, drops } = this.fairness.meaningOf(transition);
      takes.push(...conditions);
      if (receives) takes.push(receives.arrives, receives.getsThrough);
      if (drops) takes.push(drops.arrives);
      for (const { delivery, getsThrough } of sends) if (delivery === 'fair-loss') requests.push(getsThrough);
    }
    const takesId = this.conditionLists.id(takes);
    const requestsId = this.conditionLists.id(requests);
    const known = this.labelIds.get(takesId, requestsId);
    if (known !== -1) return known;
    this.labelIds.set(takesId, requestsId, this.labels.length);
    return this.labels.push({ takes, requests }) - 1;
  }

  /** Returns the owed deliveries after a move, in ascending order. */
  private owedAfter(
    owed: readonly number[],
    transitions: readonly number[],
    next: Int32Array,
  ): readonly number[] {
    const { fairness } = this;
    // Only the first actor of a step receives or sends.
    const { receives, sends } = fairness.meaningOf(transitions[0]!);
    if (owed.length === 0 && sends.every(({ link }) => link)) return owed;
    const receivedIndex = receives ? owed.indexOf(receives.id) : -1;
    const after = owed.filter((_, index) => index !== receivedIndex);
    for (const { id, link, delivery } of sends)
      if (
        !link &&
        delivery === 'reliable' &&
        after.filter((other) => other === id).length < this.options.maxOwed
      )
        after.push(id);
    return after
      .filter((id) => {
        const route = fairness.routes[id]!;
        return fairness.isInsistent(route, next[route.recipient]!);
      })
      .sort((a, b) => a - b);
  }
}
