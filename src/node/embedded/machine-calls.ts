/** Calls the functions of a user's machine, and turns their faults into replies. */
import type { StateMachine } from '../../../spec/log/state-machine.ts';
import { describeThrownValue } from '../../input-error.ts';
import { copyLazily, Draft, isCloneError } from './draft.ts';
import { isPlain } from './state-guards.ts';

export interface MachineFailure {
  readonly reason: 'machine-failed' | 'reply-too-long';
  readonly text: string;
}
export type MachineReply = string | MachineFailure;

const MAX_ERROR_CHARS = 1000;

class AsyncError extends TypeError {}

/** After a failure, the machine may have changed `state` in part. */
export function callApply<State>(
  machine: StateMachine<State>,
  state: State,
  command: string,
): { readonly state: State; readonly reply: string } | (MachineFailure & { readonly error: unknown }) {
  try {
    const result = Object(refusePromise(machine.apply(state, command)));
    if (result.state === undefined || typeof result.reply !== 'string')
      throw new TypeError('expected it to return { state, reply }, with a string as the reply');
    return { state: result.state, reply: result.reply };
  } catch (error) {
    return { ...toFailure('apply', error), error };
  }
}

/** Applies a command to a draft. Returns the failure if the command would fail on `state` itself. */
export function rehearseApply<State>(
  machine: StateMachine<State>,
  state: State,
  command: string,
): { readonly failure: MachineFailure; readonly usesState: boolean } | undefined {
  // A draft cannot stand for an instance of a class.
  if (Object(state) === state && !isPlain(state as object)) return undefined;
  const draft = new Draft(state, 'writable');
  const result = callApply(machine, draft.state, command);
  if (!('reason' in result) || !draft.isFaithful || isCloneError(result.error)) return undefined;
  // An async function may use the state later.
  const usesState = draft.wasUsed || result.error instanceof AsyncError;
  return { failure: { reason: result.reason, text: result.text }, usesState };
}

export function callQuery<State>(machine: StateMachine<State>, state: State, query: string): MachineReply {
  const run = (view: State) => {
    if (!machine.query) throw new TypeError('the machine has no such method; add one, or use submit');
    const reply = refusePromise(machine.query(view, query));
    if (typeof reply !== 'string') throw new TypeError('expected it to return a string');
    return reply;
  };
  try {
    try {
      return run(new Draft(state, 'read-only').state);
    } catch (error) {
      if (!isCloneError(error)) throw error;
      return run(copyLazily(state));
    }
  } catch (error) {
    return toFailure('query', error);
  }
}

const toFailure = (method: string, error: unknown): MachineFailure => ({
  reason: 'machine-failed',
  text: `${method} failed: ${describeThrownValue(error).slice(0, MAX_ERROR_CHARS)}`,
});

function refusePromise(result: unknown): unknown {
  if (!(result instanceof Promise)) return result;
  // An unhandled rejection would end every node, at every start.
  result.catch(() => {});
  throw new AsyncError('expected a function that is not async');
}
