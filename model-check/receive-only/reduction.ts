/**
 * The reduction for receive-only actors (model-check/reductions.md).
 *
 * A receive-only actor, such as a learner, sends nothing, and no step of another actor reads it. It cannot
 * affect the other actors, so the search explores those alone, in a *reduced system*, where an inert *stub*
 * replaces each receive-only actor. The properties are rewritten so that, in each explored state, they are
 * evaluated for every local state that the receive-only actors can have reached with the messages sent so
 * far. For one actor, this set of local states is its *closure*. The original system is called the *full
 * system*.
 */

import { spreadIndexes } from '../containers/int-array.ts';
import { wrapSystem } from '../gateway/wrap-system.ts';
import { canonical } from '../json/canonical.ts';
import { listCrashGroups } from '../steps/crash-groups.ts';
import type {
  Actor,
  Clause,
  CoverageGoal,
  Crash,
  Envelope,
  Explored,
  Fact,
  Permutation,
  Property,
  System,
} from '../system/system.ts';
import { ReceiveOnlyActor, type StepTest } from './receive-only-actor.ts';
import { ReceiveOnlyFacts } from './receive-only-facts.ts';

/** Describes the states of the full system that one state of the reduced system represents. */
export interface Weight {
  /** The number of these states, which is the number of combinations of receive-only actors' local states. */
  readonly states: number;
  /** The number of steps that the receive-only actors need to reach the farthest combination. */
  readonly farthest: number;
}

/** A reduced system, and the receive-only actors that were taken out of it. */
export interface Reduction<S, M extends Envelope, E> {
  /**
   * The system with stubs in place of the receive-only actors. Its `tally` is a fact whose value is the
   * `Weight` of a state, and by which the search groups and counts the states.
   */
  readonly system: System<S, M, E>;
  readonly receiveOnly: readonly ReceiveOnlyActor<S, M, E>[];
}

/**
 * Returns the actors that the system's declaration alone rules out as receive-only, each with the reason.
 * Whether the remaining actors send messages shows only during the search.
 */
export function findExclusionReasons<S, M extends Envelope, E>(system: System<S, M, E>): Map<string, string> {
  const { actors, jointSteps = [], observers = [], actions = [], initials = [] } = system;
  // An `alwaysReachable` property has up to two predicates: its goal, and the exception `unless`.
  const reachabilityPredicates = system.properties.flatMap(({ alwaysReachable }) =>
    alwaysReachable ? [alwaysReachable, alwaysReachable.unless] : [],
  );
  const readByReachability = new Set(
    reachabilityPredicates.flatMap((predicate) => predicate?.facts.flatMap(({ of }) => of) ?? []),
  );
  // A crash may undo the last write of these actors.
  const writeBehindNames = actors.filter(({ writeBehind }) => writeBehind).map(({ name }) => name);

  const findReason = ({ name, restart }: Actor<S, M, E>) => {
    if (observers.length > 0) return 'observers see every step';
    if (system.links) return 'ordered links deliver its messages only once';
    if (system.stateConstraints) return 'a state constraint bounds the search';
    if (system.properties.some(({ finalStates, globalStep }) => finalStates ?? globalStep))
      return 'a property needs all steps of each global state';
    if (actions.some(({ of }) => of.includes(name))) return 'an action reads or changes it';
    if (initials.some((overrides) => Object.hasOwn(overrides, name))) return 'it has several initial states';
    if (jointSteps.some(({ actor, of }) => actor === name || of.includes(name)))
      return 'it takes a joint step, or is read by one';
    if (readByReachability.has(name)) return 'an alwaysReachable property reads it';
    const groups = listCrashEvents(system, name).map(({ actors: group }) => group);
    if (groups.length > 0 && !restart) return 'it crashes but has no restart';
    if (
      writeBehindNames.includes(name) ||
      groups.some((group) => group.some((member) => writeBehindNames.includes(member)))
    )
      return 'its crash may undo a write';
    return undefined;
  };
  return new Map(
    actors.flatMap((actor) => {
      const reason = findReason(actor);
      return reason === undefined ? [] : [[actor.name, reason] as const];
    }),
  );
}

/** Returns the distinct crash events in which an actor may take part. */
function listCrashEvents<S, M extends Envelope, E>(system: System<S, M, E>, name: string): Crash[] {
  if ((system.crashes?.budget ?? 0) === 0) return [];
  const groups = listCrashGroups(system).filter((group) => group.includes(name));
  return [
    ...new Map(groups.map((actors) => [canonical(actors), { type: 'crash' as const, actors }])).values(),
  ];
}

