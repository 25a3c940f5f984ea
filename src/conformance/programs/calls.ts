/**
 * Builds the calls that make an external program take a transition. A stateless program needs one call. A
 * stateful program must first be reset, and then be given the path to the state again.
 */
import { restoreOwnSender } from './forwarding.ts';
import {
  type ExternalResponse,
  type Input,
  inputKey,
  type LocalState,
  type Transition,
  type TransitionWithPath,
} from './local-state.ts';
import type { Call, HelloResponse, Self } from './protocol.ts';
import type { ActorCall } from './protocol-client.ts';

/** A call, together with what is needed to check its response. */
export interface CheckedCall extends ActorCall {
  /** The actor's inputs since its reset, including the input of this call. Empty for a stateless program. */
  readonly history: readonly Input[];
  /** The response that the program gave to this call earlier, or undefined if the call is new. */
  readonly expected: ExternalResponse | undefined;
}

/**
 * A transition that the program is to take. `localState` is the state before it, and `path` leads there. The
 * transition has a `result` only if it is being repeated.
 */
export interface TransitionRequest extends Omit<TransitionWithPath, 'transition'> {
  readonly transition: Pick<Transition, 'input'> & Partial<Transition>;
}

type ProgramKind = HelloResponse['kind'];

/** Returns the call that requests an actor's initial state. Pass `initial` if that state is already known. */
export function buildInitialCall(
  kind: ProgramKind,
  self: Self,
  initial: LocalState | undefined,
): CheckedCall {
  return {
    call: { type: kind === 'stateless' ? 'init' : 'reset', self },
    self,
    history: [],
    expected: initial && { state: initial.state, send: [] },
  };
}

/**
 * Returns the calls for a transition. The last call is the transition itself; any others lead to its state.
 */
export function buildTransitionCalls(
  kind: ProgramKind,
  self: Self,
  initial: LocalState,
  { localState: { state }, path, transition: { input, result } }: TransitionRequest,
): CheckedCall[] {
  const expected = result?.kind === 'valid' ? result.response : undefined;
  if (kind === 'stateless') {
    // The outer `state` is the checker's wrapper. Its field `state` is the value that the program reported,
    // which a stateless program always does.
    const actorAndState = { self, state: 'state' in state ? state.state : null };
    const call: Call =
      input === 'restart'
        ? { type: 'restart', ...actorAndState }
        : { type: 'step', ...actorAndState, event: restoreOwnSender(input) };
    return [{ call, self, history: [], expected }];
  }

  // `current` follows the path through the recorded transitions, whose responses the replay must match.
  let current = initial;
  const calls = [buildInitialCall(kind, self, initial)];
  path.forEach((pathInput, index) => {
    const recorded = current.transitions.get(inputKey(pathInput))?.result;
    if (recorded?.kind !== 'valid')
      throw new Error(`${self.id} has no recorded response for an input on the path`);
    const history = path.slice(0, index + 1);
    calls.push({ call: buildStatefulCall(pathInput), self, history, expected: recorded.response });
    current = recorded.nextState;
  });
  return [...calls, { call: buildStatefulCall(input), self, history: [...path, input], expected }];
}

/** Returns a call without actor and state, since a stateful program remembers both. */
function buildStatefulCall(input: Input): Call {
  return input === 'restart' ? { type: 'restart' } : { type: 'step', event: restoreOwnSender(input) };
}

/** Groups transitions that have the same `path` object, and therefore start in the same local state. */
export const groupByPath = (transitions: readonly TransitionWithPath[]): TransitionWithPath[][] => [
  ...Map.groupBy(transitions, ({ path }) => path).values(),
];

/**
 * Orders transitions that share a path so that few replays are needed. Most transitions leave the state as it
 * is, such as the receipt of a duplicate. They come first, and each continues where the previous one ended.
 */
export function chainTransitions(group: readonly TransitionWithPath[]): TransitionWithPath[] {
  const isLoop = ({ localState, transition: { result } }: TransitionWithPath) =>
    result.kind === 'valid' && result.nextState === localState;
  const loops = group.filter(isLoop);
  const loopInputs = loops.map(({ transition }) => transition.input);
  return [...loops, ...group.filter((item) => !isLoop(item))].map((item, index) =>
    index === 0 || index > loops.length
      ? item
      : { ...item, path: [...item.path, ...loopInputs.slice(0, index)], continuesPrevious: true },
  );
}
