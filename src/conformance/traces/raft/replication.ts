/** Log replication (section 5.3), and which entries are committed (section 5.4.2). */
import type { Refused } from '../explainer.ts';
import { isMajority, showConfiguration, showThose } from './configuration.ts';
import { extended, hasTerm, isSameAt, merged, reconfigured } from './log.ts';
import { hasConfirmed, type Server } from './server.ts';

/** A leader appends to its log; a follower copies its leader's. */
export function changeLog(server: Server, index: number): Refused | undefined {
  const { role, log, received, configuration } = server;
  if (role === 'leader') {
    if (index < log.index)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${log.index}: a leader removes none`,
      };
    // The entry with which a joint configuration ends is in no line of its own.
    const [servers, ...former] = configuration;
    if (index > log.index && servers && former.length > 0)
      server.log = reconfigured(log, server.term, [servers]);
    server.log = extended(server.log, server.term, index);
    return undefined;
  }
  const message = received?.message;
  const isOfLeader = message?.type === 'append' && message.term === server.term && role === 'follower';
  if (isOfLeader && hasTerm(log, message.prevIndex, message.prevTerm)) {
    const last = message.prevIndex + message.entries;
    const after = merged(log, received?.log ?? log, last);
    if (after.index === index && !isSameAt(after, log, server.commit))
      return {
        because: `it replaces entry ${server.commit}, which it has committed`,
        instead: 'only later ones',
      };
    if (after.index === index) {
      server.log = after;
      server.matched = Math.max(server.matched, last);
      server.mayCommit = Math.max(server.mayCommit, Math.min(message.commit, server.matched));
      return undefined;
    }
    if (index !== log.index)
      return {
        because: `its log ends with entry ${index}`,
        instead: `entry ${after.index}, after this append request`,
      };
  }
  if (index === log.index) return undefined;
  return {
    because: `its log ends with entry ${index}`,
    instead: `entry ${log.index}: it has received no other`,
  };
}

/**
 * "A log entry is committed once the leader that created the entry has replicated it on a majority of the servers", and entries of
 * earlier terms with it. A follower takes "min(leaderCommit, index of last new entry)".
 */
export function advanceCommit(server: Server, index: number): Refused | undefined {
  const { commit, mayCommit, log, role, term, match, configuration } = server;
  if (index === commit) return undefined;
  const because = `it has committed entry ${index}`;
  if (index < commit)
    return { because: `its last committed entry is ${index}`, instead: `entry ${commit}, or a later one` };
  if (index > mayCommit && role !== 'leader')
    return {
      because,
      instead: `at most entry ${Math.max(commit, mayCommit)}, given its leader's commit index and its log`,
    };
  if (index > mayCommit) {
    if (!hasTerm(log, index, term))
      return { because, instead: `an entry of term ${term}, with those before it` };
    const holders = hasConfirmed(server, { has: (each) => (match.get(each) ?? 0) >= index });
    if (!isMajority(configuration, holders))
      return {
        because: `${because}, which only ${showThose(configuration, holders)} is known to have`,
        instead: `entry ${commit}, until a majority of ${showConfiguration(configuration)} has more`,
      };
  }
  server.commit = index;
  return undefined;
}
