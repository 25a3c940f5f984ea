import { wrapWithProperties } from '../gateway/wrap-system.ts';
import { Exploration } from '../graph/exploration.ts';
import { type GlobalState, Graph, memoize } from '../graph/graph.ts';
import { assertValue, canonical } from '../json/canonical.ts';
import { messagesAddedBy } from '../report/describe-step.ts';
import type { Envelope, Local, LocalStep, Predicate, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';

/** An infinite run: a prefix, and then a cycle that repeats forever, each time with higher numbers. */
export interface EndlessRun<S, M, E> {
  /** The steps from the initial state to the start of the cycle. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The steps of the cycle's first repetition. */
  readonly cycle: readonly LocalStep<S, M, E>[];
  /** The amount by which the numbers increase from one repetition to the next. */
  readonly by: number;
}

/** Returns a state, an event or a message with `by` added to its unbounded numbers, such as rounds. */
export type Raise = <T>(value: T, by: number) => T;

/**
 * Finds a livelock: a run that never reaches a goal state, although every message arrives. Two proposers that
 * preempt each other with ever higher ballots are the classic example.
 *
 * Such a run never visits a state twice, so the search looks for a cycle that ends in its own first state
 * with raised numbers. The cycle can be repeated with raised numbers if it sends every message that it
 * receives. It may also receive a message that was sent before the cycle, provided that it sends the raised
 * version of that message, which the next repetition will receive.
 *
 * The result is sound if the transition functions only compare and increment these numbers.
 *
 * @param goal the states that the run must avoid
 * @param maxStates the number of states to explore at most
 * @returns the run, or undefined if none was found among the explored states
 * @throws SystemError if the system is invalid, allows only some of its runs (`restricted`), or has actions,
 *   ordered links or several initial states (`initials`)
 */
export function endless<S, M extends Envelope, E>(
  declaredSystem: System<S, M, E>,
  goal: Predicate<S, M>,
  raise: Raise,
  maxStates = 100_000,
): EndlessRun<S, M, E> | undefined {
  // Pass the goal as a property, so that it goes through the gateway.
  const claim = { facts: goal.facts, holds: (...values: readonly unknown[]) => goal.holds(...values) };
  const wrapped = wrapWithProperties(declaredSystem, [
    { name: 'endless', kind: 'lemma', statement: '', eventually: claim },
  ]);
  const { gateway, system } = wrapped;

  if (system.restricted !== undefined)
    throw new SystemError(
      `${system.name} is restricted to some of its runs, but endless() needs all of them`,
    );
  const unsupportedFeature = (['actions', 'links', 'initials', 'stateConstraints'] as const).find(
    (feature) => system[feature] !== undefined,
  );
  if (unsupportedFeature)
    throw new SystemError(
      `${system.name} has ${unsupportedFeature}, but endless() supports only actors that exchange messages over the default network, from one initial state`,
    );

  // `raise` goes through the gateway too. It is called so often that only a sample of its calls is recorded.
  const wrappedRaise = gateway.wrapFunction({
    describeCall: ([value, by]) => `${canonical(value)}, raised by ${by}`,
    call: ([value, by]) => {
      const response = raise(value, by as number);
      assertValue(response);
      return response;
    },
    isSampled: true,
  }) as Raise;
  const run = findLivelock(
    system,
    system.properties[0]?.eventually as Predicate<S, M>,
    wrappedRaise,
    maxStates,
  );
  // Repeat the recorded calls, to detect functions that are not pure.
  gateway.repeatCalls();
  return run;
}

/**
 * Searches breadth-first, without going past goal states. Each state is compared with its ancestors: if it
 * equals an ancestor with numbers raised by 1 or 2, the steps in between are a candidate for the cycle.
 */
function findLivelock<S, M extends Envelope, E>(
  system: System<S, M, E>,
  goal: Predicate<S, M>,
  raise: Raise,
  maxStates: number,
): EndlessRun<S, M, E> | undefined {
  const graph = new Graph(system);
  const isGoal = graph.createStateTest(goal);
  const exploration = new Exploration(graph, maxStates, /* isTerminal */ isGoal);
  const raisedJson = memoize((actor, localId, by) =>
    canonical(raise(graph.localOf(actor, localId).state, by)),
  );
  // A global state lists the id of each local state, and then the number of crashes. This compares the number
  // of crashes and the actors' variables, but not the sent messages.
  const isRaisedCopy = (from: GlobalState, to: GlobalState, by: number) =>
    from.at(-1) === to.at(-1) &&
    system.actors.every(
      (_, actor) => raisedJson(actor, from[actor]!, by) === raisedJson(actor, to[actor]!, 0),
    );

  // Each iteration expands one state, in the order of the ids, so `endId` is the id of that state.
  let endId = -1;
  for (const _ of exploration) {
    const endState = exploration.states[++endId]!;
    for (const startId of isGoal(endState) ? [] : exploration.ancestorsOf(endId))
      for (const by of [1, 2]) {
        if (!isRaisedCopy(exploration.states[startId]!, endState, by)) continue;
        const [prefix, allSteps] = [startId, endId].map((id) =>
          exploration.pathTo(id).flatMap((edge) => edge.steps),
        );
        const candidate = { steps: prefix ?? [], cycle: allSteps?.slice(prefix?.length) ?? [], by };
        const lateDeliveries =
          isRepeatable(candidate, raise) &&
          findLateDeliveries(system, candidate, graph.localsOf(endState), raise);
        const run = lateDeliveries && { ...candidate, cycle: [...candidate.cycle, ...lateDeliveries] };
        const startLocals = graph.localsOf(exploration.states[startId]!);
        if (run && !reachesGoal(graph, isGoal, run, startLocals, raise)) return run;
      }
  }
  return undefined;
}

/**
 * Returns whether two repetitions of the cycle reach the goal after all. One repetition is not enough to
 * tell, because the goal may read sent messages, and those of the first repetition remain sent in the second.
 */
function reachesGoal<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  isGoal: (state: GlobalState) => boolean,
  { cycle, by }: EndlessRun<S, M, E>,
  startLocals: readonly Local<S, M>[],
  raise: Raise,
): boolean {
  const { actors } = graph.system;
  const locals = [...startLocals];
  const takeStepAndTestGoal = (actorName: string, event: E | Receive<M>) => {
    const actorIndex = actors.findIndex((actor) => actor.name === actorName);
    const { state, sent } = locals[actorIndex]!;
    const outcome = actors[actorIndex]!.transition(state, event);
    locals[actorIndex] = { state: outcome.state, sent: [...sent, ...outcome.send] };
    // The final 0 is the number of crashes.
    return isGoal([...locals.map((local, index) => graph.internLocal(index, local)), 0]);
  };
  return [0, by].some((increase) =>
    cycle.some(({ actor, event }) => takeStepAndTestGoal(actor, raise(event as E | Receive<M>, increase))),
  );
}

