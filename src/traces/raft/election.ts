/**
 * The rules of leader election (sections 5.1, 5.2 and 5.4.1 of the Raft paper): which term, vote and role a
 * server may report. Each function updates the server, or returns the reason why Raft forbids the change.
 *
 * Quotations are from the Raft paper.
 */
import type { Refused } from '../explanation.ts';
import { isMajority, showConfiguration, showMatchingServers } from './configuration.ts';
import type { State } from './facts.ts';
import { createConfirmationTest, type Server } from './server.ts';

/**
 * Moves a server to the term that it reports. A server may enter a new term only by becoming a candidate in
 * the next term, or by receiving a message of the new term. If the trace may have omitted that message
 * (`hasUntracedTerm`), any term up to the highest term in the cluster is allowed.
 */
export function enterTerm(server: Server, { role, term, vote, hasUntracedTerm }: State): Refused | undefined {
  if (term === server.term) return undefined;
  const currentTerm = `term ${server.term}`;
  if (term < server.term)
    return { because: `its term goes back to ${term}`, instead: `${currentTerm}, or a later one` };

  if (role === 'candidate' && server.role === 'leader')
    return {
      because: `it campaigns in term ${term} while it leads ${currentTerm}: a leader must step down before it campaigns`,
      instead: `a leader or a follower in ${currentTerm}, since a leader has no election timeout`,
    };
  if (role === 'candidate' && vote !== server.name)
    return {
      because: `it is a candidate in term ${term} without having voted for itself`,
      instead: `a vote for ${server.name}`,
    };

  const isCampaigning = role !== 'follower' && vote === server.name && server.role !== 'leader';
  const receivedTerm = server.lastReceived?.message.term ?? 0;
  const hasHeardOfTerm = term === receivedTerm || (hasUntracedTerm && term <= server.cluster.highestTerm);
  if (isCampaigning && term !== server.term + 1)
    return { because: `it is a candidate in term ${term}`, instead: `term ${server.term + 1}` };
  if (!isCampaigning && !hasHeardOfTerm)
    return {
      because: `it is in term ${term}, but has received no message of that term`,
      instead: receivedTerm > server.term ? `${currentTerm} or ${receivedTerm}` : currentTerm,
    };

  server.term = term;
  server.role = isCampaigning ? 'candidate' : 'follower';
  server.vote = isCampaigning ? server.name : null;
  server.votes.clear();
  // What was known about matching logs, as a leader or as a follower, applied only to the old term.
  server.matchIndexes.clear();
  server.indexMatchingLeader = 0;
  return undefined;
}

/**
 * Records a server's vote. "Each server will vote for at most one candidate in a given term". It may vote
 * only in response to that candidate's request, and only if its own log is not "more up-to-date".
 */
export function castVote(server: Server, candidate: string | null): Refused | undefined {
  const { term, vote, log, lastReceived: received } = server;
  if (candidate === vote) return undefined;
  if (vote !== null)
    return {
      because: candidate === null ? `it no longer has a vote in term ${term}` : `it votes for ${candidate}`,
      instead: `its vote for ${vote}, since it may vote only once in term ${term}`,
    };

  const request = received?.message;
  if (request?.type !== 'request-vote' || request.from !== candidate || request.term !== term)
    return {
      because: `it votes for ${candidate}, which has not requested its vote in term ${term}`,
      instead: 'no vote',
    };

  const { lastTerm, lastIndex } = request;
  // For a log that predates the trace, the last term is only an upper bound, so the logs cannot be compared.
  if (!log.isTermUpperBound && (lastTerm < log.term || (lastTerm === log.term && lastIndex < log.lastIndex)))
    return {
      because: `it votes for ${candidate}, whose log ends with entry ${lastIndex} of term ${lastTerm}`,
      instead: `no vote: its own log ends with entry ${log.lastIndex} of term ${log.term}`,
    };

  server.vote = candidate;
  return undefined;
}

/**
 * Moves a server to the role that it reports, within its current term. "A candidate wins an election if it
 * receives votes from a majority of the servers in the full cluster for the same term."
 */
export function changeRole(server: Server, role: State['role']): Refused | undefined {
  if (role === server.role) return undefined;
  const { configuration, votes, term } = server;
  if (role === 'candidate')
    return {
      because: `it is a candidate in term ${term} again`,
      instead: `a follower, or a candidate in term ${term + 1}`,
    };
  if (role === 'leader') {
    // `votes` holds the servers that have granted their vote. The candidate's own vote counts only once it is
    // known to be on disk.
    const hasVoted = createConfirmationTest(server, votes);
    if (server.role !== 'candidate')
      return { because: 'it becomes leader without having been a candidate', instead: 'a follower' };
    if (!isMajority(configuration, hasVoted))
      return {
        because: `it becomes leader with the votes of ${showMatchingServers(configuration, hasVoted)}`,
        instead: `a candidate, until a majority of ${showConfiguration(configuration)} has voted for it`,
      };
    // Any entry that a new leader inherits may be a configuration change, so the leader must commit them all
    // before it appends another change.
    server.lastChangeIndex = server.log.lastIndex;
  }
  server.role = role;
  return undefined;
}
