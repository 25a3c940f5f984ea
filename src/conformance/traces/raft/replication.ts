/**
 * The rules of log replication (section 5.3 of the Raft paper) and of commitment (section 5.4.2). Each
 * function updates the server, or returns the reason why Raft forbids the change.
 *
 * A refusal says what the server did (`because`), and what would have been allowed (`instead`). A
 * *configuration* here is the servers whose votes count: one set, or the new and the old set in a *joint*
 * configuration. Quotations are from the Raft paper.
 */
import type { Refused } from '../explainer.ts';
import { isMajority, showConfiguration, showMatchingServers } from './configuration.ts';
import { appendConfiguration, extendLog, hasSameEntryAt, hasTerm, mergeLogs, truncateLog } from './log.ts';
import { createConfirmationTest, type Server } from './server.ts';

/**
 * Updates a server's log so that it ends at `index`, which a line of the trace reports. `log.index` is the
 * index of the last entry so far. A leader may only append. A follower's log may change only as the append
 * request that it has just received prescribes.
 */
export function changeLog(server: Server, index: number): Refused | undefined {
  const { role, log, received, configuration } = server;
  if (role === 'leader') {
    if (index < log.index)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${log.index}, since a leader never removes entries`,
      };
    // The trace has no event for the entry that ends a joint configuration, so the next new entry is taken to
    // be that entry.
    const [servers, ...oldServers] = configuration;
    if (index > log.index && servers && oldServers.length > 0)
      server.log = appendConfiguration(log, server.term, [servers]);
    server.log = extendLog(server.log, server.term, index);
    return undefined;
  }

  const message = received?.message;
  const isFromLeader = message?.type === 'append' && message.term === server.term && role === 'follower';
  if (isFromLeader && hasTerm(log, message.prevIndex, message.prevTerm)) {
    const lastSentIndex = message.prevIndex + message.entries;
    // A traced message has only the number of its entries. Their terms come from `received.log`, the sender's
    // log at the time of sending.
    const senderLog = received?.log ?? log;
    // If the terms are not known exactly, the logs may seem to match although entries have been replaced.
    const mayBeReplaced =
      message.entries > 0 &&
      index === lastSentIndex &&
      (truncateLog(senderLog, index).isOld || (index < log.index && truncateLog(log, index).isOld));
    const mergedLog = mayBeReplaced
      ? truncateLog(senderLog, index)
      : mergeLogs(log, senderLog, lastSentIndex);
    if (mergedLog.index === index && !hasSameEntryAt(mergedLog, log, server.commit))
      return {
        because: `it replaces entry ${server.commit}, which it has committed`,
        instead: 'replacing only uncommitted entries',
      };
    if (mergedLog.index === index) {
      const mayHaveLostEntries =
        mergedLog !== log && (log.isOld || !hasSameEntryAt(mergedLog, log, log.index));
      if (mayHaveLostEntries && !server.writesFirst)
        server.replacedLogs.push({ log, version: server.version++ });
      server.log = mergedLog;
      // `matched` is the index up to which the log is known to match the leader's. `learnedCommit` is the
      // highest commit index that append requests have justified.
      server.matched = Math.max(server.matched, lastSentIndex);
      server.learnedCommit = Math.max(server.learnedCommit, Math.min(message.commit, server.matched));
      return undefined;
    }
    if (index !== log.index)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${mergedLog.index}, after this append request`,
      };
  }

  if (index === log.index) return undefined;
  return {
    because: `its log ends with entry ${index}`,
    instead: `entry ${log.index}, since it has accepted no other entries`,
  };
}

/**
 * Advances a server's commit index to the reported `index`. "A log entry is committed once the leader that
 * created the entry has replicated it on a majority of the servers", and the entries of earlier terms are
 * committed with it. A follower takes "min(leaderCommit, index of last new entry)".
 */
export function advanceCommit(server: Server, index: number): Refused | undefined {
  const { commit, learnedCommit, log, role, term, match, configuration } = server;
  if (index === commit) return undefined;
  const because = `it has committed entry ${index}`;
  if (index < commit)
    return { because: `its last committed entry is ${index}`, instead: `entry ${commit}, or a later one` };
  // `learnedCommit` is the highest commit index that append requests have justified. Only a leader may go
  // beyond it, by counting the servers that have the entry (`match`).
  if (index > learnedCommit && role !== 'leader')
    return {
      because,
      instead: `at most entry ${Math.max(commit, learnedCommit)}, given its leader's commit index and its log`,
    };

  if (index > learnedCommit) {
    if (!hasTerm(log, index, term))
      return {
        because,
        instead: `an entry of its own term ${term}, which also commits the entries before it`,
      };
    // The leader's own copy counts only once it is known to be on disk.
    const hasEntry = createConfirmationTest(server, { has: (name) => (match.get(name) ?? 0) >= index });
    if (!isMajority(configuration, hasEntry))
      return {
        because: `${because}, which only ${showMatchingServers(configuration, hasEntry)} is known to have`,
        instead: `entry ${commit}, until a majority of ${showConfiguration(configuration)} has a later entry`,
      };
  }
  server.commit = index;
  return undefined;
}
