import { wrapWithProperties } from '../gateway/wrap-system.ts';
import { Exploration } from '../graph/exploration.ts';
import { type GlobalState, Graph, memoize } from '../graph/graph.ts';
import type { Envelope, Fact, Local, LocalStep, System } from '../system/system.ts';
import { SystemError, withErrorContext } from '../system/system-error.ts';

/** The result of checking whether a system refines a more abstract system. */
export interface Refinement<S, M, E> {
  /** The verdict is `incomplete` if no violation was found, but not all runs were explored. */
  readonly verdict: 'holds' | 'violated' | 'incomplete';
  /** The number of states found in the concrete system. */
  readonly distinctStates: number;
  /**
   * The number of distinct abstract steps to which concrete steps were mapped, stuttering steps excluded.
   * "Level" here means a level of abstraction.
   */
  readonly levelSteps: number;
  /**
   * A shortest run whose last step maps to no step of the abstract system. The run is empty if an initial
   * state maps to no initial state of the abstract system.
   */
  readonly counterexample?: readonly LocalStep<S, M, E>[];
}

/**
 * Decides whether a system refines an abstract system under a refinement mapping, as in TLA+. Every initial
 * state must map to an abstract initial state, and every step must map to an abstract step or to a stuttering
 * step. A stuttering step changes nothing. If the system allows only some of its runs (`restricted`), the
 * verdict is at best `incomplete`.
 *
 * @param abstractSystem a system without crashes and ordered links. Its observers and properties are ignored.
 * @param mapping one fact for each abstract actor, with the name of that actor. The value of the fact is the
 *   actor's local state, `{ state, sent }`.
 * @param maxStates the number of states to explore at most
 * @throws SystemError if either system or the mapping is invalid
 */
export function refines<S, M extends Envelope, E, S2, M2 extends Envelope, E2>(
  system: System<S, M, E>,
  abstractSystem: System<S2, M2, E2>,
  mapping: readonly Fact<S, M>[],
  maxStates = 1_000_000,
): Refinement<S, M, E> {
  const wrappedAbstract = wrapWithProperties(abstractSystem, /* properties */ []);
  assertOneFactPerActor(abstractSystem.name, mapping, wrappedAbstract.system.actors);
  // Pass the mapping as a property that always holds, so that it goes through the gateway.
  const mappingClause = { facts: mapping, check: () => undefined };
  const wrappedConcrete = wrapWithProperties(system, [
    { name: 'mapping', kind: 'lemma', statement: '', clauses: [mappingClause] },
  ]);
  const graph = new Graph(wrappedConcrete.system);
  const abstraction = createAbstraction(
    wrappedAbstract.system,
    graph,
    // The facts of the mapping, as the gateway has wrapped them.
    wrappedConcrete.system.properties[0]?.clauses?.[0]?.facts ?? [],
  );

  const exploration = new Exploration(graph, maxStates);
  const areInitialsValid = graph.initials.every(abstraction.isInitial);
  // The run is undefined if there is no violation, and empty if an initial state is to blame.
  const violatingRun = areInitialsValid
    ? exploration.findRun((from, to) => !abstraction.allows(from, to))
    : [];
  // Repeat the recorded calls, to detect functions that are not pure.
  for (const { gateway } of [wrappedConcrete, wrappedAbstract]) gateway.repeatCalls();

  const isComplete = !exploration.isTruncated && wrappedConcrete.system.restricted === undefined;
  const verdictWithoutViolation = isComplete ? 'holds' : 'incomplete';
  return {
    verdict: violatingRun ? 'violated' : verdictWithoutViolation,
    distinctStates: exploration.states.length,
    levelSteps: abstraction.steps.size,
    ...(violatingRun && { counterexample: violatingRun.flatMap(({ steps }) => steps) }),
  };
}

type Named = { readonly name: string };

/** Throws unless the facts of the mapping have exactly the names of the abstract system's actors. */
function assertOneFactPerActor(
  systemName: string,
  mapping: readonly Named[],
  actors: readonly Named[],
): void {
  const [factNames, actorNames] = [mapping, actors].map((parts) =>
    parts
      .map((part) => part.name)
      .sort()
      .join(', '),
  );
  if (factNames !== actorNames)
    throw new SystemError(
      `${systemName}: the mapping has ${factNames ? `facts named ${factNames}` : 'no facts'}, but needs one fact for each actor: ${actorNames}`,
    );
}

/**
 * Returns functions that judge concrete states and steps by the abstract states to which the refinement
 * mapping maps them.
 */
function createAbstraction<S, M extends Envelope, E, S2, M2 extends Envelope, E2>(
  abstractSystem: System<S2, M2, E2>,
  concreteGraph: Graph<S, M, E>,
  mapping: readonly Fact<S, M>[],
) {
  if (abstractSystem.crashes?.budget)
    throw new SystemError(
      `${abstractSystem.name}: the abstract system of a refinement must not have crashes`,
    );
  if (abstractSystem.links)
    throw new SystemError(
      `${abstractSystem.name}: the abstract system of a refinement must not have ordered links`,
    );

  const abstractGraph = new Graph(abstractSystem);
  const initialKeys = new Set(abstractGraph.initials.map((state) => state.join()));
  // For each abstract actor, a function from a concrete state to the id of the actor's local state.
  const localReaders = abstractSystem.actors.map(({ name }, actor) => {
    const fact = mapping.find((candidate) => candidate.name === name) as Fact<S, M>;
    return concreteGraph.createFactReader(fact, (local) =>
      withErrorContext(
        () => `the fact "${name}"`,
        () => abstractGraph.internLocal(actor, local as Local<S2, M2>),
      ),
    );
  });
  // A global state lists the id of each local state, and then the number of crashes, which is always 0 in the
  // abstract system.
  const toAbstractState = (state: GlobalState) => [...localReaders.map((read) => read(state)), 0];
  // The id of a local state may also record the last write, which a crash could undo. The abstract system
  // has no crashes, so that record is dropped by interning the plain local state again.
  const dropLastWrites = (state: GlobalState) => [
    ...abstractSystem.actors.map((_, actor) =>
      abstractGraph.internLocal(actor, abstractGraph.localOf(actor, state[actor]!)),
    ),
    0,
  ];
  const successorKeysOf = memoize(
    (...from) => new Set(abstractGraph.moves(from).map(({ next }) => dropLastWrites(next).join())),
  );

  const steps = new Set<string>();
  return {
    /** The distinct non-stuttering abstract steps that `allows` has been asked about. */
    steps,
    /** Returns whether a concrete state maps to an abstract initial state. */
    isInitial: (state: GlobalState) => initialKeys.has(toAbstractState(state).join()),
    /** Returns whether a concrete step maps to an abstract step or to a stuttering step. */
    allows: (from: GlobalState, to: GlobalState) => {
      const before = toAbstractState(from);
      const after = toAbstractState(to);
      if (before.join() === after.join()) return true;
      steps.add(`${before} ${after}`);
      return successorKeysOf(...before).has(after.join());
    },
  };
}
