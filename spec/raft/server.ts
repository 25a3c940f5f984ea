import { campaign, countVote, lead, learnTerm, vote } from './election.ts';
import { change, resign } from './extensions/membership.ts';
import { askPreVotes, countPreVote, preVote } from './extensions/pre-vote.ts';
import { confirmRead, pong, query, stepDown } from './extensions/reads.ts';
import { compact, installSnapshot, restored, sendSnapshot } from './extensions/snapshots.ts';
import { RaftMessage } from './message.ts';
import { append, backUp, catchUp, command, commit } from './replication.ts';
import { ServerEvent, type ServerRole, ServerState } from './states.ts';

/**
 * The server, which is the only role in Raft. Its term, its vote and its log are "Updated on stable storage before
 * responding to RPCs" (Figure 2), and so is its snapshot. They must also be stored before the server sends a
 * request. The first rule in `rules` that applies to an event handles that event.
 */
export const server: ServerRole = {
  name: 'server',
  state: ServerState,
  event: ServerEvent,
  message: RaftMessage,
  initial: { role: 'follower', term: 0, vote: null, log: [], commit: 0, votes: [], match: {} },
  durable: ServerState.pick({ term: true, vote: true, log: true, snapshot: true }).overwrite(restored),
  rules: {
    // The extensions come first, because some of their rules are special cases of rules in Figure 2.
    change,
    resign,
    compact,
    'send-snapshot': sendSnapshot,
    'install-snapshot': installSnapshot,
    'ask-pre-votes': askPreVotes,
    'pre-vote': preVote,
    'count-pre-vote': countPreVote,
    query,
    pong,
    'confirm-read': confirmRead,
    'step-down': stepDown,

    campaign,
    vote,
    'learn-term': learnTerm,
    lead,
    'count-vote': countVote,
    command,
    append,
    'back-up': backUp,
    'catch-up': catchUp,
    commit,
  },
};
