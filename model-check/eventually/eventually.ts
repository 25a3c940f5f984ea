/**
 * The liveness check: decides whether every fair run of a system reaches a goal state, in the sense that the
 * property asks for. docs/liveness.md has the definitions.
 *
 * It builds the graph of the runs in memory (run-graph.ts), and looks for a set of nodes in which a run can stay
 * forever without being unfair (fair.ts), and without satisfying the property.
 */

import { wrapWithProperties } from '../gateway/wrap-system.ts';
import { Graph } from '../graph/graph.ts';
import type { StopReason } from '../report/stop-reason.ts';
import type { Envelope, Liveness, LocalStep, Property, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { KnownOutcomes } from '../tables/outcomes.ts';
import { describeAssumptions } from './assumptions.ts';
import { Fairness } from './fairness.ts';
import { buildLasso, type Lasso } from './lasso.ts';
import { RunGraph } from './run-graph.ts';
import type { MoveLasso, StepGraph, SubstituteGraph } from './step-graph.ts';
import type { UntakenSteps } from './untaken-steps.ts';
import { ViolationSearch } from './violations.ts';

/** The result of a liveness check. */
export interface Eventuality<S, M, E> {
  readonly verdict: 'holds' | 'violated' | 'incomplete';
  /**
   * The number of states found. A state counts once for each combination of deliveries that runs owe in it. If
   * the goal needs to be reached only once, the search does not go past the goal states.
   */
  readonly distinctStates: number;
  /** What a run must satisfy to count as fair, in words. */
  readonly assumptions: readonly string[];
  readonly counterexample?: FairRun<S, M, E>;
}

/** A counterexample to liveness, in the shape of a *lasso*, which is a path followed by a cycle. */
export interface FairRun<S, M, E> extends UntakenSteps<S, M, E> {
  /** The initial state of each actor. */
  readonly initial: Readonly<Record<string, S>>;
  /** The path from the initial state to the cycle. Apart from ignored deliveries, no path is shorter. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The steps that repeat forever. The list is empty if the run may simply end. */
  readonly cycle: readonly LocalStep<S, M, E>[];
}

/** The result of `LivenessSearch.decide`: an `Eventuality` whose counterexample is a `Lasso`. */
export interface LivenessResult<S, M, E> extends Omit<Eventuality<S, M, E>, 'counterexample'> {
  readonly lasso?: Lasso<S, M, E>;
  /** Why the verdict is `incomplete`. */
  readonly stopped?: StopReason;
  /** Why the property holds whatever the fairness, if it does. The text completes "it is trivially true, because". */
  readonly triviality?: string | undefined;
}

/** The default limit on the number of explored states. Each state takes about 300 bytes of memory. */
const DEFAULT_MAX_LIVENESS_STATES = 5_000_000;

/**
 * The limits on the owed deliveries of one message, in the order in which they are tried. A small limit keeps the
 * graph finite and small. It assumes less of the network, so `holds` is final, but a violation may be spurious.
 */
const OWED_LIMITS = [1, 2, 4, 8, 16, 32];

/**
 * Decides whether every fair run reaches a state that satisfies `goal`. If the system allows only some of its runs
 * (`restricted`), the verdict is `incomplete`.
 *
 * @param goal a predicate, optionally with the other fields of a liveness property
 * @param isDue selects the steps that fairness applies to; by default, the deliveries. Each send of a due message
 *   is owed one delivery, and any other due step is strongly fair.
 * @param maxStates the number of states to explore at most; beyond it the verdict is `incomplete`
 * @throws SystemError if the system is invalid, as `check` does
 */
export function eventually<S, M extends Envelope, E>(
  system: System<S, M, E>,
  goal: Omit<Liveness<S, M, E>, 'isDue'>,
  isDue?: (step: LocalStep<S, M, E>) => boolean,
  maxStates = DEFAULT_MAX_LIVENESS_STATES,
): Eventuality<S, M, E> {
  // Pass the goal as the system's only property, so that it goes through the gateway like the system's own
  // functions. The goal may be an instance of a class, so its methods are bound.
  const { facts, whenever, recurrence, assumptions } = goal;
  const fields = {
    facts,
    holds: (...values: readonly unknown[]) => goal.holds(...values),
    whenever,
    recurrence,
    isDue,
    fairness: goal.fairness?.bind(goal),
    delivery: goal.delivery?.bind(goal),
    assumptions,
  };
  const property = { name: 'eventually', kind: 'requirement', statement: '', eventually: fields } as Property<
    S,
    M,
    E
  >;
  const wrapped = wrapWithProperties(system, [property]);

  const search = new LivenessSearch(wrapped.system, maxStates).decide(/* propertyIndex */ 0);
  for (;;) {
    const { done, value } = search.next();
    if (!done) continue;
    // Repeat the recorded calls of the system's functions, to detect functions that are not pure.
    wrapped.gateway.repeatCalls();
    const { lasso, stopped: _stopped, triviality: _triviality, ...result } = value;
    if (!lasso) return result;
    const { diagnosis: _, steps, cycle, ...run } = lasso;
    return { ...result, counterexample: { ...run, steps: steps.flat(), cycle: cycle.flat() } };
  }
}

/** Decides liveness properties that have the same fairness, on one graph. */
export class LivenessSearch<S, M extends Envelope, E> {
  private readonly system: System<S, M, E>;
  private readonly maxStates: number;
  private readonly graph: StepGraph<S, M, E>;
  private readonly toLasso: (
    violated: Liveness<S, M, E>,
    violation: MoveLasso<S, M, E>,
  ) => Lasso<S, M, E> | undefined;
  private readonly fairness: Fairness<S, M, E>;
  private readonly isTerminal: (state: ArrayLike<number>) => boolean;
  /** The graphs that have been started, keyed by their limit on owed deliveries. */
  private readonly runGraphs = new Map<number, RunGraph<S, M, E>>();

  /** @param system a result of `wrapWithProperties` whose properties are liveness properties with the same
   * fairness. A property that `isSatisfiedOnce` must be the only one. */
  constructor(
    system: System<S, M, E>,
    maxStates = DEFAULT_MAX_LIVENESS_STATES,
    known?: KnownOutcomes<S, M, E>,
    createSubstitute?: (graph: Graph<S, M, E>) => SubstituteGraph<S, M, E> | undefined,
  ) {
    // The negated comparison also rejects NaN.
    if (!(maxStates >= 0))
      throw new SystemError(`maximum number of states: ${maxStates}: expected a non-negative number`);
    this.system = system;
    this.maxStates = maxStates;
    const claim = system.properties[0]?.eventually as Liveness<S, M, E>;
    // A step that only sends a message again leaves the state unchanged, but a delivery is then owed again.
    const shouldKeepStuttering = ({ event }: LocalStep<S, M, E>, sendsMessages: boolean) => {
      const { type, message } = event as Partial<Receive<M>>;
      return sendsMessages || (type === 'receive' && claim.delivery?.(message as M) === 'fair-loss');
    };
    const graph = new Graph(system, shouldKeepStuttering, known);
    const substitute = createSubstitute?.(graph);
    this.graph = substitute ?? graph;
    this.fairness = new Fairness(this.graph, claim);
    this.toLasso = (violated, violation) =>
      substitute
        ? buildLasso(graph, new Fairness(graph, claim), violated, substitute.translate(violation))
        : buildLasso(graph, this.fairness, violated, violation);
    this.isTerminal = isSatisfiedOnce(claim) ? this.graph.createStateTest(claim) : () => false;
  }

  /**
   * Decides the property with this index. After each expanded state it yields the number of states found so far, so
   * that the caller can pause or abandon the search.
   */
  *decide(propertyIndex: number): Generator<number, LivenessResult<S, M, E>> {
    const { system, graph, fairness, maxStates, isTerminal } = this;
    const claim = system.properties[propertyIndex]?.eventually as Liveness<S, M, E>;
    let distinctStates = 0;
    const summarize = () => ({ distinctStates, assumptions: describeAssumptions(system, claim, fairness) });
    const stop = (stopped: StopReason) => ({ verdict: 'incomplete' as const, stopped, ...summarize() });

    for (const maxOwed of OWED_LIMITS) {
      const runs = this.runGraphs.get(maxOwed) ?? new RunGraph(graph, fairness, { maxOwed, isTerminal });
      this.runGraphs.set(maxOwed, runs);
      while (!runs.isComplete && runs.nodeCount <= maxStates) {
        runs.expandNext();
        yield runs.nodeCount;
      }
      distinctStates = runs.nodeCount;
      // Nothing is known about the runs beyond the state limit, or about those that a restricted system omits.
      if (distinctStates > maxStates) return stop({ kind: 'liveness-state-limit', maxStates });
      if (system.restricted !== undefined) return stop({ kind: 'restricted' });

      const violations = new ViolationSearch(graph, runs, claim);
      const violation = violations.findLasso();
      const lasso = violation && this.toLasso(claim, violation);
      if (lasso) return { verdict: 'violated', lasso, ...summarize() };
      if (violation) continue;
      if (violations.isCutShort()) return stop({ kind: 'liveness-beyond-constraint' });
      // All other kinds of fairness demand only steps that are enabled, which a run can always go on to take.
      const mayBeImpossible = fairness.routes.some(({ delivery }) => delivery === 'fair-loss');
      if (mayBeImpossible && violations.hasUnfairTrap()) return stop({ kind: 'impossible-fairness' });
      return { verdict: 'holds', triviality: violations.explainTriviality(), ...summarize() };
    }
    return stop({ kind: 'liveness-owed-limit', maxOwed: OWED_LIMITS.at(-1) as number });
  }
}

/** Returns whether a run satisfies the claim as soon as it has reached the goal, so that its rest need not be seen. */
export const isSatisfiedOnce = <S, M, E>({ whenever, recurrence }: Liveness<S, M, E>): boolean =>
  !whenever && !recurrence;