/** Returns the message that a step receives, as a list of zero or one messages. */
const messagesReceivedIn = <S, M, E>({ event }: LocalStep<S, M, E>): M[] =>
  (event as { type?: unknown }).type === 'receive' ? [(event as Receive<M>).message] : [];

/** Returns whether every message that the next repetition of the cycle receives will have been sent. */
function isRepeatable<S, M, E>({ cycle, by }: EndlessRun<S, M, E>, raise: Raise): boolean {
  const sent = new Set(cycle.flatMap(messagesAddedBy).map(canonical));
  return cycle
    .flatMap(messagesReceivedIn)
    .every((message) => sent.has(canonical(message)) || sent.has(canonical(raise(message, by))));
}

/**
 * Returns the steps to append to the cycle so that every message of the cycle reaches all its recipients.
 *
 * A message that the cycle sends but does not deliver is delivered at the end of the same repetition, or else
 * at the end of the next one. Such a late delivery must leave the recipient's variables unchanged, or it
 * would break the cycle. Returns undefined if some message cannot be delivered in either way.
 *
 * @param locals the local states at the end of the cycle
 */
function findLateDeliveries<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  { cycle, by }: EndlessRun<S, M, E>,
  locals: readonly Local<S, M>[],
  raise: Raise,
): LocalStep<S, M, E>[] | undefined {
  const sent = new Set(locals.flatMap((local) => local.sent.map(canonical)));
  // The pairs of recipient and message that this repetition or the next one delivers anyway.
  const delivered = new Set(
    cycle.flatMap((step) =>
      messagesReceivedIn(step).flatMap((message) =>
        [0, by].map((increase) => canonical([step.actor, raise(message, increase)])),
      ),
    ),
  );
  const tryDeliver = (actorIndex: number, message: M): LocalStep<S, M, E> | undefined => {
    if (!sent.has(canonical(message))) return undefined;
    const { name, role, transition } = actors[actorIndex]!;
    const before = locals[actorIndex]!;
    const event: Receive<M> = { type: 'receive', message };
    const { state, send, rule, choices } = transition(before.state, event);
    const after = { state, sent: [...before.sent, ...send] };
    if (choices || canonical(state) !== canonical(before.state)) return undefined;
    return { actor: name, role, event, rule, before, after };
  };

  const deliveries: LocalStep<S, M, E>[] = [];
  // This list grows during the loop, because a late delivery may itself send messages.
  const pendingMessages = cycle.flatMap(messagesAddedBy);
  for (const message of pendingMessages)
    for (const [actorIndex, { name }] of actors.entries()) {
      if (!message.to.includes(name) || delivered.has(canonical([name, message]))) continue;
      // If the message cannot be delivered now, try its counterpart from the previous repetition, whose
      // numbers are lower. The message itself then arrives at this point of the next repetition.
      const step = tryDeliver(actorIndex, message) ?? tryDeliver(actorIndex, raise(message, -by));
      if (!step) return undefined;
      deliveries.push(step);
      for (const newMessage of messagesAddedBy(step)) sent.add(canonical(newMessage));
      pendingMessages.push(...messagesAddedBy(step));
    }
  return deliveries;
}
