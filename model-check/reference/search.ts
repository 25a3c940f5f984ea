/**
 * The simple checker: a brute-force search over plain objects and JSON text, against which the fast checker is
 * tested. The two share only the definition of a fault and the text of a deadlock. Nothing is memoized here, and each
 * call gets its own copy of the arguments. validated.ts has the published functions, which also validate the system.
 */
import type { Envelope, LocalStep, System } from '../system/system.ts';
import { Findings } from './findings.ts';
import { checkAlwaysReachable, type Graph } from './reachability.ts';
import { canonicalText, isWithinConstraints, type ReferenceState } from './state.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from './steps.ts';

/** Visits each reachable state once, level by level, so that `depth` is the length of a shortest run to the state. */
function* searchBreadthFirst<S, M extends Envelope, E>(system: System<S, M, E>): Generator<Visit<S, M, E>> {
  let level = new Map(initialStatesUnvalidated(system).map((state) => [canonicalText(state), state]));
  const seen = new Set(level.keys());

  for (let depth = 0; level.size > 0; depth++) {
    const nextLevel: typeof level = new Map();
    for (const [key, state] of level) {
      const edges = stepsFromUnvalidated(system, state).map((step) => ({
        ...step,
        nextKey: canonicalText(step.next),
      }));
      yield { key, state, depth, edges };

      for (const { next, nextKey } of edges) {
        if (seen.has(nextKey)) continue;
        seen.add(nextKey);
        nextLevel.set(nextKey, next);
      }
    }
    level = nextLevel;
  }
}

interface Visit<S, M extends Envelope, E> {
  /** The state as text. Two states are equal if their keys are equal. */
  readonly key: string;
  readonly state: ReferenceState<S, M>;
  readonly depth: number;
  /** One edge for each enabled step. An edge has several local `steps` only if several actors take a joint step. */
  readonly edges: readonly {
    readonly steps: readonly LocalStep<S, M, E>[];
    readonly next: ReferenceState<S, M>;
    readonly nextKey: string;
  }[];
}

/**
 * Checks and counts all states and steps of a small system. `onStep` is called for each enabled local step, with
 * the global state before the step.
 */
export function exploreByReferenceUnvalidated<S, M extends Envelope, E>(
  system: System<S, M, E>,
  onStep?: (step: LocalStep<S, M, E>, from: ReferenceState<S, M>) => void,
): ReferenceResult {
  const findings = new Findings(system);
  const counts = { distinctStates: 0, transitions: 0, diameter: 0 };
  const graph: Graph<S, M> = new Map();
  const needsGraph = system.properties.some(({ alwaysReachable }) => alwaysReachable);

  for (const { key, state, depth, edges } of searchBreadthFirst(system)) {
    findings.checkState(state, depth);
    for (const { next } of edges) findings.checkGlobalStep(state, next, depth + 1);
    for (const step of edges.flatMap(({ steps }) => steps)) {
      onStep?.(step, state);
      findings.checkLocalStep(step, depth + 1);
    }

    const successorKeys = edges.map(({ nextKey }) => nextKey).filter((nextKey) => nextKey !== key);
    if (needsGraph) graph.set(key, { state, depth, successorKeys });
    if (isWithinConstraints(system, state)) counts.distinctStates += 1;
    counts.transitions += successorKeys.length;
    counts.diameter = depth;
  }

  const outOfReach = checkAlwaysReachable(system, graph, findings);
  return { ...counts, found: Object.fromEntries(findings.lengths), outOfReach };
}

/** The result of `exploreByReference`. */
export interface ReferenceResult {
  /** The number of reachable states. */
  readonly distinctStates: number;
  /** The number of steps that change the state, summed over all reachable states. */
  readonly transitions: number;
  /** The greatest depth of any reachable state. */
  readonly diameter: number;
  /**
   * The length of the shortest run that violates a property or reaches a coverage goal, keyed by name.
   * Properties that hold and goals that are not reached have no key. Nor have liveness properties and
   * scripted runs, which this search ignores.
   */
  readonly found: Readonly<Record<string, number>>;
  /**
   * The number of states that cannot reach the goal, and how many of them are exempt, keyed by the name of
   * each `alwaysReachable` property.
   */
  readonly outOfReach: Readonly<Record<string, { readonly states: number; readonly exempt: number }>>;
}
