/** Calls the functions of a user's machine, and turns their faults into replies. */
import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';
import { describeThrownValue } from '../../../../src/support/input-error.ts';
import { copyLazily, createReadOnlyView, isCloneError } from './read-only.ts';

export interface MachineFailure {
  readonly reason: 'machine-failed' | 'reply-too-long';
  readonly text: string;
}
export type MachineReply = string | MachineFailure;

const MAX_ERROR_CHARS = 1000;

/** After a failure, the machine may have changed `state` in part. */
export function callApply<State>(
  machine: StateMachine<State>,
  state: State,
  command: string,
): { readonly state: State; readonly reply: string } | MachineFailure {
  try {
    const result = Object(refusePromise(machine.apply(state, command)));
    if (result.state === undefined || typeof result.reply !== 'string')
      throw new TypeError('expected it to return { state, reply }, with a string as the reply');
    return { state: result.state, reply: result.reply };
  } catch (error) {
    return toFailure('apply', error);
  }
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
      return run(createReadOnlyView(state));
    } catch (error) {
      // A proxy cannot be cloned. Other errors get no second run, which would copy a whole table for one missing key.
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
  throw new TypeError('expected a function that is not async');
}
