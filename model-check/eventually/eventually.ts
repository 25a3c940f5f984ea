import { type Edge, Exploration } from '../graph/exploration.ts';
import { type GlobalState, Graph } from '../graph/graph.ts';
import { openWith } from '../system/parts.ts';
import type { Envelope, LocalStep, Predicate, Property, System } from '../system/system.ts';
import { fairComponents, fairCycle } from './fair.ts';
import { type Enabled, isCrash, stepKey, type Undone, undoneIn } from './undone.ts';

/** The result of a liveness check: whether every fair run reaches a goal state. */
export interface Eventuality<S, M, E> {
  readonly verdict: 'holds' | 'violated' | 'incomplete';
  /** The states before the goal, and the first goal states. */
  readonly distinctStates: number;
  readonly counterexample?: FairRun<S, M, E>;
}

/** A counterexample (a lasso): a shortest path, and a fair cycle, empty if the run just ends. */
export interface FairRun<S, M, E> extends Undone<S, M, E> {
  /** The initial state of each actor. */
  readonly initial: Readonly<Record<string, S>>;
  readonly steps: readonly LocalStep<S, M, E>[];
  readonly cycle: readonly LocalStep<S, M, E>[];
}

/** A `FairRun` in which the local steps of a joint step are still grouped. */
export interface Lasso<S, M, E> extends Undone<S, M, E> {
  readonly initial: Readonly<Record<string, S>>;
  readonly steps: readonly (readonly LocalStep<S, M, E>[])[];
  readonly cycle: readonly (readonly LocalStep<S, M, E>[])[];
}

/** The result of a search. */
export interface Decision<S, M, E> extends Omit<Eventuality<S, M, E>, 'counterexample'> {
  readonly lasso?: Lasso<S, M, E>;
}

/** The default limit of explored states: each takes about 1.5 kB. */
export const MOST = 1_000_000;

type IsDue<S, M, E> = (step: LocalStep<S, M, E>) => boolean;

/** Messages are resent until they arrive: no delivery that would change something is postponed forever. */
const deliveries = ({ event }: LocalStep<unknown, unknown, unknown>) =>
  (event as { type?: unknown }).type === 'receive';

/**
 * Decides whether every fair run reaches a state that satisfies `kind`. Fairness is strong: a due step that is enabled
 * infinitely often is taken infinitely often.
 *
 * @param isDue the steps that fairness applies to; by default, every delivery of a message
 * @param most the number of states to explore
 * @throws SystemError as `check`
 */
export function eventually<S, M extends Envelope, E>(
  system: System<S, M, E>,
  kind: Predicate<S, M>,
  isDue?: IsDue<S, M, E>,
  most = MOST,
): Eventuality<S, M, E> {
  const holds = (...values: readonly unknown[]) => kind.holds(...values);
  const claim = { facts: kind.facts, holds, ...(isDue && { isDue }) };
  const property = { name: 'eventually', kind: 'requirement', statement: '', eventually: claim } as const;
  const opened = openWith(system, [property]);
  const search = searchEventually(opened.system, most);
  for (;;) {
    const { done, value } = search.next();
    if (!done) continue;
    opened.gateway.repeatCalls();
    const { lasso, ...decision } = value;
    if (!lasso) return decision;
    return {
      ...decision,
      counterexample: { ...lasso, steps: lasso.steps.flat(), cycle: lasso.cycle.flat() },
    };
  }
}

/** Decides the only property of a system behind its gateway. Interruptible: yields the number of states found so far. */
export function* searchEventually<S, M extends Envelope, E>(
  system: System<S, M, E>,
  most = MOST,
): Generator<number, Decision<S, M, E>> {
  const [property] = system.properties as [Property<S, M, E>];
  const { isDue = deliveries, ...kind } = property.eventually as NonNullable<typeof property.eventually>;
  const graph = new Graph(system);
  const isGoal = graph.isOfKind(kind);
  const exploration = new Exploration(graph, most, isGoal);
  const dueIn = withDue(isDue);
  const labelled: ReturnType<typeof dueIn>[] = [];
  for (const edges of exploration) {
    labelled.push(dueIn(edges));
    yield exploration.states.length;
  }
  const distinctStates = exploration.states.length;
  const before = [...exploration.states.keys()].filter(
    (at) => !isGoal(exploration.states[at] as GlobalState),
  );
  // Nothing is known about excluded or unexplored runs.
  if (exploration.isCut || system.restricted !== undefined) return { verdict: 'incomplete', distinctStates };
  const fair = fairComponents(new Set(before), labelled).map((component) => component.sort((a, b) => a - b));
  const nearest = fair.sort(([a = 0], [b = 0]) => a - b)[0];
  if (!nearest) return { verdict: 'holds', distinctStates };
  const steps = exploration.pathTo(nearest[0] as number).map((edge) => edge.steps);
  const edges = fairCycle(nearest, labelled);
  const cycle = edges.map((edge) => edge.steps);
  const visited = [nearest[0] as number, ...edges.map(({ to }) => to)];
  const enabled = enabledIn(
    graph,
    visited.map((at) => exploration.states[at] as GlobalState),
  );
  const undone = undoneIn([...steps, ...cycle].flat(), cycle.flat().length, enabled);
  const start = graph.localsOf(exploration.startOf(nearest[0] as number));
  const initial = Object.fromEntries(system.actors.map(({ name }, at) => [name, start[at]?.state as S]));
  return { verdict: 'violated', distinctStates, lasso: { initial, steps, cycle, ...undone } };
}

/** The steps enabled in some states, including stuttering steps, which the graph leaves out. */
function enabledIn<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  states: readonly GlobalState[],
): Enabled<S, M, E>[] {
  const whole = new Graph(graph.system, () => true);
  return states.flatMap((state) => {
    const locals = graph.localsOf(state).map((local, at) => whole.numberOf(at, local));
    const from = [...locals, state.at(-1) as number];
    return whole.moves(from).flatMap(({ steps, next }) => {
      const changes = next.join() !== from.join();
      return steps.map((step) => ({ step, changes }));
    });
  });
}

/** Labels each edge with its due step. A crash is never due. */
function withDue<S, M extends Envelope, E>(isDue: IsDue<S, M, E>) {
  const known = new Map<LocalStep<S, M, E>, string | undefined>();
  const dueBy = (step: LocalStep<S, M, E>) => {
    if (!known.has(step)) known.set(step, !isCrash(step) && isDue(step) ? stepKey(step) : undefined);
    return known.get(step);
  };
  return (edges: readonly Edge<S, M, E>[]) =>
    edges.map((edge) => ({ ...edge, due: edge.steps.map(dueBy).find((due) => due !== undefined) }));
}
