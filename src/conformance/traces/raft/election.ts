/** Leader election (sections 5.1, 5.2 and 5.4.1): the term, the vote and the role that a server may report. */
import type { Refused } from '../explainer.ts';
import { isMajority, showConfiguration, showThose } from './configuration.ts';
import type { State } from './facts.ts';
import { hasConfirmed, type Server } from './server.ts';

/** A server enters a term as its candidate, or because it receives a message of that term. */
export function enterTerm(server: Server, { role, term, vote, hasUntracedTerm }: State): Refused | undefined {
  if (term === server.term) return undefined;
  const stay = `term ${server.term}`;
  if (term < server.term)
    return { because: `its term goes back to ${term}`, instead: `${stay}, or a later one` };
  const campaigns = role !== 'follower' && vote === server.name && server.role !== 'leader';
  const received = server.received?.message.term ?? 0;
  const isKnown = term === received || (hasUntracedTerm && term <= server.cluster.term);
  if (campaigns ? term !== server.term + 1 : !isKnown)
    return {
      because: campaigns
        ? `it is a candidate in term ${term}`
        : `it is in term ${term}, of which it has received no message`,
      instead: campaigns
        ? `term ${server.term + 1}`
        : received > server.term
          ? `${stay} or ${received}`
          : stay,
    };
  server.term = term;
  server.role = campaigns ? 'candidate' : 'follower';
  server.vote = campaigns ? server.name : null;
  server.votes.clear();
  server.match.clear();
  server.matched = 0;
  return undefined;
}

/** "Each server will vote for at most one candidate in a given term", and only if its log is not "more up-to-date". */
export function castVote(server: Server, candidate: string | null): Refused | undefined {
  const { term, vote, log, received } = server;
  if (candidate === vote) return undefined;
  if (vote !== null)
    return {
      because: candidate === null ? `it no longer has a vote in term ${term}` : `it votes for ${candidate}`,
      instead: `its vote for ${vote}, the only one in term ${term}`,
    };
  const request = received?.message;
  if (request?.type !== 'request-vote' || request.from !== candidate || request.term !== term)
    return {
      because: `it votes for ${candidate}, which has not requested its vote in term ${term}`,
      instead: 'no vote',
    };
  const { lastTerm, lastIndex } = request;
  if (!log.isOld && (lastTerm < log.term || (lastTerm === log.term && lastIndex < log.index)))
    return {
      because: `it votes for ${candidate}, whose log ends with entry ${lastIndex} of term ${lastTerm}`,
      instead: `no vote: its own log ends with entry ${log.index} of term ${log.term}`,
    };
  server.vote = candidate;
  return undefined;
}

/** "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for the same term." */
export function changeRole(server: Server, role: State['role']): Refused | undefined {
  if (role === server.role) return undefined;
  const { configuration, votes, term } = server;
  if (role === 'candidate')
    return {
      because: `it is a candidate in term ${term} again`,
      instead: `a follower, or a candidate in term ${term + 1}`,
    };
  if (role === 'leader') {
    const voted = hasConfirmed(server, votes);
    if (server.role !== 'candidate')
      return { because: 'it leads without having been a candidate', instead: 'a follower' };
    if (!isMajority(configuration, voted))
      return {
        because: `it leads with the votes of ${showThose(configuration, voted)}`,
        instead: `a candidate, until a majority of ${showConfiguration(configuration)} has voted for it`,
      };
    server.lastChange = server.log.index;
  }
  server.role = role;
  return undefined;
}
