/**
 * Checks that an invariant is inductive, by enumerating all states that satisfy it.
 *
 * The invariant is given as a list of *conjuncts*, all of which must hold. The caller passes each conjunct as
 * a property, and the search turns each of its clauses into a `Conjunct`. The *domain* of a field is the set
 * of values to try for it.
 */

import { toPlainSystem, wrapWithProperties } from '../gateway/wrap-system.ts';
import { type Conjunct, createConjuncts } from '../graph/conjuncts.ts';
import { type GlobalState, Graph } from '../graph/graph.ts';
import { getOwn } from '../json/get-own.ts';
import {
  CRASHES,
  type Envelope,
  type Local,
  type LocalStep,
  type Property,
  type System,
} from '../system/system.ts';
import { SystemError, withErrorContext } from '../system/system-error.ts';

/** The result of checking whether an invariant is inductive. */
export interface Induction<S, M, E> {
  readonly verdict: 'holds' | 'violated';
  /** The number of states that satisfy the invariant, reachable or not. */
  readonly distinctStates: number;
  /**
   * The counterexample whose state has the fewest sent messages. A step to an unlisted local state is
   * reported only if nothing else is violated.
   */
  readonly counterexample?: CounterexampleToInduction<S, M, E>;
}

/** Shows why `inductive` has rejected an invariant. */
export interface CounterexampleToInduction<S, M, E> {
  /**
   * An initial state, or a state that satisfies the invariant, as the local state of each actor and ordered
   * link. If there have been crashes, their number is included under the name `#crashes`.
   */
  readonly state: Readonly<Record<string, Local<S, M>>>;
  /**
   * The local steps of the offending step from `state`. The list is empty if the state itself violates a
   * conjunct or a property of the system.
   */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The name of the violated conjunct or property. */
  readonly broken: string;
  /** A description of the violation. */
  readonly message: string;
}

/**
 * Decides whether an invariant is inductive and implies the system's properties. It checks that:
 *
 * 1. every initial state satisfies the invariant;
 * 2. every step from *any* state that satisfies the invariant, reachable or not, leads to another such state;
 * 3. the clauses and step conditions of the system's properties hold in all those states and steps.
 *
 * Only `clauses` and `step` are decided. `globalStep` is refused, and properties of other forms are ignored.
 *
 * @param locals the possible local states of each actor and each ordered link (named `from->to`). They act as
 *   a type invariant: a step to any other local state is a counterexample.
 * @param invariant the conjuncts of the invariant, as properties with clauses
 * @throws SystemError if the system is invalid or allows only some of its runs (`restricted`), or if a
 *   conjunct has no clauses
 */
export function inductive<S, M extends Envelope, E>(
  declaredSystem: System<S, M, E>,
  locals: Readonly<Record<string, readonly Local<S, M>[]>>,
  invariant: readonly Property<S, M, E>[],
): Induction<S, M, E> {
  const properties = [...invariant, ...toPlainSystem(declaredSystem).properties];
  const aboutSeveralActors = properties.find(({ globalStep }) => globalStep);
  if (aboutSeveralActors)
    throw new SystemError(
      `${aboutSeveralActors.name} is about the steps of several actors, which inductive() cannot check`,
    );
  const { gateway, system } = wrapWithProperties(declaredSystem, properties);
  const conjuncts = system.properties.slice(0, invariant.length);
  const { name, restricted } = system;
  if (restricted !== undefined)
    throw new SystemError(`${name} is restricted to some of its runs, but inductive() needs all of them`);
  const emptyConjunct = conjuncts.find(({ clauses }) => !clauses?.length);
  if (emptyConjunct)
    throw new SystemError(`${name}: the conjunct ${emptyConjunct.name} needs at least one clause`);

  const result = new InductionSearch(system, locals, conjuncts).run();
  // Repeat the recorded calls of the system's functions, to detect functions that are not pure.
  gateway.repeatCalls();
  return result;
}

/**
 * A counterexample either violates a conjunct or a property, or steps to a local state that the caller has
 * not listed. A violation is reported in preference.
 */
type CounterexampleKind = 'violation' | 'unlistedState';

/**
 * Enumerates all combinations of the listed local states that satisfy the invariant, and checks their steps.
 */
