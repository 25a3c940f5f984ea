/**
 * Finds strongly connected components with Tarjan's algorithm. One instance serves many searches in subgraphs of
 * the same graph, so that each search costs time only for its own nodes. Nodes are integers below `nodeCount`.
 */
export class ComponentFinder {
  /** The position of each node in the depth-first order, starting at 1, or one of the two values below. */
  private readonly order: Int32Array;
  /** The smallest position of an unfinished node that is known to be reachable from each node. */
  private readonly lowLinks: Int32Array;

  constructor(nodeCount: number) {
    this.order = new Int32Array(nodeCount);
    this.lowLinks = new Int32Array(nodeCount);
  }

  /** Returns the components of the subgraph that consists of `nodes`. Edges to other nodes are ignored. */
  find(nodes: readonly number[], successorsOf: (node: number) => number[]): number[][] {
    const { order, lowLinks } = this;
    for (const node of nodes) order[node] = UNVISITED;
    const components: number[][] = [];
    const unfinished: number[] = [];
    // An explicit stack keeps long paths off the call stack.
    const path: { node: number; successors: number[] }[] = [];
    let position = 0;
    const enter = (node: number) => {
      position += 1;
      order[node] = position;
      lowLinks[node] = position;
      unfinished.push(node);
      path.push({ node, successors: successorsOf(node) });
    };
    const lower = (node: number, candidate: number) => {
      if (candidate < lowLinks[node]!) lowLinks[node] = candidate;
    };

    for (const root of nodes) {
      if (order[root] === UNVISITED) enter(root);
      for (let top = path.at(-1); top; top = path.at(-1)) {
        const { node, successors } = top;
        const successor = successors.pop();
        if (successor !== undefined) {
          if (order[successor] === UNVISITED) enter(successor);
          else if (order[successor] !== IGNORED) lower(node, order[successor]!);
          continue;
        }
        path.pop();
        if (lowLinks[node] !== order[node]) {
          lower((path.at(-1) as typeof top).node, lowLinks[node]!);
          continue;
        }
        const members = unfinished.splice(unfinished.lastIndexOf(node));
        for (const member of members) order[member] = IGNORED;
        components.push(members);
      }
    }
    return components;
  }
}

/** Marks a node that is outside the subgraph, or whose component is complete. */
const IGNORED = 0;
const UNVISITED = -1;
