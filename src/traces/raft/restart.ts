/**
 * The rules for crashes: which part of a server's state is known to be on disk, and with which state the
 * server may therefore restart.
 */
import type { Refused } from '../explanation.ts';
import type { Message, State } from './facts.ts';
import { emptyLog, findLastCommonIndex, type Log, truncateLog } from './log.ts';
import {
  copyDurableState,
  type DurableState,
  type FormerLog,
  type Lifetime,
  type SentMessage,
  type Server,
} from './server.ts';

/**
 * Returns whether a message may leave only after the sender's state is on disk, because it grants a vote or
 * acknowledges entries: "Updated on stable storage before responding to RPCs" (Figure 2 of the Raft paper).
 * The response to a heartbeat has the index 0, and etcd's library may send it before the write.
 */
export const isConfirmation = (message: Message): boolean =>
  message.type === 'vote'
    ? message.granted
    : message.type === 'appended' && message.success && message.index > 0;

/**
 * Records that the sender's state is on disk, if a delivered message is a confirmation. The recipient may be
 * the sender itself. Messages may overtake one another, so what is known to be on disk only ever advances.
 */
export function recordDurableState(server: Server, sent: SentMessage): void {
  const { message, term, vote, log, version } = sent;
  if (!isConfirmation(message) || version < server.disk.version) return;
  server.disk = { term, vote, log, version };
  if (server.replacedLogs.length > 0)
    server.replacedLogs = server.replacedLogs.filter((former) => former.version > version);
}

/**
 * Returns what a confirmation's sender has lost in a restart since the sending, if anything. etcd's library
 * traces a message before the application writes the state, so such a message must never have left.
 */
export function findLoss(sent: SentMessage): Refused | undefined {
  if (!isConfirmation(sent.message)) return undefined;
  for (let { restart } = sent.lifetime; restart; restart = restart.next.restart) {
    const loss = checkDurableState(sent, restart.state, restart.logs);
    if (loss) return loss;
  }
  return undefined;
}

/**
 * Returns the logs that a disk may have once `durable` is written, each with the range of its last index. A
 * write that replaces entries may be cut off after it has removed the old entries.
 */
const listPossibleLogs = (durable: DurableState, logs: readonly FormerLog[]) =>
  logs
    .filter(({ version }) => version >= durable.version)
    .map(({ log }) => ({ log, minIndex: findLastCommonIndex(log, durable.log) }));

/** Checks that the state after a restart has all of a state that was on disk. */
function checkDurableState(
  durable: DurableState,
  { term, vote, log: index }: State,
  logs: readonly FormerLog[],
): Refused | undefined {
  if (term < durable.term) return { because: `it restarts in term ${term}`, instead: `term ${durable.term}` };
  if (term === durable.term && durable.vote !== null && vote !== durable.vote)
    return { because: describeVote(vote, term), instead: `its vote for ${durable.vote}` };

  const possible = listPossibleLogs(durable, logs);
  if (possible.some(({ log, minIndex }) => minIndex <= index && index <= log.lastIndex)) return undefined;
  const ranges = possible.map(({ log, minIndex }) =>
    minIndex === log.lastIndex ? `entry ${minIndex}` : `an entry from ${minIndex} to ${log.lastIndex}`,
  );
  return { because: `it restarts with a log that ends with entry ${index}`, instead: ranges.join(', or ') };
}

const describeVote = (vote: string | null, term: number) =>
  `it restarts with ${vote === null ? 'no vote' : `a vote for ${vote}`} in term ${term}`;

/**
 * Returns the log with which a server restarts. If several of its former logs have the reported length, the
 * terms of the entries in which these logs differ are left open.
 */
function recoverLog(disk: DurableState, logs: readonly FormerLog[], index: number): Log {
  return listPossibleLogs(disk, logs)
    .filter(({ log, minIndex }) => minIndex <= index && index <= log.lastIndex)
    .map(({ log }) => truncateLog(log, index))
    .reduce((older, newer) => {
      const commonIndex = findLastCommonIndex(older, newer);
      if (commonIndex === index) return older.isTermUpperBound ? older : newer;
      const term = Math.max(older.term, newer.term);
      const previousLink = truncateLog(newer, commonIndex);
      return {
        lastIndex: index,
        term,
        isTermUpperBound: true,
        mayHideReconfigurations: true,
        configuration: newer.configuration,
        previousLink,
      };
    });
}

/**
 * Accepts the first state of a server whose first line says that it starts or restarts. The server may have
 * any history from before the trace, but must be a follower.
 */
function adoptInitialState(
  server: Server,
  { role, term, vote, log: index, commit, configuration = [] }: State,
): Refused | undefined {
  if (role !== 'follower') return { because: `it starts as a ${role}`, instead: 'a follower' };
  const voters = configuration.length > 0 ? configuration : server.configuration;
  // If all entries are committed, they may come from a snapshot, whose last entry may have any term.
  const maxTerm = index === commit ? Number.POSITIVE_INFINITY : term;
  // These entries predate the trace.
  const beforeTrace = {
    isTermUpperBound: true,
    mayHideReconfigurations: server.hasEntries,
    configuration: voters,
  };
  const log = index > 0 ? { lastIndex: index, term: maxTerm, ...beforeTrace } : emptyLog(voters);
  Object.assign(server, { isStarting: false, term, vote, log, commit, configuration: voters });
  server.disk = copyDurableState(server);
  return undefined;
}

/**
 * Restarts a server in the state that it reports. The server must keep everything that is known to be on
 * disk, and may have lost any later changes.
 */
export function restart(server: Server, state: State): Refused | undefined {
  // A new server is one that has not reported any state in this trace yet.
  if (server.isNew) return adoptInitialState(server, state);
  const { role, term, vote, log: index, commit } = state;
  const { disk } = server;
  if (role !== 'follower') return { because: `it restarts as a ${role}`, instead: 'a follower' };
  if (term < disk.term || term > server.term)
    return {
      because: `it restarts in term ${term}`,
      instead: disk.term < server.term ? `a term from ${disk.term} to ${server.term}` : `term ${server.term}`,
    };

  const logs = [...server.replacedLogs, { log: server.log, version: server.version++ }];
  const loss = checkDurableState(disk, state, logs);
  if (loss) return loss;
  // A vote that is not on disk may be lost, but not replaced.
  if (term === server.term && vote !== null && vote !== server.vote)
    return {
      because: describeVote(vote, term),
      instead: server.vote === null ? 'no vote' : `its vote for ${server.vote}`,
    };
  if (commit > Math.min(server.commit, index))
    return {
      because: `it restarts with entry ${commit} committed`,
      instead: `at most entry ${Math.min(server.commit, index)}`,
    };

  const next: Lifetime = {};
  server.lifetime.restart = { state, logs, next };
  server.lifetime = next;
  server.log = recoverLog(disk, logs, index);
  server.replacedLogs = [];
  // The matching index is known only for the server's latest term. In an earlier term, the whole log may have
  // matched.
  server.indexMatchingLeader = term === server.term ? Math.min(server.indexMatchingLeader, index) : index;
  server.learnedCommit = Math.min(server.learnedCommit, index);
  // A server that crashes before its first write bootstraps again.
  if (index === 0) server.configuration = server.log.configuration;
  Object.assign(server, { isStarting: false, role, term, vote, commit, lastReceived: undefined });
  // Forget the votes received as a candidate, and the acknowledgements received as a leader.
  server.votes.clear();
  server.matchIndexes.clear();
  return undefined;
}
