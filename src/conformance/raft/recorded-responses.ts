/** Judges the recorded responses of Raft servers as a whole, where no single run can show what is wrong. */
import { InputError, previewValue } from '../../input-error.ts';
import type { LocalState } from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import type { ServerMessage } from './cluster.ts';

/** Unwraps the state that the server reported from the checker's record of a local state. */
export const serverStateOf = ({ state }: LocalState) => (state as { readonly state: RaftServerState }).state;

/**
 * Refuses a wrapper whose indices do not count from 1, since the lemmas would blame a correct server. The
 * schema of the state refuses a negative commit index and a placeholder entry.
 *
 * @throws InputError
 */
export function refuseShiftedIndices(roles: readonly ExternalRole[]): void {
  for (const role of roles) {
    const refuse = (problem: string) =>
      new InputError(`--server: ${previewValue(role.options.command)}: ${problem}`);
    for (const actor of role.actors) {
      const initial = role.getInitialState(actor);
      const { commit, log, snapshot } = serverStateOf(initial);
      if (log.length > 0 || Object(snapshot).index > 0) continue;
      if (commit > 0)
        throw refuse(
          `starts with commit ${commit} and an empty log: expected 0, since commit is the index of the last committed entry, and no placeholder entry counts`,
        );

      const result = [...initial.transitions.values()].find(
        ({ input }) => Object(input).type === 'time-out',
      )?.result;
      const requests = result?.kind === 'answer' ? result.response.send : [];
      for (const { type, lastIndex } of requests.map(Object))
        if (type === 'request-vote' && lastIndex < 0)
          throw refuse(
            `sends request-vote with lastIndex ${lastIndex} for an empty log: expected 0, since indices count from 1; add 1 to lastIndex, prevIndex, index and commit`,
          );
    }
  }
}

/**
 * Returns a warning if leaders receive responses of later terms, and never step down for one. That is safe,
 * but Figure 2 forbids it. A single response proves nothing, because a server never sees the response to a
 * call that has already ended.
 */
export function listWarnings(roles: readonly ExternalRole[]): string[] {
  const receipts = roles.flatMap((role) =>
    role.successfulTransitions().flatMap(({ localState, transition: { input, result } }) => {
      if (input === 'restart' || input.type !== 'receive' || result.kind !== 'answer') return [];
      const { type, term } = input.message as ServerMessage;
      const before = serverStateOf(localState);
      if (before.role !== 'leader' || type !== 'appended' || !(Number(term) > before.term)) return [];
      const text = `warning: ${localState.actor}, the leader of term ${before.term}, receives a response of the later term ${term} and stays leader; no leader steps down for such a response, which is safe but keeps its clients waiting`;
      return [{ command: role.options.command, text, stepsDown: serverStateOf(result.to).role !== 'leader' }];
    }),
  );
  const ignored = receipts.find(
    ({ command }) => !receipts.some((other) => other.command === command && other.stepsDown),
  );
  return ignored ? [ignored.text] : [];
}
