import { type Conjunct, conjunctsOf } from '../graph/conjuncts.ts';
import { type GlobalState, Graph } from '../graph/graph.ts';
import { own } from '../system/own.ts';
import { openWith } from '../system/parts.ts';
import {
  CRASHES,
  type Envelope,
  type Local,
  type LocalStep,
  type Property,
  type System,
} from '../system/system.ts';
import { guarded, SystemError } from '../system/system-error.ts';

/** Whether an invariant is inductive. */
export interface Induction<S, M, E> {
  readonly verdict: 'holds' | 'violated';
  /** States that satisfy the invariant, reachable or not. */
  readonly distinctStates: number;
  /** The counterexample with the fewest messages. */
  readonly counterexample?: CounterexampleToInduction<S, M, E>;
}

export interface CounterexampleToInduction<S, M, E> {
  /** By actor and ordered link: a state that satisfies the invariant, or an initial state. After crashes also their number, as `#crashes`. */
  readonly state: Readonly<Record<string, Local<S, M>>>;
  /** The step that breaks a conjunct; none if the state itself breaks one, or a property of the system. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The violated conjunct or property, and a description of the violation. */
  readonly broken: string;
  readonly message: string;
}

/**
 * Decides whether each initial state satisfies an invariant, whether each step from *every* state that satisfies it leads to
 * another such state, and whether the clauses and steps of the system's properties follow from it. Properties with `eventually` or
 * `alwaysReachable` are not decided.
 *
 * @param locals by actor, and by ordered link (`from->to`): the local states to be considered. The invariant includes that there are no others
 * @param invariant its conjuncts, as properties with clauses
 * @throws SystemError as `check`, or if a conjunct has no clauses
 */
export function inductive<S, M extends Envelope, E>(
  given: System<S, M, E>,
  locals: Readonly<Record<string, readonly Local<S, M>[]>>,
  invariant: readonly Property<S, M, E>[],
): Induction<S, M, E> {
  const { gateway, system } = openWith(given, [...invariant, ...given.properties]);
  const conjuncts = system.properties.slice(0, invariant.length);
  const { name, restricted } = system;
  if (restricted !== undefined)
    throw new SystemError(`${name} has only some of its runs: expected all of them`);
  const empty = conjuncts.find(({ clauses }) => !clauses?.length);
  if (empty) throw new SystemError(`${name}: expected clauses in the conjunct ${empty.name}`);
  const found = new InductionSearch(system, locals, conjuncts).run();
  gateway.repeatCalls();
  return found;
}

type Kind = 'violation' | 'leaving';

class InductionSearch<S, M extends Envelope, E> {
  private readonly graph: Graph<S, M, E>;
  private readonly conjuncts: readonly Conjunct[];
  private readonly claims: readonly Conjunct[];
  /** By step that a property forbids: the violation. */
  private readonly wrongSteps = new Map<LocalStep<S, M, E>, Broken>();
  /** By index in a global state: the numbers that it may have there. */
  private readonly ids: Set<number>[];
  /** The counterexample with the fewest messages so far: of a violation, and of a step to a local state that is not considered. */
  private readonly smallest: Partial<Record<Kind, CounterexampleToInduction<S, M, E>>> = {};
  private readonly fewest = { violation: Infinity, leaving: Infinity };

  constructor(
    system: System<S, M, E>,
    locals: Readonly<Record<string, readonly Local<S, M>[]>>,
    invariant: readonly Property<S, M, E>[],
  ) {
    this.graph = new Graph(system, (step) => this.isWrong(step));
    const { names } = this.graph;
    const unknown = Object.keys(locals).find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw new SystemError(`${system.name}: local states of ${unknown}: expected the name of an actor`);
    this.conjuncts = conjunctsOf(this.graph, invariant);
    this.claims = conjunctsOf(this.graph, system.properties.slice(invariant.length));
    const budget = system.crashes?.budget ?? 0;
    const readsCrashes = [...this.conjuncts, ...this.claims].some(({ places }) =>
      places.includes(names.length),
    );
    // Unless a predicate reads the number of crashes, 0 is enough: a lower number enables the same steps, or more.
    const crashes = Array.from({ length: readsCrashes ? budget + 1 : 1 }, (_, used) => used);
    this.ids = [
      ...names.map((name, at) => this.numbersOf(at, name, own(locals, name) ?? [])),
      new Set(crashes),
    ];
  }

