/**
 * The history of the server under test: what it has learned and promised, derived from the messages that it
 * received and sent. The lemmas read this history instead of the server's own bookkeeping (`vote`, `votes`,
 * `match`, `preVotes` and `read`), which a bug in the rules may corrupt.
 */
import type { Outcome } from '../../../../model-check/index.ts';
import type { ActorId } from '../../../ballot.ts';
import type { RaftMessage } from '../../../raft/message.ts';
import type { ServerEvent, ServerState } from '../../../raft/states.ts';
import type { Lemma, OpenState, OpenStep } from '../open-actor.ts';
import {
  currentLeaderRequest,
  entryTerm,
  findSent,
  type MessageOf,
  type OpenEvent,
  receivedMessage,
} from './definitions.ts';

export interface PendingRead {
  readonly query: number;
  /** The commit index when the query arrived. */
  readonly minIndex: number;
  /** The other servers that have confirmed the leader's term for this query. */
  readonly confirmers: readonly ActorId[];
}

export interface History {
  /** The server that has this server's vote in the current term. A crash does not take the vote back. */
  readonly votedFor: ActorId | null;
  /** The servers that have voted for this server in its current election, or null outside an election. */
  readonly voters: readonly ActorId[] | null;
  /** The servers that have granted a pre-vote in the current round, or null outside a round. */
  readonly preVoters: readonly ActorId[] | null;
  /**
   * The highest index that each follower has acknowledged, keyed by follower. Only uncommitted entries of the
   * leader's own term count.
   */
  readonly acknowledged: Readonly<Record<ActorId, number>>;
  readonly read: PendingRead | null;
  /** The number of queries that the server has accepted. */
  readonly queryCount: number;
}

export type OpenServerState = OpenState<ServerState, History>;
export type ServerStep = OpenStep<ServerState, History, ServerEvent, RaftMessage>;
export type ServerLemma = Lemma<ServerState, History, ServerEvent, RaftMessage>;

export const EMPTY_HISTORY: History = {
  votedFor: null,
  voters: null,
  preVoters: null,
  acknowledged: {},
  read: null,
  queryCount: 0,
};

/** Creates the check of a lemma that applies `findFault` to each message of one type that a step sends. */
export function forEachSent<Type extends RaftMessage['type']>(
  type: Type,
  findFault: (message: MessageOf<Type>, step: ServerStep) => string | undefined,
): ServerLemma['wrong'] {
  return (step) => {
    for (const message of step.sent) {
      const fault = message.type === type ? findFault(message as MessageOf<Type>, step) : undefined;
      if (fault) return fault;
    }
    return undefined;
  };
}

function addServer(servers: readonly ActorId[], id: ActorId): readonly ActorId[] {
  return servers.includes(id) ? servers : [...servers, id].sort();
}

/** Returns the voters of the current election, including a vote that the event delivers. */
export function votersAfterEvent({ state, history }: OpenServerState, event: OpenEvent): History['voters'] {
  const vote = receivedMessage(event, 'vote');
  return history.voters && vote?.term === state.term ? addServer(history.voters, vote.from) : history.voters;
}

/** Returns the pre-voters of the current round, including a pre-vote that the event delivers. */
export function preVotersAfterEvent(
  { state, history }: OpenServerState,
  event: OpenEvent,
): History['preVoters'] {
  const preVote = receivedMessage(event, 'pre-vote');
  const { preVoters } = history;
  return preVoters && preVote?.term === state.term + 1 ? addServer(preVoters, preVote.from) : preVoters;
}

/** Returns the pending read, including a confirmation that the event delivers. */
export function pendingReadAfterEvent(
  { state, history }: OpenServerState,
  event: OpenEvent,
): History['read'] {
  const pong = receivedMessage(event, 'pong');
  const { read } = history;
  if (!read || pong?.term !== state.term || pong.query !== read.query) return read;
  return { ...read, confirmers: addServer(read.confirmers, pong.from) };
}

/** Returns the response that an event delivers to a leader, if the response belongs to the leader's term. */
export function currentResponse(state: ServerState, event: OpenEvent): MessageOf<'appended'> | undefined {
  const response = receivedMessage(event, 'appended');
  return state.role === 'leader' && response?.term === state.term ? response : undefined;
}

/** Returns the acknowledgements of the current term, including one that the event delivers. */
export function acknowledgementsAfterEvent(
  { state, history: { acknowledged } }: OpenServerState,
  event: OpenEvent,
): History['acknowledged'] {
  const response = currentResponse(state, event);
  if (!response?.success || entryTerm(state.log, response.index) !== state.term) return acknowledged;
  const isHigher = response.index > Math.max(state.commit, acknowledged[response.from] ?? 0);
  return isHigher ? { ...acknowledged, [response.from]: response.index } : acknowledged;
}

function dropCommitted(acknowledged: History['acknowledged'], commit: number): History['acknowledged'] {
  if (Object.values(acknowledged).every((index) => index > commit)) return acknowledged;
  return Object.fromEntries(Object.entries(acknowledged).filter(([, index]) => index > commit));
}

/**
 * Returns the history after a step. If nothing has changed, the result is the same object, so that the search
 * need not compute a new key for the state.
 */
export function remember(
  before: OpenServerState,
  event: OpenEvent,
  { state, send }: Outcome<ServerState, RaftMessage>,
): History {
  const { history } = before;
  const isSameTerm = state.term === before.state.term;
  // A new term, a crash or a request from the current leader ends any election, pre-vote or leadership.
  const isUninterrupted = isSameTerm && event.type !== 'crash' && !currentLeaderRequest(before.state, event);
  const keepsLeading = isUninterrupted && state.role === 'leader';
  const campaign = findSent(send, 'request-vote');
  const ping = findSent(send, 'ping');

  const earlierVote = isSameTerm ? history.votedFor : null;
  const votedFor = campaign?.from ?? findSent(send, 'vote')?.to[0] ?? earlierVote;

  let voters = isUninterrupted && state.role === 'candidate' ? votersAfterEvent(before, event) : null;
  if (campaign) voters = [];

  let preVoters = isUninterrupted && state.role !== 'leader' ? preVotersAfterEvent(before, event) : null;
  if (findSent(send, 'request-pre-vote')) preVoters = [];

  let read = keepsLeading && !findSent(send, 'result') ? pendingReadAfterEvent(before, event) : null;
  if (ping) read = { query: ping.query, minIndex: before.state.commit, confirmers: [] };

  const acknowledged = keepsLeading
    ? dropCommitted(acknowledgementsAfterEvent(before, event), state.commit)
    : EMPTY_HISTORY.acknowledged;

  const isUnchanged =
    votedFor === history.votedFor &&
    voters === history.voters &&
    preVoters === history.preVoters &&
    acknowledged === history.acknowledged &&
    read === history.read;
  if (isUnchanged) return history;
  return { votedFor, voters, preVoters, acknowledged, read, queryCount: history.queryCount + (ping ? 1 : 0) };
}
