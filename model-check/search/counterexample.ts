/**
 * Reconstructs a shortest run to a violation. path.ts describes that run for the report.
 *
 * States have no pointers to their parents, so the levels are read again. A backward pass marks the states that lead
 * to a violation. A forward pass then chooses, at each level, the first step to a marked state in the order of
 * `compareSteps`. The counterexample therefore does not depend on the order of the search.
 */

import { IntArray, upTo } from '../containers/int-array.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import { StateSet } from '../states/state-set.ts';
import type { Envelope } from '../system/system.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';
import { compareSteps, type Path, type TakenStep } from './path.ts';
import { PredecessorFilter } from './predecessor-filter.ts';
import type { SystemTables } from './system-tables.ts';

/** The steps with which a path may end, whichever state they lead to. */
interface LastStep {
  /** Returns whether the path may end with this step, taken in the state `from`. */
  includes(taken: TakenStep, from: Int32Array): boolean;
  /** Returns false only if an expanded state certainly has no such step. */
  mayStartIn(locals: Int32Array): boolean;
}

/** Describes where a path must end, and through which states it may pass. */
interface PathTarget {
  /** The length of the path. */
  readonly depth: number;
  /**
   * Visits the states of a level. In the last level, it suffices to visit the states that may end the path.
   */
  forEachState(depth: number, visit: (locals: Int32Array) => void): void;
  /** Returns whether the path may end in this state of the last level. */
  isEndState(locals: Int32Array): boolean;
  /** Present if the path may also end with certain steps, as it does for a property of steps. */
  readonly lastStep?: LastStep | undefined;
}

/** Finds the shortest path to the violation of a property. `property.depth` is its length. */
export function findPathToViolation<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
): Path {
  return findShortestPath(search, describeViolation(search, property));
}

/**
 * Makes only the forward pass, for a search that marks the states itself. Returns undefined if the marks lead to no
 * violation.
 */
export function walkToViolation<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
  isMarked: (locals: Int32Array, depth: number) => boolean,
): Path | undefined {
  const target = describeViolation(search, property);
  const path = new PathFinder(search, target, isMarked).walkForwards();
  if (!path) return undefined;
  const last = path.steps.at(-1);
  if (last && target.lastStep?.includes(last.taken, last.from)) return path;
  return target.isEndState(last ? search.successor(last.from, last.taken) : path.initial) ? path : undefined;
}

function describeViolation<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
): PathTarget {
  const { checker, globalChecks } = search;
  return {
    depth: property.depth,
    // Before the last level, visit only the expanded states, since only their steps have been tabulated.
    forEachState: (depth, visit) =>
      search.forEachState(depth, /* onlyExpanded */ depth < property.depth, visit),
    isEndState: (locals) =>
      checker.isViolatedIn(property, locals) || globalChecks.isDeadlock(property, locals),
    lastStep: findViolatingSteps(search, property),
  };
}

/** Returns the steps that violate a property, or undefined if the property is only about states. */
function findViolatingSteps<S, M extends Envelope, E>(
  { checker, globalChecks, tabulation }: SystemTables<S, M, E>,
  property: TrackedProperty,
): LastStep | undefined {
  const { step, globalStep } = checker.definitionOf(property);
  if (globalStep) {
    return {
      includes: (taken, from) => globalChecks.describeStepViolation(property, from, taken) !== undefined,
      mayStartIn: () => true,
    };
  }
  if (!step) return undefined;

  // 1 if the transition violates the property, or else 0, indexed by transition id.
  const violationCache = new IntArray();
  const violates = (id: number) =>
    violationCache.getOrCompute(id, () =>
      Number(checker.isViolatedBy(property, tabulation.transitionOf(id))),
    ) === 1;
  const startsByActor = tabulation.actors.map(() => new Set<number>());
  // `actorIndexes` has one element per transition, so this visits all transition ids.
  const violating = upTo(tabulation.actorIndexes.length)
    .filter(violates)
    .map((id) => tabulation.transitionOf(id));
  // Collect, for each actor, the local states in which a violating transition starts.
  for (const { actor, from } of violating) startsByActor[actor]?.add(from);
  return {
    includes: (taken) => taken.some(violates),
    mayStartIn: (locals) => startsByActor.some((starts, actor) => starts.has(locals[actor]!)),
  };
}

