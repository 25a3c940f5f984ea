/** Turns a path and a cycle of a `RunGraph` into a counterexample that shows every step which fairness needs. */

import { type GlobalState, Graph, type Move } from '../graph/graph.ts';
import type { Envelope, Liveness, LocalStep } from '../system/system.ts';
import type { Fairness, Route } from './fairness.ts';
import type { MoveLasso } from './step-graph.ts';
import {
  type Diagnosis,
  type EnabledStep,
  findIneffectiveSteps,
  findUntakenSteps,
  type UntakenSteps,
} from './untaken-steps.ts';

/** A `FairRun` in which local steps that are taken together, as in an action, are still grouped. */
export interface Lasso<S, M, E> extends UntakenSteps<S, M, E> {
  readonly initial: Readonly<Record<string, S>>;
  readonly steps: readonly (readonly LocalStep<S, M, E>[])[];
  readonly cycle: readonly (readonly LocalStep<S, M, E>[])[];
  readonly diagnosis: Diagnosis;
}

/**
 * Builds the counterexample. The graph has no edges for deliveries that the recipient ignores, so they are added
 * here where they explain why a message has no effect later.
 *
 * @returns undefined if the run is unfair, which happens only if the graph has forgiven some sends (`maxOwed`)
 */
export function buildLasso<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  fairness: Fairness<S, M, E>,
  claim: Liveness<S, M, E>,
  { initial, path, cycle }: MoveLasso<S, M, E>,
): Lasso<S, M, E> | undefined {
  const cycleStates = [path.at(-1)?.next ?? initial, ...cycle.map(({ next }) => next)];
  const isInsistentIn = (route: Route<M>, state: GlobalState) =>
    fairness.isInsistent(route, state[route.recipient]!);
  const meaningOf = ({ transitions }: Move<S, M, E>) => fairness.meaningOf(transitions[0]!);

  let owed: Route<M>[] = [];
  const listSteps = (move: Move<S, M, E>) => {
    const { receives, sends } = meaningOf(move);
    const receivedIndex = receives ? owed.indexOf(receives) : -1;
    owed = [
      ...owed.filter((_, index) => index !== receivedIndex),
      ...sends.filter(({ link, delivery }) => !link && delivery === 'reliable'),
    ];
    const ignored = owed.filter((route) => !isInsistentIn(route, move.next));
    owed = owed.filter((route) => !ignored.includes(route));
    // A message that has no effect at the end of the run could as well be delivered there, and is left out.
    const idleDeliveries = ignored
      .filter((route) => cycleStates.some((state) => isInsistentIn(route, state)))
      .flatMap(({ recipient, message }) =>
        graph
          .deliveriesOf(recipient, move.next[recipient]!, message)
          .filter((transition) => !fairness.hasEffect(transition))
          .slice(0, 1),
      );
    return [move.steps, ...idleDeliveries.map((transition) => [graph.stepOf(transition)])];
  };
  const steps = path.flatMap(listSteps);
  const cycleSteps = cycle.flatMap(listSteps);
  if (
    owed.some(
      (route) =>
        !cycle.some((move) => meaningOf(move).receives === route) &&
        cycleStates.every((state) => isInsistentIn(route, state)) &&
        // A delivery that a full link blocks forever is not owed.
        cycleStates.some((state) => graph.moves(state).some((move) => meaningOf(move).receives === route)),
    )
  )
    return undefined;

  const enabledSteps = listEnabledSteps(graph, cycleStates);
  const readers = claim.facts.map((fact) => graph.createFactReader(fact, (value) => value));
  const explanations = cycleStates
    .map((state) => readers.map((read) => read(state)))
    .map((values) => (claim.holds(...values) ? undefined : claim.explain?.(...values)));
  const initialLocals = graph.localsOf(initial);
  return {
    initial: Object.fromEntries(
      graph.system.actors.map(({ name }, index) => [name, initialLocals[index]?.state as S]),
    ),
    steps,
    cycle: cycleSteps,
    ...findUntakenSteps([...steps, ...cycleSteps].flat(), cycleSteps.flat().length, enabledSteps),
    diagnosis: {
      explanation: explanations.find(Boolean),
      ineffective: findIneffectiveSteps(claim, enabledSteps),
    },
  };
}

/** Returns the steps that are enabled in the states, including all steps that change nothing. */
function listEnabledSteps<S, M extends Envelope, E>(
  graph: Graph<S, M, E>,
  states: readonly GlobalState[],
): EnabledStep<S, M, E>[] {
  const stutteringGraph = new Graph(graph.system, /* shouldKeepStuttering */ () => true);
  return states.flatMap((state) => {
    // Each graph assigns its own ids to local states, so the state has to be translated.
    const localIds = graph.localsOf(state).map((local, index) => stutteringGraph.internLocal(index, local));
    // The last element of a state is the number of crashes, which needs no translation.
    const from = [...localIds, state.at(-1) as number];
    return stutteringGraph.moves(from).flatMap(({ steps, next }) => {
      const changes = next.join() !== from.join();
      return steps.map((step) => ({ step, changes }));
    });
  });
}
