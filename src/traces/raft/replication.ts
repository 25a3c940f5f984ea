/**
 * The rules of log replication (section 5.3 of the Raft paper) and of commitment (section 5.4.2). Each
 * function updates the server, or returns the reason why Raft forbids the change.
 *
 * Quotations are from the Raft paper.
 */
import type { Refused } from '../explanation.ts';
import { isMajority, showConfiguration, showMatchingServers } from './configuration.ts';
import { appendConfiguration, extendLog, hasSameEntryAt, hasTerm, mergeLogs, truncateLog } from './log.ts';
import { createConfirmationTest, type Server } from './server.ts';

/**
 * Updates a server's log so that it ends at `index`, which a line of the trace reports. A leader may only
 * append. A follower's log may change only as the append request that it has just received prescribes.
 */
export function changeLog(server: Server, index: number): Refused | undefined {
  const { role, log, lastReceived: received, configuration } = server;
  if (role === 'leader') {
    if (index < log.lastIndex)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${log.lastIndex}, since a leader never removes entries`,
      };
    // The trace has no event for the entry that ends a joint configuration, so the next new entry is taken to
    // be that entry.
    const [servers, ...oldServers] = configuration;
    if (index > log.lastIndex && servers && oldServers.length > 0)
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
      (truncateLog(senderLog, index).isTermUpperBound ||
        (index < log.lastIndex && truncateLog(log, index).isTermUpperBound));
    const mergedLog = mayBeReplaced
      ? truncateLog(senderLog, index)
      : mergeLogs(log, senderLog, lastSentIndex);
    if (mergedLog.lastIndex === index && !hasSameEntryAt(mergedLog, log, server.commit))
      return {
        because: `it replaces entry ${server.commit}, which it has committed`,
        instead: 'replacing only uncommitted entries',
      };
    if (mergedLog.lastIndex === index) {
      const mayHaveLostEntries =
        mergedLog !== log && (log.isTermUpperBound || !hasSameEntryAt(mergedLog, log, log.lastIndex));
      if (mayHaveLostEntries && !server.reportsDurableState)
        server.replacedLogs.push({ log, version: server.version++ });
      server.log = mergedLog;
      server.indexMatchingLeader = Math.max(server.indexMatchingLeader, lastSentIndex);
      server.learnedCommit = Math.max(
        server.learnedCommit,
        Math.min(message.commit, server.indexMatchingLeader),
      );
      return undefined;
    }
    if (index !== log.lastIndex)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${mergedLog.lastIndex}, after this append request`,
      };
  }

  if (index === log.lastIndex) return undefined;
  return {
    because: `its log ends with entry ${index}`,
    instead: `entry ${log.lastIndex}, since it has accepted no other entries`,
  };
}

/**
 * Advances a server's commit index to the reported `index`. "A log entry is committed once the leader that
 * created the entry has replicated it on a majority of the servers", and the entries of earlier terms are
 * committed with it. A follower takes "min(leaderCommit, index of last new entry)".
 */
export function advanceCommit(server: Server, index: number): Refused | undefined {
  const { commit, learnedCommit, log, role, term, matchIndexes, configuration } = server;
  if (index === commit) return undefined;
  const because = `it has committed entry ${index}`;
  if (index < commit)
    return { because: `its last committed entry is ${index}`, instead: `entry ${commit}, or a later one` };
  // Only a leader may go beyond `learnedCommit`, by counting the servers that have the entry.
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
    const hasEntry = createConfirmationTest(server, {
      has: (name) => (matchIndexes.get(name) ?? 0) >= index,
    });
    if (!isMajority(configuration, hasEntry))
      return {
        because: `${because}, which only ${showMatchingServers(configuration, hasEntry)} is known to have`,
        instead: `entry ${commit}, until a majority of ${showConfiguration(configuration)} has a later entry`,
      };
  }
  server.commit = index;
  return undefined;
}
