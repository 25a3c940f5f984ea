/**
 * The types in which the responses of an external program are recorded. For each actor, the program's
 * responses form a graph whose nodes are local states and whose edges are transitions. `ExternalRole`
 * (role.ts) builds these graphs. Here a local state is only the actor's variables, without the messages that
 * it has sent.
 */
import { canonical, type LocalStep, type System } from '../../../model-check/internal.ts';
import type { Effect, LogMessage, Message, ProposerEvent } from '../../../spec/index.ts';
import type { LeaderEvent, ReplicaEvent } from '../../../spec/multi-paxos/full/states.ts';
import type { Replicated } from '../../../spec/multi-paxos/state-machine.ts';
import { memoize } from '../../support/collections.ts';

/** An input of an actor of single-decree Paxos: an event, or a crash and restart. */
export type PaxosInput = ProposerEvent | 'restart';

/** An input of an actor of any system. */
export type Input = PaxosInput | LeaderEvent | ReplicaEvent;

/** An input other than a crash. */
export type AnyEvent = Exclude<Input, 'restart'>;

/** A message of single-decree Paxos or of Multi-Paxos. */
export type AnyMessage = Message | LogMessage;

/** A system in which programs can play actors, so that the type of the actors' states is unknown. */
export type OpaqueSystem = System<unknown, AnyMessage, AnyEvent>;
export type OpaqueActor = OpaqueSystem['actors'][number];
export type OpaqueStep = LocalStep<unknown, AnyMessage, AnyEvent>;

/** Returns whether a step is the break of a link. It counts as a step of the sender, but is no input of a program. */
export const isBreak = ({
  event,
  rule,
}: {
  readonly event: unknown;
  readonly rule: string | null;
}): boolean => rule === 'break' && Object(event).type === 'break';

/** Converts the event of a step to the input for a program, which sees a crash as `restart`. */
export const eventToInput = (event: OpaqueStep['event']): Input =>
  event.type === 'crash' ? 'restart' : (event as AnyEvent);

/**
 * The state of an actor that a program plays: either the `state` that the program reports or, if it reports
 * none, the `history` of the actor's inputs. A replica's state also has the fields of its replicated log
 * (`Replicated`), under the same names as in Synod's own replica, so that properties can read them.
 */
export type ExternalState = ({ readonly state: unknown } | { readonly history: readonly Input[] }) &
  Partial<Replicated>;

/** A program's response to an input: the next state, and the messages to send. */
export type ExternalResponse = Effect<ExternalState, AnyMessage>;

/** Misbehaviour of a program that is independent of the algorithm it implements. */
export interface Finding {
  /**
   * - `malformed`: a line is valid JSON, but not a valid response.
   * - `garbage`: a line cannot be read as JSON, or does not belong to the pending call.
   * - `death`: the process exited.
   * - `hang`: the process did not respond in time.
   * - `differs`: a repeated call got a different response.
   * - `grows`: the program keeps reaching new states.
   */
  readonly kind: 'malformed' | 'garbage' | 'death' | 'hang' | 'differs' | 'grows';
  readonly actor: string;
  /** One sentence that names the call and says what went wrong. */
  readonly text: string;
}

/**
 * The result of an input in a local state: a valid response with the local state that it leads to, a finding,
 * or `unexplored` if the input is beyond a limit or the program can no longer be called.
 */
export type TransitionResult =
  | { readonly kind: 'valid'; readonly response: ExternalResponse; readonly nextState: LocalState }
  | { readonly kind: 'finding'; readonly finding: Finding }
  | { readonly kind: 'unexplored' };

/** A transition for which a program was called. */
export interface Transition {
  readonly input: Input;
  /**
   * The result of the first call. A finding replaces it if a repetition of the call fails or gets another
   * response.
   */
  result: TransitionResult;
}

/**
 * A distinct local state of one actor. A *path* is a sequence of inputs that leads there from the initial
 * state. The *first path* is the one by which the search discovered the state, and any other is an
 * *alternative path*.
 */
export interface LocalState {
  readonly actor: string;
  readonly state: ExternalState;
  /** The last step of the first path, or undefined for the initial state. */
  readonly discoveredBy: { readonly localState: LocalState; readonly input: Input } | undefined;
  /** The recorded transitions out of this local state, keyed by `inputKey`. */
  readonly transitions: Map<string, Transition>;
}

/** Creates a local state that has no recorded transitions yet. */
export function createLocalState(
  actor: string,
  state: ExternalState,
  discoveredBy?: LocalState['discoveredBy'],
): LocalState {
  return { actor, state, discoveredBy, transitions: new Map() };
}

const eventKey = memoize<AnyEvent, string>(canonical);

/**
 * Returns an input as canonical JSON, which is equal for equal inputs. The text is cached for each event
 * object.
 */
export const inputKey = (input: Input): string => (input === 'restart' ? canonical(input) : eventKey(input));

/** Returns the inputs on the first path to a local state. */
export function pathTo(localState: LocalState): Input[] {
  const path: Input[] = [];
  for (let step = localState.discoveredBy; step; step = step.localState.discoveredBy) path.push(step.input);
  return path.reverse();
}

/** Returns how many steps lead from `start` to `end` on the first path to `end`, if `start` is on that path. */
export function countStepsBetween(start: LocalState | undefined, end: LocalState): number | undefined {
  let steps = 0;
  for (
    let current: LocalState | undefined = end;
    current;
    current = current.discoveredBy?.localState, steps++
  )
    if (current === start) return steps;
  return undefined;
}

/** A transition, with all that is needed to repeat it. */
export interface TransitionWithPath {
  /** The local state in which the transition starts. */
  readonly localState: LocalState;
  readonly transition: Transition;
  /** Inputs that lead from the initial state to `localState`. */
  readonly path: readonly Input[];
  /** Whether the previous transition of a list has just taken the program along `path`. */
  readonly continuesPrevious?: boolean;
}

/** Returns the transitions out of `localStates` that got a valid response, each with its first path. */
export function listSuccessfulTransitions(localStates: readonly LocalState[]): TransitionWithPath[] {
  return localStates.flatMap((localState) => {
    const path = pathTo(localState);
    return [...localState.transitions.values()]
      .filter(({ result }) => result.kind === 'valid')
      .map((transition) => ({ localState, transition, path }));
  });
}
