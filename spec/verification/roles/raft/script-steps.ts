/** The sequences of events that the scripts for membership changes and for long logs have in common. */
import type { ActorId } from '../../../ballot.ts';
import type { RaftMessage } from '../../../raft/message.ts';
import type { ServerEvent, ServerState } from '../../../raft/states.ts';
import type { ScriptedRun } from '../scripted-run.ts';
import type { Cluster } from './definitions.ts';
import { deliver } from './environment.ts';
import type { History } from './history.ts';

export type ServerRun = ScriptedRun<ServerState, History, ServerEvent, RaftMessage>;

/** Makes the server time out, and delivers the pre-votes (if used) and votes of all other servers. */
export function winElection(run: ServerRun, { id, others, usesPreVote }: Cluster): void {
  const term = run.current.state.term + 1;
  run.take({ type: 'time-out' });
  for (const type of usesPreVote ? (['pre-vote', 'vote'] as const) : (['vote'] as const))
    for (const from of others) run.take(deliver({ type, from, to: [id], term }));
}

export function appendCommands(run: ServerRun, count: number): void {
  for (let appended = 0; appended < count; appended++)
    run.take({ type: 'command', command: `x${run.current.state.log.length + 1}` });
}

/** Delivers an acknowledgement of the leader's whole log from each of these followers in turn. */
export function acknowledgeLog(run: ServerRun, { id }: Cluster, followers: readonly ActorId[]): void {
  const { term, log } = run.current.state;
  for (const from of followers)
    run.take(deliver({ type: 'appended', from, to: [id], term, success: true, index: log.length }));
}
