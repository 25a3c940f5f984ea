/** Looks for a fair run of a complete `RunGraph` that violates a liveness property. */

import { upTo } from '../containers/int-array.ts';
import { ComponentFinder } from '../graph/components.ts';
import type { Envelope, Liveness } from '../system/system.ts';
import { type FairComponent, findFairComponents, findFairCycle } from './fair.ts';
import type { RunGraph } from './run-graph.ts';
import type { MoveLasso, StepGraph } from './step-graph.ts';

/**
 * A run is *pending* at a node if it still has to reach the goal from there. A violating run ends in a fair cycle
 * in which it is always pending or, if the goal must stay true, again and again.
 *
 * With `whenever`, one node may be pending in some runs and not in others. The search therefore visits
 * *positions*: twice the node, plus 1 if the run is pending.
 */
export class ViolationSearch<S, M extends Envelope, E> {
  private readonly runs: RunGraph<S, M, E>;
  private readonly claim: Liveness<S, M, E>;
  private readonly isGoalState: (state: ArrayLike<number>) => boolean;
  private readonly isTriggerState: (state: ArrayLike<number>) => boolean;
  private readonly isGoal: readonly boolean[];
  /** Whether a node satisfies `whenever`. Without that predicate, every node does. */
  private readonly isTrigger: readonly boolean[];
  /** The reachable positions, in breadth-first order. */
  private readonly positions: number[] = [];
  /** The edge by which each position was first reached, and the position before it. Both are -1 at the start. */
  private readonly arrivalEdges: Int32Array;
  private readonly parents: Int32Array;

  constructor(graph: StepGraph<S, M, E>, runs: RunGraph<S, M, E>, claim: Liveness<S, M, E>) {
    this.runs = runs;
    this.claim = claim;
    this.isGoalState = graph.createStateTest(claim);
    this.isTriggerState = claim.whenever ? graph.createStateTest(claim.whenever) : () => true;
    this.isGoal = runs.testNodes(this.isGoalState);
    this.isTrigger = runs.testNodes(this.isTriggerState);
    this.arrivalEdges = new Int32Array(2 * runs.nodeCount);
    this.parents = new Int32Array(2 * runs.nodeCount).fill(UNREACHED);
    this.visitPositions();
  }

  /** Returns a violating run whose path to the cycle is as short as possible, or undefined if there is none. */
  findLasso(): MoveLasso<S, M, E> | undefined {
    const { runs } = this;
    const pendingNodes = this.positions.filter(isPending).map(nodeOf);
    const candidates = this.claim.recurrence === 'eventually-always' ? upTo(runs.nodeCount) : pendingNodes;
    const componentByNode: FairComponent[] = [];
    for (const component of findFairComponents(runs, candidates))
      for (const node of component.nodes) componentByNode[node] = component;
    const start = pendingNodes.find((node) => componentByNode[node] !== undefined);
    if (start === undefined) return undefined;

    const pathEdges: number[] = [];
    let position = 2 * start + 1;
    for (; this.parents[position] !== -1; position = this.parents[position]!)
      pathEdges.push(this.arrivalEdges[position]!);
    return {
      initial: runs.stateOf(nodeOf(position)),
      path: this.toMoves(nodeOf(position), pathEdges.reverse()),
      cycle: this.toMoves(start, findFairCycle(runs, componentByNode[start]!, start)),
    };
  }

  /** Returns whether some run leaves the state constraints while it may still violate the property. */
  isCutShort(): boolean {
    const { runs, claim, parents } = this;
    if (claim.recurrence) return runs.cuts.length > 0;
    return runs.cuts.some(
      ({ node, next }) =>
        !this.isGoalState(next) &&
        (this.isTriggerState(next) || (node !== -1 && parents[2 * node + 1] !== UNREACHED)),
    );
  }

  /**
   * Returns whether a run can get into a part of the graph that it can neither leave nor stay in fairly. No fair run
   * goes there, so a verdict of `holds` would say nothing about those states.
   */
  hasUnfairTrap(): boolean {
    const { runs } = this;
    const nodes = upTo(runs.nodeCount);
    const exits = new Set([
      ...findFairComponents(runs, nodes).flatMap((component) => component.nodes),
      ...runs.cuts.map(({ node }) => node),
    ]);
    const successorsOf = (node: number) =>
      upTo(runs.firstEdgeOf(node + 1) - runs.firstEdgeOf(node)).map((index) =>
        runs.targetOf(runs.firstEdgeOf(node) + index),
      );
    return new ComponentFinder(runs.nodeCount).find(nodes, successorsOf).some((members) => {
      const memberSet = new Set(members);
      return members.every(
        (node) => !exits.has(node) && successorsOf(node).every((next) => memberSet.has(next)),
      );
    });
  }

  /** Returns why the property holds without any fairness, if no run is ever pending. */
  explainTriviality(): string | undefined {
    const { whenever, recurrence } = this.claim;
    if (this.positions.some(isPending)) return undefined;
    if (recurrence) return 'its goal is true in every state';
    if (!whenever)
      return 'its goal is true in every initial state; to require the goal after something has happened, use a leads-to property';
    return this.isTrigger.includes(true)
      ? 'its goal is already true whenever its condition is'
      : 'its condition is never true';
  }

  private visitPositions(): void {
    const { runs, positions, parents } = this;
    const visit = (node: number, parent: number, edge: number) => {
      const wasPending = parent !== -1 && isPending(parent);
      const position = 2 * node + Number(!this.isGoal[node] && (wasPending || this.isTrigger[node]!));
      if (parents[position] !== UNREACHED) return;
      parents[position] = parent;
      this.arrivalEdges[position] = edge;
      positions.push(position);
    };
    for (let node = 0; node < runs.initialCount; node++) visit(node, -1, -1);
    // `positions` grows during the loop, and so serves as the queue.
    for (const position of positions) {
      const node = nodeOf(position);
      for (let edge = runs.firstEdgeOf(node); edge < runs.firstEdgeOf(node + 1); edge++)
        visit(runs.targetOf(edge), position, edge);
    }
  }

  private toMoves(start: number, edges: readonly number[]) {
    const { runs } = this;
    return edges.map((edge, index) =>
      runs.moveOf(index === 0 ? start : runs.targetOf(edges[index - 1]!), edge),
    );
  }
}

const UNREACHED = -2;
const nodeOf = (position: number) => position >> 1;
const isPending = (position: number) => (position & 1) === 1;