/**
 * Returns the shortest path to the target whose steps come first in the order of `compareSteps`. The path
 * starts in the first initial state that has such a path.
 */
export function findShortestPath<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: PathTarget,
): Path {
  const finder = new PathFinder(search, target);
  finder.markBackwards();
  const path = finder.walkForwards();
  if (!path) throw new Error('cannot build the counterexample: no run leads to the violation');
  return path;
}

class PathFinder<S, M extends Envelope, E> {
  private readonly search: BreadthFirstSearch<S, M, E>;
  private readonly target: PathTarget;
  /** For each level, the states from which the end of the path is reachable in the remaining steps. */
  private readonly marked: StateSet[] = [];
  /** Buffers for a packed state, and for the fields of a successor. */
  private readonly packed: Int32Array;
  private readonly successor: Int32Array;

  private readonly isMarked: (locals: Int32Array, depth: number) => boolean;

  constructor(
    search: BreadthFirstSearch<S, M, E>,
    target: PathTarget,
    isMarked?: PathFinder<S, M, E>['isMarked'],
  ) {
    // `pack` returns false for a state that is too large for the packed words, which the search cannot have found.
    this.isMarked =
      isMarked ??
      ((locals, depth) => search.pack(locals, this.packed) && this.marked[depth]!.has(this.packed));
    this.search = search;
    this.target = target;
    this.packed = new Int32Array(search.layout.words);
    this.successor = new Int32Array(search.fields.count);
  }

  markBackwards(): void {
    const { search, target } = this;
    let nextLevel = this.markLevel(target.depth, (locals) => target.isEndState(locals));
    for (let depth = target.depth - 1; depth >= 0; depth--) {
      nextLevel = this.markLevel(depth, (locals) => {
        // Computing the steps of a state is expensive, so the cheap filters rule out most states first.
        const isCandidate = nextLevel.mayBePredecessor(locals) || this.lastStepAt(depth)?.mayStartIn(locals);
        if (!isCandidate) return false;
        return search.stepsFrom(locals).some((taken) => this.leadsToTarget(locals, taken, depth));
      });
    }
  }

  walkForwards(): Path | undefined {
    const { search, target } = this;
    const initial = search.initials.find((locals) => this.isMarked(locals, /* depth */ 0));
    if (!initial) return undefined;

    const steps: { from: Int32Array; taken: TakenStep }[] = [];
    let from = initial;
    for (let depth = 0; depth < target.depth; depth++) {
      const candidates = search.stepsFrom(from).filter((step) => this.leadsToTarget(from, step, depth));
      const [taken] = candidates.sort((a, b) => compareSteps(search, a, b));
      if (!taken) return undefined;
      steps.push({ from, taken });
      from = search.successor(from, taken);
    }
    return { initial, steps };
  }

  /** Marks the states of a level that pass a test, and returns a filter for their predecessors. */
  private markLevel(depth: number, shouldMark: (locals: Int32Array) => boolean): PredecessorFilter<S, M, E> {
    const { search, packed } = this;
    const states = new StateSet(search.layout);
    const filter = new PredecessorFilter(search);
    this.target.forEachState(depth, (locals) => {
      if (!shouldMark(locals)) return;
      filter.add(locals);
      if (search.pack(locals, packed)) states.add(packed);
    });
    this.marked[depth] = states;
    return filter;
  }

  /** Returns whether a step from a state at `depth` leads to a marked state, or may itself end the path. */
  private leadsToTarget(from: Int32Array, taken: TakenStep, depth: number): boolean {
    if (this.isMarked(this.search.successor(from, taken, this.successor), depth + 1)) return true;
    return this.lastStepAt(depth)?.includes(taken, from) === true;
  }

  private lastStepAt(depth: number): LastStep | undefined {
    return depth + 1 === this.target.depth ? this.target.lastStep : undefined;
  }
}
