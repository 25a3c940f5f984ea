/**
 * The rules for sending: a request must fit the server's role and log, and a response must fit what the
 * server has done.
 */
import type { Refused } from '../explanation.ts';
import { castVote } from './election.ts';
import type { Message } from './facts.ts';
import { hasTerm, truncateLog } from './log.ts';
import type { Server } from './server.ts';

/** Checks that a server may send a message. Sending a granted vote also casts that vote. */
export function checkSend(server: Server, message: Message): Refused | undefined {
  const { name, term, role, log, commit, indexMatchingLeader } = server;
  if (message.from !== name)
    return { because: `it sends a message from ${message.from}`, instead: `a message from ${name}` };
  if (message.term !== term)
    return { because: `it sends a message of term ${message.term}`, instead: `a message of term ${term}` };

  switch (message.type) {
    case 'request-vote':
      if (role !== 'candidate') return { because: `it requests votes as a ${role}`, instead: 'a candidate' };
      if (message.lastIndex === log.lastIndex && hasTerm(log, log.lastIndex, message.lastTerm))
        return undefined;
      return {
        because: `it reports that its log ends with entry ${message.lastIndex} of term ${message.lastTerm}`,
        instead: `entry ${log.lastIndex} of term ${log.term}`,
      };
    case 'vote':
      return message.granted ? castVote(server, message.to) : undefined;
    case 'append': {
      // In a trace, `entries` is only the number of entries.
      const lastSentIndex = message.prevIndex + message.entries;
      if (role !== 'leader') return { because: `it sends entries as a ${role}`, instead: 'a leader' };
      if (lastSentIndex > log.lastIndex)
        return {
          because: `it sends entry ${lastSentIndex}`,
          instead: `at most entry ${log.lastIndex}, the last in its log`,
        };
      if (!hasTerm(log, message.prevIndex, message.prevTerm))
        return {
          because: `it reports that its entry ${message.prevIndex} is of term ${message.prevTerm}`,
          instead: `term ${truncateLog(log, message.prevIndex).term}`,
        };
      if (message.commit <= commit) return undefined;
      return {
        because: `it reports that entry ${message.commit} is committed`,
        instead: `at most entry ${commit}`,
      };
    }
    case 'appended': {
      // A follower may acknowledge entries that are committed, or known to match its leader's log. In etcd's
      // library a leader also acknowledges its own entries, with a message to itself.
      const maxIndex = message.to === name ? log.lastIndex : Math.max(indexMatchingLeader, commit);
      if (!message.success || message.index <= maxIndex) return undefined;
      return {
        because: `it reports that it has its leader's log up to entry ${message.index}`,
        instead: `at most entry ${maxIndex}`,
      };
    }
  }
}