class InductionSearch<S, M extends Envelope, E> {
  private readonly graph: Graph<S, M, E>;
  /** The clauses of the invariant. */
  private readonly conjuncts: readonly Conjunct[];
  /** The clauses of the system's own properties, which the invariant must imply. */
  private readonly propertyClauses: readonly Conjunct[];
  /** The violation caused by each local step that a property forbids, keyed by transition id. */
  private readonly stepViolations = new Map<number, Violation>();
  /** The values to enumerate, indexed by the field of a global state. */
  private readonly domains: Set<number>[];
  /** For each kind, the counterexample with the fewest sent messages so far, and that number of messages. */
  private readonly counterexamples: Partial<Record<CounterexampleKind, CounterexampleToInduction<S, M, E>>> =
    {};
  private readonly fewestMessages = { violation: Infinity, unlistedState: Infinity };

  /** @param system a system whose properties start with the conjuncts of `invariant` */
  constructor(
    system: System<S, M, E>,
    locals: Readonly<Record<string, readonly Local<S, M>[]>>,
    invariant: readonly Property<S, M, E>[],
  ) {
    // The graph calls this function once for each distinct local step. The result `true` keeps a forbidden
    // step in the graph even if it changes nothing.
    this.graph = new Graph(system, (step, _, transition) => this.recordIfForbidden(step, transition));
    const { names } = this.graph;
    const unknownName = Object.keys(locals).find((name) => !names.includes(name));
    if (unknownName !== undefined)
      throw new SystemError(`${system.name}: local states of ${unknownName}: expected the name of an actor`);
    this.conjuncts = createConjuncts(this.graph, invariant);
    this.propertyClauses = createConjuncts(this.graph, system.properties.slice(invariant.length));

    // The crash count is the field after the named fields. It is at most `budget`. Unless a clause reads it,
    // enumerating the count 0 is enough, because a lower count enables at least the same steps.
    const budget = system.crashes?.budget ?? 0;
    const readsCrashes = [...this.conjuncts, ...this.propertyClauses].some(({ readFields }) =>
      readFields.includes(names.length),
    );
    const crashCounts = Array.from({ length: readsCrashes ? budget + 1 : 1 }, (_, count) => count);
    this.domains = [
      ...names.map((name, field) => this.internLocals(field, name, getOwn(locals, name) ?? [])),
      new Set(crashCounts),
    ];
  }

  run(): Induction<S, M, E> {
    for (const initial of this.graph.initials)
      this.recordCounterexample('violation', initial, [], findFirstViolation(this.conjuncts, initial));

    // `checkNewLocal` may extend the domains, so enumerate again until they stop growing.
    let distinctStates = 0;
    for (let previousSize = -1; previousSize < this.totalDomainSize;) {
      previousSize = this.totalDomainSize;
      distinctStates = 0;
      const domains = this.domains.map((domain) => [...domain]);
      for (const state of enumerateSatisfyingStates(domains, this.conjuncts)) {
        distinctStates += 1;
        this.checkState(state);
      }
    }

    const counterexample = this.counterexamples.violation ?? this.counterexamples.unlistedState;
    return {
      verdict: counterexample ? 'violated' : 'holds',
      distinctStates,
      ...(counterexample && { counterexample }),
    };
  }

  private get totalDomainSize(): number {
    return this.domains.reduce((sum, domain) => sum + domain.size, 0);
  }

  /** Checks the properties in a state that satisfies the invariant, and checks every step from that state. */
  private checkState(state: GlobalState): void {
    this.recordCounterexample('violation', state, [], findFirstViolation(this.propertyClauses, state));
    for (const { steps, transitions, next } of this.graph.moves(state)) {
      const stepViolation = transitions.map((id) => this.stepViolations.get(id)).find(Boolean);
      this.recordCounterexample(
        'violation',
        state,
        steps,
        findFirstViolation(this.conjuncts, next, state) ?? stepViolation,
      );
      for (const [field, id] of next.entries())
        if (id !== state[field]) this.checkNewLocal(state, steps, field, id);
    }
  }

  /**
   * Checks that the local state which a step has put into a field is among the local states that the caller
   * has listed.
   *
   * If a crash may undo an actor's last write, the id of a local state also records that write, which the
   * listed local states do not. A variant that differs from a listed local state only in its last write is
   * therefore no counterexample. It is added to the domain, so that crashes from it are checked too.
   */
  private checkNewLocal(
    state: GlobalState,
    steps: readonly LocalStep<S, M, E>[],
    field: number,
    id: number,
  ): void {
    const { graph } = this;
    const domain = this.domains[field]!;
    // The field of the crash count has no name.
    const name = graph.names[field];
    if (name === undefined || domain.has(id)) return;

    // `localOf` omits the last write, so interning its result gives the id of the plain local state.
    const idWithoutLastWrite = graph.internLocal(field, graph.localOf(field, id));
    if (!domain.has(idWithoutLastWrite))
      this.recordCounterexample('unlistedState', state, steps, {
        name: 'local states',
        message: `${name} reaches a local state that is not among those given`,
      });
    else if (graph.system.actors[field]?.restart && graph.system.crashes?.budget) domain.add(id);
  }

