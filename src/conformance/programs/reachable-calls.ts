/**
 * Collects the calls that the actors of a system get in all interleavings, and finds the shortest input
 * sequences that lead to them. The test vectors for both Paxos and Raft are built from these calls.
 */
import { type Actor, canonical, check, type Envelope, type System } from '../../../model-check/internal.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import { InputError } from '../../support/input-error.ts';

/** A call that occurs in some run: an input, and the state of the actor before that input. */
export interface ReachableCall<S, I> {
  readonly state: S;
  readonly input: I;
}

/**
 * Explores a system exhaustively, and returns the distinct calls of each actor, by the actor's name.
 *
 * @throws InputError if the search does not finish
 */
export async function collectReachableCalls<S, M extends Envelope, E>(system: System<S, M, E>) {
  type ActorCall = ReachableCall<S, Parameters<Actor<S, M, E>['transition']>[1] | 'restart'>;
  const callsByActor = new Map(system.actors.map(({ name }) => [name, new Map<string, ActorCall>()]));
  const recordingActors = system.actors.map((actor): Actor<S, M, E> => {
    const calls = callsByActor.get(actor.name) as Map<string, ActorCall>;
    const record = (call: ActorCall) => calls.getOrInsertComputed(canonical(call), () => call);
    return {
      ...actor,
      transition: (state, input) => {
        record({ state, input });
        return actor.transition(state, input);
      },
      ...(actor.restart && {
        restart: (state) => {
          record({ state, input: 'restart' });
          return actor.restart?.(state) as S;
        },
      }),
    };
  });

  // The properties are removed, so that no violation ends the search early. `holds` then only means that the
  // search has finished.
  const explored = { ...system, actors: recordingActors, properties: [], coverageGoals: [] };
  const report = await check(explored, { strict: false });
  if (report.verdict !== 'holds')
    throw new InputError(
      `cannot explore all interleavings: stopped by ${report.stopped}; use smaller bounds`,
    );
  return new Map([...callsByActor].map(([name, calls]) => [name, [...calls.values()]]));
}

/** Groups the calls of one actor by the canonical JSON of the state before the call. */
export const groupCallsByState = <S, I>(calls: readonly ReachableCall<S, I>[]) =>
  Map.groupBy(calls, ({ state }) => canonical(state));

/**
 * Returns a shortest sequence of inputs from the initial state to each state of one actor, by the canonical
 * JSON of that state. The sequences consist only of the given calls.
 */
export function findShortestPaths<S, I>(
  initial: S,
  respond: (state: S, input: I) => { readonly state: S },
  calls: readonly ReachableCall<S, I>[],
): Map<string, readonly I[]> {
  const callsFromState = groupCallsByState(calls);
  // The queue keeps only the first path to each state, and iterating again yields all that it has kept.
  const queue = new BreadthFirstQueue({ state: initial, path: [] as I[] }, ({ state }) => state);
  for (const { state, path } of queue)
    for (const { input } of callsFromState.get(canonical(state)) ?? [])
      queue.add({ state: respond(state, input).state, path: [...path, input] });
  return new Map([...queue].map(({ state, path }) => [canonical(state), path]));
}