/**
 * Builds the reduced system, in which stubs replace the named actors. The actors are assumed to be
 * receive-only, and a search of the reduced system throws `NotReceiveOnly` if one of them is not.
 *
 * A property is violated in the reduced system if and only if it is violated in the full system, though
 * perhaps after fewer steps. Coverage goals are reported with the same lengths as in the full system.
 */
export function reduceSystem<S, M extends Envelope, E>(
  fullSystem: System<S, M, E>,
  receiveOnlyNames: readonly string[],
): Reduction<S, M, E> {
  const { gateway, system } = wrapSystem(fullSystem);
  const { receiveOnly, facts, reduced } = new ReducedProperties(system, receiveOnlyNames);
  const { symmetry, reviewExploration } = system;
  const tally = facts.createClosureFact('the states of receive-only actors', (closureOf): Weight => {
    const closures = receiveOnly.map((_, index) => closureOf(index));
    const states = closures.reduce((product, closure) => product * closure.states.length, 1);
    return { states, farthest: closures.reduce((sum, closure) => sum + closure.maxDistance, 0) };
  });
  return {
    receiveOnly,
    // The functions are already wrapped by the gateway. `register` keeps the search from wrapping them again.
    system: gateway.register({
      ...system,
      ...reduced,
      actors: system.actors.map((actor) =>
        receiveOnlyNames.includes(actor.name) ? createStub(actor) : actor,
      ),
      tally,
      ...(reviewExploration && {
        reviewExploration: (explored) => reviewExploration(addDerivedActors(explored, receiveOnly)),
      }),
      // A permutation that only swaps stubs changes no state of the reduced system, so it is dropped.
      ...(symmetry
        ? {
            symmetry: {
              ...symmetry,
              permutations: symmetry.permutations.filter(renamesAnythingBut(receiveOnlyNames)),
            },
          }
        : {}),
    }),
  };
}

/** Returns what the search has met, with the states and steps of the receive-only actors in place of their stubs. */
function addDerivedActors<S, M extends Envelope, E>(
  explored: Explored<S, M, E>,
  receiveOnly: readonly ReceiveOnlyActor<S, M, E>[],
): Explored<S, M, E> {
  return {
    ...explored,
    statesOf: (actor) => {
      const derived = receiveOnly.find(({ name }) => name === actor)?.stateValues;
      // A search may stop before it has derived any state.
      return derived?.length ? derived : explored.statesOf(actor);
    },
    sampleSteps: (maxCount) => {
      const steps = [explored, ...receiveOnly].flatMap((source) => source.sampleSteps(maxCount));
      return spreadIndexes(steps.length, maxCount).map((index) => steps[index]!);
    },
  };
}

/** Rewrites the properties and coverage goals of a system so that they read only the explored actors. */
class ReducedProperties<S, M extends Envelope, E> {
  readonly receiveOnly: readonly ReceiveOnlyActor<S, M, E>[];
  readonly facts: ReceiveOnlyFacts<S, M, E>;
  /** The rewritten properties and coverage goals. */
  readonly reduced: Pick<System<S, M, E>, 'properties' | 'coverageGoals'>;
  private readonly receiveOnlyNames: readonly string[];
  /**
   * The step tests that all receive-only actors share. Each selects the steps that violate a property or
   * reach a coverage goal. The constructor completes the list before any closure is computed.
   */
  private readonly stepTests: StepTest<S, M, E>[] = [];

  constructor(system: System<S, M, E>, receiveOnlyNames: readonly string[]) {
    this.receiveOnlyNames = receiveOnlyNames;
    this.receiveOnly = system.actors
      .filter(({ name }) => receiveOnlyNames.includes(name))
      .map((actor) => new ReceiveOnlyActor(actor, listCrashEvents(system, actor.name), this.stepTests));
    this.facts = new ReceiveOnlyFacts(system, this.receiveOnly);
    this.reduced = {
      properties: system.properties.map((property) => this.reduceProperty(property)),
      coverageGoals: (system.coverageGoals ?? []).map((goal) => this.reduceCoverageGoal(goal)),
    };
  }

