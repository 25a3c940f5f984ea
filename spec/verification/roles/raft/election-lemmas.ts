/** The lemmas about terms, votes and pre-votes. Together they give each term at most one leader. */
import type { Log } from '../../../raft/log.ts';
import {
  type Cluster,
  currentLeaderRequest,
  currentMembers,
  entryTerm,
  findSent,
  hasQuorum,
  isAtLeastAsRecent,
  isResponseTo,
  isSentToAll,
  lastChangeIndex,
  type MessageOf,
  type OpenEvent,
  receivedMessage,
  showSupport,
} from './definitions.ts';
import {
  forEachSent,
  preVotersAfterEvent,
  type ServerLemma,
  type ServerStep,
  votersAfterEvent,
} from './history.ts';

type VoteRequest = MessageOf<'request-vote' | 'request-pre-vote'>;

/** Returns the term that an event proves to have started, or 0. The term in a pre-vote is only a proposal. */
function termShownBy(event: OpenEvent): number {
  if (event.type !== 'receive') return 0;
  const { type, term } = event.message;
  return type === 'request-pre-vote' || type === 'pre-vote' ? 0 : term;
}

function showLastEntry({ lastIndex, lastTerm }: Pick<VoteRequest, 'lastIndex' | 'lastTerm'>): string {
  return `index ${lastIndex} in term ${lastTerm}`;
}

function showLogEnd(log: Log): string {
  return showLastEntry({ lastIndex: log.length, lastTerm: entryTerm(log, log.length) });
}

/**
 * Describes what is wrong with a vote or pre-vote request that the server sends, if anything: the server
 * already leads, the term is not the next term, or the request misstates the end of the log.
 */
function findFalseClaim(request: VoteRequest, { before: { state } }: ServerStep): string | undefined {
  const { from, type, term, lastIndex, lastTerm } = request;
  if (state.role === 'leader') return `${from} sends a ${type} while it leads`;
  if (term !== state.term + 1)
    return `${from} is in term ${state.term}, and sends a ${type} for term ${term}`;
  if (lastIndex === state.log.length && lastTerm === entryTerm(state.log, lastIndex)) return undefined;
  return `${from} claims that its log ends at ${showLastEntry(request)}, but the log ends at ${showLogEnd(state.log)}`;
}

