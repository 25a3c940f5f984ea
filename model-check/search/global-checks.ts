import { type PropertyChecker, recordDepth } from '../properties/property-checker.ts';
import type { TrackedProperty } from '../properties/result-sets.ts';
import { actionEventOf, isFault } from '../report/describe-step.ts';
import type { Steps } from '../steps/steps.ts';
import type { Symmetry } from '../symmetry/symmetry.ts';
import type { Envelope, LocalStep, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { ObserverTable } from '../tables/observers.ts';
import { OrderedLink } from '../tables/ordered-link.ts';
import type { Tabulation } from '../tables/tabulation.ts';
import { StepClaim } from './step-claim.ts';

/** The members of `SystemTables` that the checks use. */
interface Tables<S, M extends Envelope, E> {
  readonly system: System<S, M, E>;
  readonly tabulation: Tabulation<S, M, E>;
  readonly steps: Steps<S, M, E>;
  readonly checker: PropertyChecker<S, M, E>;
  readonly observers: readonly ObserverTable<S, M, E>[];
  readonly initials: readonly Int32Array[];
  stepsFrom(locals: Int32Array): number[][];
  successor(locals: Int32Array, transitions: readonly number[]): Int32Array;
  crashesIn(locals: Int32Array): number;
}

/**
 * Decides the questions that the tables of local steps cannot answer, because they depend on a global state
 * together with all its steps:
 *
 * - whether a state lies beyond a state constraint;
 * - whether a state is a deadlock (`finalStates`);
 * - whether a step violates a `globalStep` property;
 * - whether a step that sends into a link of limited capacity is enabled, and so counts for step properties.
 *
 * A search that needs any of these runs without the kernel and without sleep sets. A parameter named
 * `taken` lists the transition ids of one step.
 */
export class GlobalChecks<S, M extends Envelope, E> {
  /** Names one feature of the system that needs this class, for messages. Undefined if there is none. */
  readonly feature: string | undefined;
  private readonly tables: Tables<S, M, E>;
  private readonly constraints: readonly TrackedProperty[];
  /** The predicate that selects the final states, keyed by property. */
  private readonly finalStates = new Map<TrackedProperty, TrackedProperty>();
  private readonly stepClaims = new Map<TrackedProperty, StepClaim>();
  /** Whether the system has properties or coverage goals on local steps that a full link may block. */
  private readonly hasBlockableTests: boolean;
  /** The properties and coverage goals that a transition matches, indexed by transition id. */
  private readonly matchesByTransition: (readonly TrackedProperty[] | undefined)[] = [];
  /** Whether a transition is a fault, indexed by transition id. */
  private readonly faultByTransition: (boolean | undefined)[] = [];

  /** @param tables tables whose `steps` and `checker` exist. The other members are read only later. */
  constructor(tables: Tables<S, M, E>) {
    const { system, checker, steps } = tables;
    this.tables = tables;
    this.constraints = (system.stateConstraints ?? []).map((constraint) =>
      checker.addStatePredicate(constraint.name, constraint),
    );
    for (const tracked of checker.properties) {
      const { name, finalStates, globalStep } = checker.definitionOf(tracked);
      if (finalStates) this.finalStates.set(tracked, checker.addStatePredicate(name, finalStates));
      if (!globalStep) continue;
      const facts = globalStep.facts.map((fact) => checker.getFactTable(fact));
      this.stepClaims.set(tracked, new StepClaim(name, globalStep.check, facts));
    }
    this.hasBlockableTests =
      steps.hasCapacities && [...system.properties, ...(system.coverageGoals ?? [])].some(({ step }) => step);

    const features = {
      'state constraints': this.constraints.length > 0,
      'a property about deadlocks': this.finalStates.size > 0,
      'a property about the steps of several actors': this.stepClaims.size > 0,
      'links of limited capacity': steps.hasCapacities,
    };
    this.feature = Object.entries(features).find(([, isUsed]) => isUsed)?.[0];
  }

  /** Makes the `globalStep` properties check that they are symmetric. Call this before the search starts. */
  useSymmetry({ generators }: Symmetry<S, M, E>): void {
    for (const [property, claim] of this.stepClaims)
      this.stepClaims.set(property, claim.withSymmetry(generators));
  }

  /** @throws SystemError if no initial state satisfies the constraints, so that nothing would be explored */
  verifyInitials(): void {
    const { initials, system } = this.tables;
    if (this.constraints.length > 0 && initials.every((locals) => this.isBeyondConstraints(locals)))
      throw new SystemError(
        `${system.name}: no initial state satisfies the constraints (${this.constraints.map(({ name }) => name).join(', ')}); a constraint must be true in the states to explore`,
      );
  }

  isBeyondConstraints(locals: Int32Array): boolean {
    return this.constraints.some((constraint) => !this.satisfies(constraint, locals));
  }

  /** Returns whether a step must not be tested until a state is found in which no full link blocks it. */
  mayBeBlocked(step: LocalStep<S, M, E>): boolean {
    return this.hasBlockableTests && (step.queued ?? actionEventOf(step)?.send) !== undefined;
  }

  /** Records the violations and reached goals in an expanded state at `depth`, and in its steps. */
  recordResults(locals: Int32Array, depth: number): void {
    if (this.feature === undefined) return;
    this.visitResults(locals, (tracked, extraSteps) => recordDepth(tracked, depth + extraSteps));
  }

  /**
   * Visits the properties that a state violates (`extraSteps` is 0), and the properties and coverage goals that
   * one of its steps matches (`extraSteps` is 1).
   */
  visitResults(locals: Int32Array, visit: (tracked: TrackedProperty, extraSteps: number) => void): void {
    for (const tracked of this.finalStates.keys()) if (this.isDeadlock(tracked, locals)) visit(tracked, 0);
    if (this.stepClaims.size === 0 && !this.hasBlockableTests) return;
    const { tabulation } = this.tables;
    for (const taken of this.tables.stepsFrom(locals)) {
      for (const tracked of this.stepClaims.keys())
        if (this.describeStepViolation(tracked, locals, taken) !== undefined) visit(tracked, 1);
      if (!this.hasBlockableTests) continue;
      for (const id of taken) {
        this.matchesByTransition[id] ??= this.testIfBlockable(tabulation.transitionOf(id).step);
        for (const tracked of this.matchesByTransition[id]) visit(tracked, 1);
      }
    }
  }

  private testIfBlockable(step: LocalStep<S, M, E>): readonly TrackedProperty[] {
    return this.mayBeBlocked(step) ? this.tables.checker.testStep(step) : [];
  }

  /** Returns whether the property claims freedom from deadlock, and the state is a deadlock. */
  isDeadlock(property: TrackedProperty, locals: Int32Array): boolean {
    const isFinal = this.finalStates.get(property);
    if (!isFinal || this.satisfies(isFinal, locals) || this.isBeyondConstraints(locals)) return false;
    let canMove = false;
    const noteTransition = (id: number) => {
      canMove ||= this.makesProgress(locals, id);
    };
    this.tables.steps.visit(locals, this.tables.crashesIn(locals), {
      visitLocalStep: noteTransition,
      visitMultiActorStep: (transitions) => transitions.forEach(noteTransition),
    });
    return !canMove;
  }

  /** Returns how a step violates the `globalStep` of a property, or undefined if the step does not. */
  describeStepViolation(
    property: TrackedProperty,
    from: Int32Array,
    taken: readonly number[],
  ): string | undefined {
    return this.stepClaims.get(property)?.describeViolation(from, this.tables.successor(from, taken));
  }

  /** Returns whether a transition is not a fault, and changes its actor or a link. */
  private makesProgress(locals: Int32Array, id: number): boolean {
    const { tabulation, observers } = this.tables;
    this.faultByTransition[id] ??= isFault(tabulation.transitionOf(id).step);
    if (this.faultByTransition[id]) return false;
    if (tabulation.targetLocals.data[id] !== locals[tabulation.actorIndexes.data[id]!]) return true;
    return observers.some((observer, index) => {
      const record = locals[tabulation.actors.length + index]!;
      return observer instanceof OrderedLink && observer.afterTransition(record, id) !== record;
    });
  }

  private satisfies(predicate: TrackedProperty, locals: Int32Array): boolean {
    return this.tables.checker.stepsToResult(predicate, locals) !== -1;
  }
}
