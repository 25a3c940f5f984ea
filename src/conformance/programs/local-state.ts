import { canonical, type LocalStep, type System } from '../../../model-check/index.ts';
import type { Effect, LogMessage, Message, ProposerEvent } from '../../../spec/index.ts';
import type { Replicated } from '../../../spec/log/state-machine.ts';
import type { LeaderEvent, ReplicaEvent } from '../../../spec/log/states.ts';
import { memoize } from '../../collections.ts';

/** An input of an actor of single-decree Paxos: an event, or a crash and restart. */
export type PaxosInput = ProposerEvent | 'restart';

/** An input of an actor of any system. */
export type Input = PaxosInput | LeaderEvent | ReplicaEvent;

/** An input other than a crash. */
export type AnyEvent = Exclude<Input, 'restart'>;

/** A message of one instance, or of the log. */
export type AnyMessage = Message | LogMessage;

/** A system in which programs can play actors: their states are opaque. */
export type OpaqueSystem = System<unknown, AnyMessage, AnyEvent>;
export type OpaqueActor = OpaqueSystem['actors'][number];
export type OpaqueStep = LocalStep<unknown, AnyMessage, AnyEvent>;

/** The input of an actor in a step with this event. */
export const inputOf = (event: OpaqueStep['event']): Input =>
  event.type === 'crash' ? 'restart' : (event as AnyEvent);

/**
 * The state of an actor that a program plays: the state in its answers or, if they have none, all inputs of the actor so far. A
 * replica's state also has the fields of the log that properties read, with the names that they have in our replica.
 */
export type ExternalState = ({ readonly state: unknown } | { readonly history: readonly Input[] }) &
  Partial<Replicated>;

/** The answer of a program to an input, in the terms of the checker. */
export type ExternalAnswer = Effect<ExternalState, AnyMessage>;

/** A fault of a program, whatever it implements. */
export interface Finding {
  /**
   * `malformed`: a line of JSON that is no answer. `garbage`: a line that is not even that. `death`, `hang`: no answer.
   * `differs`: another answer than before. `grows`: ever new states.
   */
  readonly kind: 'malformed' | 'garbage' | 'death' | 'hang' | 'differs' | 'grows';
  readonly actor: string;
  /** One sentence that names the call. */
  readonly text: string;
}

/** The result of an input in a local state. `unexplored`: the input is beyond a bound, or the program can no longer be called. */
export type TransitionResult =
  | { readonly kind: 'answer'; readonly answer: ExternalAnswer; readonly to: LocalState }
  | { readonly kind: 'finding'; readonly finding: Finding }
  | { readonly kind: 'unexplored' };

/** A transition for which a program was called. */
export interface Transition {
  readonly input: Input;
  result: TransitionResult;
}

/** A distinct local state of one actor, with the first path to it and its known transitions. */
export interface LocalState {
  readonly actor: string;
  readonly state: ExternalState;
  /** The last step of the first path; none of the initial state. */
  readonly from: { readonly localState: LocalState; readonly input: Input } | undefined;
  /** By `inputKey`. */
  readonly transitions: Map<string, Transition>;
}

/** A local state without known transitions. */
export function newLocalState(actor: string, state: ExternalState, from?: LocalState['from']): LocalState {
  return { actor, state, from, transitions: new Map() };
}

const eventKey = memoize<AnyEvent, string>(canonical);

/** The canonical text of an input, made once. */
export const inputKey = (input: Input): string => (input === 'restart' ? canonical(input) : eventKey(input));

/** The inputs on the first path to a local state. */
export function pathTo({ from }: LocalState): Input[] {
  const path: Input[] = [];
  for (let step = from; step; step = step.localState.from) path.push(step.input);
  return path.reverse();
}

/** A transition with a path to its local state, by which it can be repeated. */
export interface PathTransition {
  readonly localState: LocalState;
  readonly transition: Transition;
  readonly path: readonly Input[];
}

/** The answered transitions of some local states, each with the first path there. */
export function answeredTransitions(localStates: readonly LocalState[]): PathTransition[] {
  return localStates.flatMap((localState) => {
    const path = pathTo(localState);
    return [...localState.transitions.values()]
      .filter(({ result }) => result.kind === 'answer')
      .map((transition) => ({ localState, transition, path }));
  });
}