  run(): Induction<S, M, E> {
    for (const initial of this.graph.initials)
      this.note('violation', initial, [], firstBroken(this.conjuncts, initial));
    let distinctStates = 0;
    for (let known = -1; known < this.size; ) {
      known = this.size;
      distinctStates = 0;
      const ids = this.ids.map((each) => [...each]);
      for (const state of satisfying(ids, this.conjuncts)) {
        distinctStates += 1;
        this.visit(state);
      }
    }
    const counterexample = this.smallest.violation ?? this.smallest.leaving;
    return {
      verdict: counterexample ? 'violated' : 'holds',
      distinctStates,
      ...(counterexample && { counterexample }),
    };
  }

  private get size(): number {
    return this.ids.reduce((sum, each) => sum + each.size, 0);
  }

  private visit(state: GlobalState): void {
    this.note('violation', state, [], firstBroken(this.claims, state));
    for (const { steps, next } of this.graph.moves(state)) {
      const wrongStep = steps.map((step) => this.wrongSteps.get(step)).find(Boolean);
      this.note('violation', state, steps, firstBroken(this.conjuncts, next, state) ?? wrongStep);
      for (const [at, id] of next.entries()) if (id !== state[at]) this.arrive(state, steps, at, id);
    }
  }

  /**
   * A crash may undo the last write, which the given local states do not record. Their variants with a last write are
   * added as they are found.
   */
  private arrive(state: GlobalState, steps: readonly LocalStep<S, M, E>[], at: number, id: number): void {
    const { graph } = this;
    const ids = this.ids[at] as Set<number>;
    const name = graph.names[at];
    if (name === undefined || ids.has(id)) return;
    const known = graph.numberOf(at, graph.local(at, id));
    if (!ids.has(known))
      this.note('leaving', state, steps, {
        name: 'local states',
        message: `${name} reaches a local state that is not among those given`,
      });
    else if (graph.system.actors[at]?.restart && graph.system.crashes?.budget) ids.add(id);
  }

  private note(kind: Kind, state: GlobalState, steps: readonly LocalStep<S, M, E>[], broken?: Broken): void {
    if (!broken) return;
    const crashes = state.at(-1) === 0 ? [] : [CRASHES];
    const locals = [...this.graph.names, ...crashes].map(
      (name, at) => [name, this.graph.local(at, state[at] as number)] as const,
    );
    const messages = locals.reduce((sum, [, { sent }]) => sum + sent.length, 0);
    if (messages >= this.fewest[kind]) return;
    this.fewest[kind] = messages;
    const { name, message } = broken;
    this.smallest[kind] = { state: Object.fromEntries(locals), steps, broken: name, message };
  }

  private isWrong(step: LocalStep<S, M, E>): boolean {
    for (const { name, step: check } of this.graph.system.properties) {
      const message = check?.(step);
      if (message === undefined) continue;
      this.wrongSteps.set(step, { name, message });
      return true;
    }
    return false;
  }

  private numbersOf(at: number, name: string, locals: readonly Local<S, M>[]): Set<number> {
    const numbers = guarded(
      () => `the local states of ${name}`,
      () => new Set(locals.map((local) => this.graph.numberOf(at, local))),
    );
    // Without one there would be no states, and everything would hold.
    if (this.graph.initials.some((initial) => !numbers.has(initial[at] as number)))
      throw new SystemError(`expected the initial state of ${name} among its local states`);
    return numbers;
  }
}

/** All states that satisfy the conjuncts. Each conjunct is evaluated as soon as its inputs are fixed. */
function satisfying(
  ids: readonly (readonly number[])[],
  conjuncts: readonly Conjunct[],
): Generator<GlobalState> {
  const holds = (selected: readonly Conjunct[], state: GlobalState) =>
    selected.every(({ broken }) => broken(state) === undefined);
  const alone = (at: number) => conjuncts.filter(({ places }) => places.every((place) => place === at));
  const possible = ids.map((each, at) =>
    each.filter((id) => holds(alone(at), Object.assign([] as number[], { [at]: id }))),
  );
  const jointly = ids.map((_, at) =>
    conjuncts.filter(({ places }) => places.length > 1 && Math.max(...places) === at),
  );
  function* further(prefix: GlobalState): Generator<GlobalState> {
    const at = prefix.length;
    if (at === ids.length) return yield prefix;
    for (const id of possible[at] ?? [])
      if (holds(jointly[at] ?? [], [...prefix, id])) yield* further([...prefix, id]);
  }
  return further([]);
}

interface Broken {
  readonly name: string;
  readonly message: string;
}

/** The first conjunct that is false in a state. With `before`, where all hold, only those whose inputs have changed are evaluated. */
function firstBroken(
  conjuncts: readonly Conjunct[],
  state: GlobalState,
  before?: GlobalState,
): Broken | undefined {
  for (const { name, places, broken } of conjuncts) {
    if (before && places.every((place) => state[place] === before[place])) continue;
    const message = broken(state);
    if (message !== undefined) return { name, message };
  }
  return undefined;
}