  private reduceProperty(property: Property<S, M, E>): Property<S, M, E> {
    const { step: checkStep } = property;
    // An `alwaysReachable` property needs no rewriting. It reads no receive-only actor (see
    // `findExclusionReasons`), and the steps of receive-only actors do not change the actors that it does
    // read.
    if (property.alwaysReachable) return property;
    const clauses = (property.clauses ?? []).map((clause) => this.reduceClause(clause));
    if (!checkStep) return { ...property, clauses };

    // The search does not take the steps of receive-only actors, so a clause checks those steps instead.
    // `checkStep` and `check` return a description of the violation, or undefined, and a distance of -1 means
    // that no step violates the property.
    const stepClause: Clause<S, M> = {
      facts: [this.createStepDistanceFact((step) => checkStep(step) !== undefined)],
      check: (distance) => (distance === -1 ? undefined : 'a step of a receive-only actor violates it'),
    };
    return {
      ...property,
      clauses: [...clauses, stepClause],
      step: (step) => (this.receiveOnlyNames.includes(step.actor) ? undefined : checkStep(step)),
    };
  }

  /**
   * Returns a clause that holds in a reduced state if the original holds in every state that it represents.
   */
  private reduceClause(clause: Clause<S, M>): Clause<S, M> {
    const rewritten = this.facts.rewriteFacts(clause.facts);
    if (!rewritten) return clause;
    const check = (...values: readonly unknown[]) => {
      let violation: string | undefined;
      rewritten.forEachFullState(values, (originalValues) => {
        violation ??= clause.check(...originalValues);
      });
      return violation;
    };
    return { facts: rewritten.facts, check };
  }

  /**
   * Returns a goal that is reached in a reduced state if the receive-only actors can reach the original goal
   * from there. The goal's `extra` is the number of steps that they need, which the search adds to the depth
   * of the state. A goal is reached by a state that satisfies its `state`, or by a step that satisfies its
   * `step`.
   */
  private reduceCoverageGoal(goal: CoverageGoal<S, M, E>): CoverageGoal<S, M, E> {
    const { state, step: isGoalStep } = goal;
    const rewritten = state ? this.facts.rewriteFacts(state.facts) : null;
    if (!rewritten && !isGoalStep) return goal;

    const stateFacts = rewritten?.facts ?? state?.facts ?? [];
    // `values` holds the values of `stateFacts`, followed by the distance to a goal step if the goal has a
    // `step`. The result is -1 if the goal cannot be reached.
    const distanceToGoal = (values: readonly unknown[]): number => {
      const distances = values.slice(stateFacts.length).filter((distance) => distance !== -1) as number[];
      const visit = (originalValues: readonly unknown[], distance: number) => {
        if (state?.holds(...originalValues))
          distances.push(distance + (state.extra?.(...originalValues) ?? 0));
      };
      const stateValues = values.slice(0, stateFacts.length);
      if (rewritten) rewritten.forEachFullState(stateValues, visit);
      else visit(stateValues, 0);
      return distances.length === 0 ? -1 : Math.min(...distances);
    };
    return {
      ...goal,
      state: {
        facts: [
          ...stateFacts,
          ...(isGoalStep ? [this.createStepDistanceFact((step) => isGoalStep(step))] : []),
        ],
        holds: (...values) => distanceToGoal(values) !== -1,
        extra: (...values) => distanceToGoal(values),
      },
      ...(isGoalStep
        ? { step: (step) => !this.receiveOnlyNames.includes(step.actor) && isGoalStep(step) }
        : {}),
    };
  }

  /**
   * Creates a fact whose value is the length of the shortest path of any receive-only actor that ends with a
   * step that matches the test. The value is -1 if there is no such path.
   */
  private createStepDistanceFact(test: StepTest<S, M, E>): Fact<S, M> {
    const testIndex = this.stepTests.push(test) - 1;
    return this.facts.createClosureFact('the steps of receive-only actors', (closureOf, mayCrash) => {
      const distances = this.receiveOnly.map((actor, index) =>
        actor.distanceToMatchingStep(testIndex, closureOf(index), mayCrash),
      );
      return distances
        .filter((distance) => distance !== -1)
        .reduce((shortest, distance) => (shortest === -1 ? distance : Math.min(shortest, distance)), -1);
    });
  }
}

/**
 * Creates the stand-in for a receive-only actor. It never changes, but its crashes count towards the limit on
 * crashes.
 */
function createStub<S, M extends Envelope, E>({
  name,
  role,
  initial,
  restart,
}: Actor<S, M, E>): Actor<S, M, E> {
  return {
    name,
    role,
    initial,
    stub: true,
    transition: (state) => ({ rule: null, state, send: [] }),
    ...(restart ? { restart: (state: S) => state } : {}),
  };
}

/** Returns a function that tests whether a permutation changes any name that is not in `ignoredNames`. */
function renamesAnythingBut(ignoredNames: readonly string[]) {
  return (permutation: Permutation) =>
    Object.entries(permutation).some(([name, newName]) => name !== newName && !ignoredNames.includes(name));
}