export function electionLemmas(cluster: Cluster): ServerLemma[] {
  const { id } = cluster;
  return [
    {
      name: 'term-is-latest-seen',
      statement:
        'The term of a server is the latest term that it has seen or campaigned in, also after a crash.',
      wrong({ event, sent, before, after }) {
        const campaignTerm = findSent(sent, 'request-vote')?.term ?? 0;
        const latest = Math.max(before.state.term, termShownBy(event), campaignTerm);
        return after.state.term === latest
          ? undefined
          : `${id} is in term ${after.state.term}, but the latest term that it has seen is ${latest}`;
      },
    },
    {
      name: 'campaign-is-truthful',
      statement:
        'A server campaigns for the next term after a time-out, and describes the end of its log truthfully.',
      wrong: forEachSent('request-vote', (request, step) =>
        cluster.usesPreVote || step.event.type === 'time-out'
          ? findFalseClaim(request, step)
          : `${id} campaigns without a time-out`,
      ),
    },
    {
      name: 'one-vote-per-term',
      statement:
        'A server votes on request, in no past term, and for at most one candidate in a term, itself included.',
      wrong: forEachSent('vote', (vote, { event, before: { state, history } }) => {
        const request = receivedMessage(event, 'request-vote');
        if (request?.term !== vote.term || !isResponseTo(vote, request))
          return `${id} votes for {${vote.to}} in term ${vote.term} without a request`;
        if (vote.term < state.term) return `${id} is in term ${state.term}, and votes in term ${vote.term}`;
        const earlierVote = vote.term === state.term ? history.votedFor : null;
        return earlierVote === null || earlierVote === request.from
          ? undefined
          : `${id} votes for ${request.from} in term ${vote.term}, in which it has voted for ${earlierVote}`;
      }),
    },
    {
      name: 'vote-needs-recent-log',
      statement: 'A server votes only for a candidate whose log is at least as up-to-date as its own log.',
      wrong: forEachSent('vote', (_vote, { event, before: { state } }) => {
        const request = receivedMessage(event, 'request-vote');
        return request && !isAtLeastAsRecent(request, state.log)
          ? `${id} votes for a log that ends at ${showLastEntry(request)}, but its own log ends at ${showLogEnd(state.log)}`
          : undefined;
      }),
    },
    {
      name: 'leader-has-quorum',
      statement:
        'A server leads a term only after a majority of the members in its log has voted for it in that term.',
      wrong({ event, before, after }) {
        const { role, term, log } = after.state;
        if (role !== 'leader') return undefined;
        if (term !== before.state.term) return `${id} leads term ${term} without an election in that term`;
        if (before.state.role === 'leader')
          return event.type === 'crash' ? `${id} leads after a crash without an election` : undefined;
        const voters = votersAfterEvent(before, event);
        if (!voters) return `${id} leads term ${term}, but is not standing for election`;
        return hasQuorum(cluster, log, voters)
          ? undefined
          : `${id} leads term ${term} with the votes of ${showSupport(cluster, log, voters)}`;
      },
    },
    {
      name: 'election-proceeds',
      statement:
        'A time-out starts an election, a server grants each vote that it may grant, and a candidate with a majority becomes the leader.',
      wrong({ event, sent, before, after }) {
        const { state, history } = before;
        if (event.type === 'time-out' && state.role !== 'leader') {
          const type = cluster.usesPreVote ? 'request-pre-vote' : 'request-vote';
          if (!isSentToAll(cluster, findSent(sent, type)))
            return `${id} times out, and does not ask all servers`;
        }
        const request = receivedMessage(event, 'request-vote');
        if (request && request.term >= state.term && isAtLeastAsRecent(request, state.log)) {
          const isVoteAvailable =
            request.term > state.term || (history.votedFor ?? request.from) === request.from;
          if (isVoteAvailable && !findSent(sent, 'vote'))
            return `${id} denies ${request.from} a vote that it may grant`;
        }
        const voters =
          receivedMessage(event, 'vote')?.term === state.term ? votersAfterEvent(before, event) : null;
        return voters && hasQuorum(cluster, state.log, voters) && after.state.role !== 'leader'
          ? `${id} does not lead, although it has the votes of ${showSupport(cluster, state.log, voters)}`
          : undefined;
      },
    },
    {
      name: 'role-is-kept',
      statement:
        'A candidate gives up only for a later term, a leader, a time-out or a crash. A leader steps down only for a later term, a crash, or its own committed removal.',
      wrong({ event, before, after }) {
        const { role, term, log, commit } = after.state;
        if (role !== 'follower' || before.state.role === 'follower') return undefined;
        if (term > before.state.term || event.type === 'crash') return undefined;
        const hasReason =
          before.state.role === 'candidate'
            ? event.type === 'time-out' || currentLeaderRequest(before.state, event) !== undefined
            : !currentMembers(cluster, log).includes(id) && lastChangeIndex(log) <= commit;
        return hasReason
          ? undefined
          : `${id} stops being the ${before.state.role} of term ${term} for no reason`;
      },
    },
  ];
}

export function preVoteLemmas(cluster: Cluster): ServerLemma[] {
  const { id } = cluster;
  return [
    {
      name: 'pre-vote-request-is-truthful',
      statement:
        'A server asks for pre-votes for the next term after a time-out, and describes the end of its log truthfully.',
      wrong: forEachSent('request-pre-vote', (request, step) =>
        cluster.usesPreVote && step.event.type === 'time-out'
          ? findFalseClaim(request, step)
          : `${id} asks for pre-votes without a time-out, or in a cluster that does not use them`,
      ),
    },
    {
      name: 'pre-vote-predicts-vote',
      statement:
        'A server grants a pre-vote exactly when it is asked about a later term by a server with an up-to-date log.',
      wrong({ event, sent, before: { state } }) {
        const request = receivedMessage(event, 'request-pre-vote');
        const mustGrant = request && request.term > state.term && isAtLeastAsRecent(request, state.log);
        if (mustGrant && sent.length === 0)
          return `${id} denies ${request.from} a pre-vote that it may grant`;
        for (const message of sent) {
          if (message.type !== 'pre-vote') continue;
          if (!mustGrant || message.term !== request.term || !isResponseTo(message, request))
            return `${id} grants {${message.to}} a pre-vote for term ${message.term}, in which it would not vote`;
        }
        return undefined;
      },
    },
    {
      name: 'campaign-follows-pre-votes',
      statement:
        'With Pre-Vote, a server campaigns exactly when a majority of the members has granted pre-votes for the next term.',
      wrong({ event, sent, before }) {
        if (!cluster.usesPreVote) return undefined;
        const { log, term } = before.state;
        const preVoters =
          receivedMessage(event, 'pre-vote')?.term === term + 1 ? preVotersAfterEvent(before, event) : null;
        const request = findSent(sent, 'request-vote');
        if (preVoters && hasQuorum(cluster, log, preVoters))
          return isSentToAll(cluster, request)
            ? undefined
            : `${id} does not campaign, although it has the pre-votes of ${showSupport(cluster, log, preVoters)}`;
        return (
          request && `${id} campaigns with the pre-votes of ${showSupport(cluster, log, preVoters ?? [])}`
        );
      },
    },
  ];
}
