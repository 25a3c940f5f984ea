/** The calls by which a program takes a transition. */
import {
  type ExternalAnswer,
  type Input,
  inputKey,
  type LocalState,
  type PathTransition,
  type Transition,
} from './local-state.ts';
import type { Call, HelloAnswer, Self } from './protocol.ts';
import type { ActorCall } from './protocol-client.ts';

/** A call with its expected answer, if that is known. */
export interface CheckedCall extends ActorCall {
  /** The inputs of the actor up to this call. */
  readonly history: readonly Input[];
  readonly expected: ExternalAnswer | undefined;
}

/** A transition to compute; with its result, if it is repeated. */
export interface TransitionRequest extends Omit<PathTransition, 'transition'> {
  readonly transition: Pick<Transition, 'input'> & Partial<Transition>;
}

type Kind = HelloAnswer['kind'];

/** The call for the initial state of an actor. */
export function initialCall(kind: Kind, self: Self, initial: LocalState | undefined): CheckedCall {
  return {
    call: { type: kind === 'stateless' ? 'init' : 'reset', self },
    self,
    history: [],
    expected: initial && { state: initial.state, send: [] },
  };
}

/** The call for a transition. A stateful program repeats the path to the local state first. */
export function transitionCalls(
  kind: Kind,
  self: Self,
  initial: LocalState,
  { localState: { state }, path, transition: { input, result } }: TransitionRequest,
): CheckedCall[] {
  const expected = result?.kind === 'answer' ? result.answer : undefined;
  if (kind === 'stateless') {
    const named = { self, state: 'state' in state ? state.state : null };
    const call: Call =
      input === 'restart' ? { type: 'restart', ...named } : { type: 'step', ...named, event: input };
    return [{ call, self, history: [], expected }];
  }
  let at = initial;
  const calls = [initialCall(kind, self, initial)];
  path.forEach((step, index) => {
    const known = at.transitions.get(inputKey(step))?.result;
    if (known?.kind !== 'answer') throw new Error(`${self.id} has no such path`);
    const history = path.slice(0, index + 1);
    calls.push({ call: shortCall(step), self, history, expected: known.answer });
    at = known.to;
  });
  return [...calls, { call: shortCall(input), self, history: [...path, input], expected }];
}

/** The call to a stateful program, which knows the actor and its state. */
function shortCall(input: Input): Call {
  return input === 'restart' ? { type: 'restart' } : { type: 'step', event: input };
}