  /** Keeps a counterexample if it is the smallest of its kind so far. Does nothing without a violation. */
  private recordCounterexample(
    kind: CounterexampleKind,
    state: GlobalState,
    steps: readonly LocalStep<S, M, E>[],
    violation?: Violation,
  ): void {
    if (!violation) return;
    const crashesName = state.at(-1) === 0 ? [] : [CRASHES];
    const locals = [...this.graph.names, ...crashesName].map(
      (name, field) => [name, this.graph.localOf(field, state[field]!)] as const,
    );
    const messageCount = locals.reduce((sum, [, { sent }]) => sum + sent.length, 0);
    if (messageCount >= this.fewestMessages[kind]) return;

    this.fewestMessages[kind] = messageCount;
    const { name, message } = violation;
    this.counterexamples[kind] = { state: Object.fromEntries(locals), steps, broken: name, message };
  }

  /**
   * Returns whether a property forbids a local step, and if so records the violation in `stepViolations`. A
   * property's `step` function describes the violation, or returns undefined.
   */
  private recordIfForbidden(step: LocalStep<S, M, E>, transition: number): boolean {
    for (const { name, step: checkStep } of this.graph.system.properties) {
      const message = checkStep?.(step);
      if (message === undefined) continue;
      this.stepViolations.set(transition, { name, message });
      return true;
    }
    return false;
  }

  /** Returns the ids of the local states that the caller has listed for one actor or ordered link. */
  private internLocals(field: number, name: string, locals: readonly Local<S, M>[]): Set<number> {
    const ids = withErrorContext(
      () => `the local states of ${name}`,
      () => new Set(locals.map((local) => this.graph.internLocal(field, local))),
    );
    // This also rejects an empty list, with which there would be no states and everything would hold.
    if (this.graph.initials.some((initial) => !ids.has(initial[field]!)))
      throw new SystemError(`the local states given for ${name} must include its initial state`);
    return ids;
  }
}

/**
 * Yields all states that satisfy the conjuncts, by backtracking over the fields. Each conjunct is evaluated
 * as soon as all fields that it reads have a value.
 *
 * @param domains the values to try, indexed by field
 */
function enumerateSatisfyingStates(
  domains: readonly (readonly number[])[],
  conjuncts: readonly Conjunct[],
): Generator<GlobalState> {
  const allHold = (selected: readonly Conjunct[], state: GlobalState) =>
    selected.every(({ findViolation }) => findViolation(state) === undefined);

  // Conjuncts that read a single field filter its domain in advance, on a sparse state with only that field.
  const conjunctsReadingOnly = (field: number) =>
    conjuncts.filter(({ readFields }) => readFields.every((readField) => readField === field));
  const filteredDomains = domains.map((domain, field) =>
    domain.filter((id) =>
      allHold(conjunctsReadingOnly(field), Object.assign([] as number[], { [field]: id })),
    ),
  );
  const conjunctsByLastField = domains.map((_, field) =>
    conjuncts.filter(({ readFields }) => readFields.length > 1 && Math.max(...readFields) === field),
  );

  function* extend(prefix: GlobalState): Generator<GlobalState> {
    const field = prefix.length;
    if (field === domains.length) return yield prefix;
    for (const id of filteredDomains[field] ?? [])
      if (allHold(conjunctsByLastField[field] ?? [], [...prefix, id])) yield* extend([...prefix, id]);
  }
  return extend([]);
}

interface Violation {
  /** The name of the violated conjunct or property. */
  readonly name: string;
  readonly message: string;
}

/**
 * Returns the violation of the first conjunct that is false in a state, if any.
 *
 * @param previousState a state in which all conjuncts hold. If it is given, conjuncts whose fields are equal
 *   in both states are skipped.
 */
function findFirstViolation(
  conjuncts: readonly Conjunct[],
  state: GlobalState,
  previousState?: GlobalState,
): Violation | undefined {
  for (const { name, readFields, findViolation } of conjuncts) {
    if (previousState && readFields.every((field) => state[field] === previousState[field])) continue;
    const message = findViolation(state);
    if (message !== undefined) return { name, message };
  }
  return undefined;
}
