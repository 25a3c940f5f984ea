import { Exploration } from '../graph/exploration.ts';
import { type GlobalState, Graph, memoized } from '../graph/graph.ts';
import { canonical, refuseWithoutJson } from '../system/canonical.ts';
import { sentIn } from '../system/describe-step.ts';
import { openWith } from '../system/parts.ts';
import type { Actor, Envelope, Local, LocalStep, Predicate, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';

/** An infinite run: its cycle repeats, each time with higher numbers. */
export interface EndlessRun<S, M, E> {
  readonly steps: readonly LocalStep<S, M, E>[];
  readonly cycle: readonly LocalStep<S, M, E>[];
  /** The increase from one repetition to the next. */
  readonly by: number;
}

/** Raises the numbers (of rounds, say) in a state, an event or a message. */
export type Raise = <T>(value: T, by: number) => T;

/**
 * Finds a livelock: a run that never reaches the goal `kind`, although every message arrives. Its cycle ends in its first
 * state with raised numbers. It can be repeated with raised numbers because it sends every message that it receives (for a
 * message from before the cycle, the raised version).
 *
 * This is sound if the transition functions only compare and increment these numbers.
 *
 * @param most the number of states to explore
 * @throws SystemError as `check`, or if only some runs are explored
 */
export function endless<S, M extends Envelope, E>(
  own: System<S, M, E>,
  kind: Predicate<S, M>,
  raise: Raise,
  most = 100_000,
): EndlessRun<S, M, E> | undefined {
  const claim = { facts: kind.facts, holds: (...values: readonly unknown[]) => kind.holds(...values) };
  const opened = openWith(own, [{ name: 'endless', kind: 'lemma', statement: '', eventually: claim }]);
  const { gateway, system } = opened;
  if (system.restricted !== undefined)
    throw new SystemError(`${system.name} has only some of its runs: expected all of them`);
  const part = (['actions', 'links', 'initials'] as const).find((each) => system[each] !== undefined);
  if (part)
    throw new SystemError(
      `${system.name} has ${part}: expected actors that exchange messages, from one initial state`,
    );
  const raised = gateway.through({
    place: ([value, by]) => `${canonical(value)}, raised by ${by}`,
    call: ([value, by]) => {
      const answer = raise(value, by as number);
      refuseWithoutJson(answer);
      return answer;
    },
    often: true,
  }) as Raise;
  const run = search(system, system.properties[0]?.eventually as Predicate<S, M>, raised, most);
  gateway.repeatCalls();
  return run;
}

function search<S, M extends Envelope, E>(
  system: System<S, M, E>,
  kind: Predicate<S, M>,
  raise: Raise,
  most: number,
): EndlessRun<S, M, E> | undefined {
  const graph = new Graph(system);
  const isGoal = graph.isOfKind(kind);
  const exploration = new Exploration(graph, most, isGoal);
  const text = memoized((at, id, by) => canonical(raise(graph.local(at, id).state, by)));
  const isRaised = (from: GlobalState, to: GlobalState, by: number) =>
    from.at(-1) === to.at(-1) &&
    system.actors.every((_, at) => text(at, from[at] as number, by) === text(at, to[at] as number, 0));
  let to = -1;
  for (const _ of exploration) {
    const state = exploration.states[++to] as GlobalState;
    for (const from of isGoal(state) ? [] : exploration.before(to))
      for (const by of [1, 2]) {
        if (!isRaised(exploration.states[from] as GlobalState, state, by)) continue;
        const [steps, all] = [from, to].map((each) => exploration.pathTo(each).flatMap((edge) => edge.steps));
        const run = { steps: steps ?? [], cycle: all?.slice(steps?.length) ?? [], by };
        const late = isSentAgain(run, raise) && lateDeliveries(system, run, graph.localsOf(state), raise);
        const whole = late && { ...run, cycle: [...run.cycle, ...late] };
        const start = graph.localsOf(exploration.states[from] as GlobalState);
        if (whole && !reachesGoal(graph, isGoal, whole, start, raise)) return whole;
      }
  }
  return undefined;
}

/** Whether two repetitions reach the goal after all: messages of the first still count in the second. */
function reachesGoal<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  isGoal: (state: GlobalState) => boolean,
  { cycle, by }: EndlessRun<S, M, E>,
  start: readonly Local<S, M>[],
  raise: Raise,
): boolean {
  const { actors } = graph.system;
  const locals = [...start];
  const take = (name: string, event: E | Receive<M>) => {
    const at = actors.findIndex((actor) => actor.name === name);
    const { state, sent } = locals[at] as Local<S, M>;
    const outcome = (actors[at] as Actor<S, M, E>).transition(state, event);
    locals[at] = { state: outcome.state, sent: [...sent, ...outcome.send] };
    return isGoal([...locals.map((local, place) => graph.numberOf(place, local)), 0]);
  };
  return [0, by].some((more) =>
    cycle.some(({ actor, event }) => take(actor, raise(event as E | Receive<M>, more))),
  );
}

const receivedIn = <S, M, E>({ event }: LocalStep<S, M, E>): M[] =>
  (event as { type?: unknown }).type === 'receive' ? [(event as Receive<M>).message] : [];

/** Whether the next repetition can receive its messages. */
function isSentAgain<S, M, E>({ cycle, by }: EndlessRun<S, M, E>, raise: Raise): boolean {
  const sent = new Set(cycle.flatMap(sentIn).map(canonical));
  return cycle
    .flatMap(receivedIn)
    .every((message) => sent.has(canonical(message)) || sent.has(canonical(raise(message, by))));
}

/**
 * Deliveries, at the end of a cycle or of the next one, of messages that did not arrive in it. Undefined if one would
 * change a local state.
 */
function lateDeliveries<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  { cycle, by }: EndlessRun<S, M, E>,
  locals: readonly Local<S, M>[],
  raise: Raise,
): LocalStep<S, M, E>[] | undefined {
  const sent = new Set(locals.flatMap((local) => local.sent.map(canonical)));
  const arrived = new Set(
    cycle.flatMap((step) =>
      receivedIn(step).flatMap((message) =>
        [0, by].map((more) => canonical([step.actor, raise(message, more)])),
      ),
    ),
  );
  const deliver = (at: number, message: M): LocalStep<S, M, E> | undefined => {
    if (!sent.has(canonical(message))) return undefined;
    const { name, role, transition } = actors[at] as Actor<S, M, E>;
    const before = locals[at] as Local<S, M>;
    const event: Receive<M> = { type: 'receive', message };
    const { state, send, rule } = transition(before.state, event);
    const after = { state, sent: [...before.sent, ...send] };
    if (canonical(state) !== canonical(before.state)) return undefined;
    return { actor: name, role, event, rule, before, after };
  };
  const late: LocalStep<S, M, E>[] = [];
  const open = cycle.flatMap(sentIn);
  for (const message of open)
    for (const [at, { name }] of actors.entries()) {
      if (!message.to.includes(name) || arrived.has(canonical([name, message]))) continue;
      const step = deliver(at, message) ?? deliver(at, raise(message, -by));
      if (!step) return undefined;
      late.push(step);
      for (const answer of sentIn(step)) sent.add(canonical(answer));
      open.push(...sentIn(step));
    }
  return late;
}
