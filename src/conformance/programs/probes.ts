/**
 * A *probe* asks whether a program ignores a message in a state, for the reduction of dead messages. No run need
 * contain that step, so whatever a program does in a probe must never count against it.
 */
import { type ExternalResponse, type Input, inputKey, type LocalState } from './local-state.ts';
import { ProgramError } from './protocol-client.ts';

/** Each failure may cost a new process, so a program is no longer probed after this many. */
const MAX_FAILED_PROBES = 20;

/** The responses to one program's probes. They are not transitions, and so lead to no new local states. */
export class Probes {
  /** The response, or null for a failed call, keyed by local state and by `inputKey`. */
  private readonly responses = new Map<LocalState, Map<string, ExternalResponse | null>>();
  private failureCount = 0;

  /** Returns the response to an earlier probe, which saves the call if a run does contain the step. */
  find(localState: LocalState, input: Input): ExternalResponse | undefined {
    return this.responses.get(localState)?.get(inputKey(input)) ?? undefined;
  }

  /** Returns the response to a probe, or undefined if there is none. `call` is made at most once. */
  make(localState: LocalState, input: Input, call: () => ExternalResponse): ExternalResponse | undefined {
    if (this.failureCount >= MAX_FAILED_PROBES) return undefined;
    const responses = this.responses.getOrInsertComputed(localState, () => new Map());
    return responses.getOrInsertComputed(inputKey(input), () => this.tryCall(call)) ?? undefined;
  }

  private tryCall(call: () => ExternalResponse): ExternalResponse | null {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      // Every hang takes the whole timeout.
      this.failureCount += error.kind === 'hang' ? MAX_FAILED_PROBES : 1;
      return null;
    }
  }
}
