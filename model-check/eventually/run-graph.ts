/**
 * The graph in which the liveness check looks for fair cycles.
 *
 * The default network keeps every message forever, so a global state does not say which deliveries a run still
 * *owes*. A *node* therefore pairs a global state with a list of routes, in which a route occurs once for each
 * send that has not been delivered yet. A message that its recipient would ignore is delivered at once, which
 * takes it off the list. That loses no counterexample, because the message can still be delivered again later.
 */

import { IntArray } from '../containers/int-array.ts';
import type { GlobalState, Graph, Move } from '../graph/graph.ts';
import type { Envelope } from '../system/system.ts';
import { TupleInterner } from '../tables/interner.ts';
import type { EdgeLabel, FairGraph } from './fair.ts';
import type { Fairness, Route } from './fairness.ts';

/** Assigns ids to lists of integers. Id 0 is the empty list. */
class ListInterner {
  readonly lists: (readonly number[])[] = [[]];
  private readonly ids = new Map<string, number>();

  id(list: readonly number[]): number {
    if (list.length === 0) return 0;
    const key = list.join();
    const id = this.ids.get(key) ?? this.lists.push(list) - 1;
    this.ids.set(key, id);
    return id;
  }
}

/** A move that fair runs can take, with its label. */
interface LabelledMove<S, M, E> {
  readonly move: Move<S, M, E>;
  readonly label: number;
}

interface RunGraphOptions {
  /** The number of owed deliveries of one route that a node keeps. Further sends are forgiven. */
  readonly maxOwed: number;
  /** Selects the states that are not to be expanded. */
  isTerminal(state: GlobalState): boolean;
}

export class RunGraph<S, M extends Envelope, E> implements FairGraph {
  readonly initialCount: number;
  /** The steps that lead beyond a state constraint, which are not edges. An initial state there has the node -1. */
  readonly cuts: { readonly node: number; readonly next: GlobalState }[] = [];
  private readonly graph: Graph<S, M, E>;
  private readonly fairness: Fairness<S, M, E>;
  private readonly options: RunGraphOptions;
  /** Each node is the fields of a global state, followed by the id of its list in `owedLists`. */
  private readonly nodes: TupleInterner;
  private readonly scratch: Int32Array;
  private readonly owedLists = new ListInterner();
  private readonly conditionLists = new ListInterner();
  private readonly labels: EdgeLabel[] = [];
  private readonly labelsByKey = new Map<string, number>();
  /** The index in `labels` for the moves of a single actor, indexed by transition id. */
  private readonly labelsByTransition = new IntArray();
  private readonly firstEdges = new IntArray();
  private readonly targets = new IntArray();
  private readonly edgeLabels = new IntArray();
  /** The id in `conditionLists` of the enabled conditions, indexed by node. */
  private readonly enabledLists = new IntArray();
  /** The id in `conditionLists` of the conditions of owed deliveries that a full link blocks, indexed by node. */
  private readonly blockedLists = new IntArray();

  constructor(graph: Graph<S, M, E>, fairness: Fairness<S, M, E>, options: RunGraphOptions) {
    this.graph = graph;
    this.fairness = fairness;
    this.options = options;
    this.scratch = new Int32Array(graph.names.length + 2);
    this.nodes = new TupleInterner(this.scratch.length);
    for (const initial of graph.initials)
      if (graph.isWithinConstraints(initial)) this.intern(initial, []);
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

  /** Returns the move that an edge of this node stands for. Moves are not stored, so it is computed again. */
  moveOf(node: number, edge: number): Move<S, M, E> {
    const moves = this.listMoves(this.stateOf(node)).filter(({ move }) =>
      this.graph.isWithinConstraints(move.next),
    );
    return moves[edge - this.firstEdgeOf(node)]!.move;
  }

  /** Expands the next node. Nodes are expanded in the order of their ids, which is breadth first. */
  expandNext(): void {
    const { fairness, graph } = this;
    const node = this.enabledLists.length;
    const state = this.nodes.tuple(node);
    const owed = this.owedLists.lists[state.pop() as number]!;
    const enabled = new Set<number>();

    for (const { move, label } of this.options.isTerminal(state) ? [] : this.listMoves(state)) {
      for (const transition of move.transitions) {
        const { conditions, receives, isDueDelivery } = fairness.meaningOf(transition);
        for (const condition of conditions) enabled.add(condition);
        if (receives && isDueDelivery && (owed.includes(receives.id) || this.isWaiting(receives, state)))
          enabled.add(receives.arrives);
      }
      if (!graph.isWithinConstraints(move.next)) this.cuts.push({ node, next: move.next });
      else {
        this.targets.push(this.intern(move.next, this.owedAfter(owed, move)));
        this.edgeLabels.push(label);
      }
    }
    this.firstEdges.push(this.targets.length);
    this.enabledLists.push(this.conditionLists.id([...enabled]));
    const blocked = owed.map((id) => fairness.routes[id]!.arrives).filter((id) => !enabled.has(id));
    this.blockedLists.push(blocked.length === 0 ? 0 : this.conditionLists.id([...new Set(blocked)]));
  }

  /** Returns whether a receivable message must arrive, for another reason than an owed delivery. */
  private isWaiting(route: Route<M>, state: GlobalState): boolean {
    if (route.link) return true;
    return route.delivery === 'retransmitted' && this.fairness.isInsistent(route, state[route.recipient]!);
  }

  /** Returns the moves that matter for fair runs. */
  private listMoves(state: GlobalState): LabelledMove<S, M, E>[] {
    const moves: LabelledMove<S, M, E>[] = [];
    for (const move of this.graph.moves(state)) {
      const transition = move.transitions[0]!;
      const { hasSent, receives, drops } = this.fairness.meaningOf(transition);
      if (drops?.delivery === 'reliable') continue;
      // Under fair loss, even a delivery without effect shows that the message gets through.
      const matters =
        hasSent || receives?.delivery === 'fair-loss' || move.next.some((id, field) => id !== state[field]);
      if (matters) moves.push({ move, label: this.labelFor(move) });
    }
    return moves;
  }

  /** Returns the index in `labels` of a move's label. */
  private labelFor({ transitions }: Move<S, M, E>): number {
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
    const key = `${takes} ${requests}`;
    const label = this.labelsByKey.get(key) ?? this.labels.push({ takes, requests }) - 1;
    this.labelsByKey.set(key, label);
    return label;
  }

  /** Returns the owed deliveries after a move, in ascending order. */
  private owedAfter(owed: readonly number[], { transitions, next }: Move<S, M, E>): readonly number[] {
    const { fairness } = this;
    // Only the first actor of a step receives or sends.
    const { receives, sends } = fairness.meaningOf(transitions[0]!);
    if (owed.length === 0 && sends.length === 0) return owed;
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

  private intern(state: GlobalState, owed: readonly number[]): number {
    this.scratch.set(state);
    this.scratch[state.length] = this.owedLists.id(owed);
    return this.nodes.id(this.scratch);
  }
}
