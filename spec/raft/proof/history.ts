/**
 * What a server has been told and has promised, according to its messages. The lemmas read this history instead
 * of the server's own bookkeeping (`vote`, `votes`, `match`, `preVotes` and `read`), which an edit may corrupt.
 */
import type { Outcome } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import type { Lemma, OpenState, OpenStep } from '../../open-actor.ts';
import type { RaftMessage } from '../message.ts';
import type { ServerEvent, ServerState } from '../states.ts';
import {
  currentLeaderRequest,
  entryTerm,
  findSent,
  type MessageOf,
  type OpenEvent,
  received,
} from './definitions.ts';

export interface PendingRead {
  readonly query: number;
  /** The commit index when the query arrived. */
  readonly minIndex: number;
  readonly confirmers: readonly ActorId[];
}

export interface History {
  /** The server that has this server's vote in the current term. A crash does not take the vote back. */
  readonly votedFor: ActorId | null;
  /** The servers that have voted for this server in its current election, or null outside an election. */
  readonly voters: readonly ActorId[] | null;
  /** The servers that have granted a pre-vote in the current round, or null outside a round. */
  readonly preVoters: readonly ActorId[] | null;
  /** By follower, the last uncommitted entry of the leader's term that the follower has acknowledged. */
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

/** Makes the `wrong` function of a lemma that is about each sent message of one type. */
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

/** The voters of the current election, including a vote that the event delivers. */
export function votersWith({ state, history }: OpenServerState, event: OpenEvent): History['voters'] {
  const vote = received(event, 'vote');
  return history.voters && vote?.term === state.term ? addServer(history.voters, vote.from) : history.voters;
}

/** The pre-voters of the current round, including a pre-vote that the event delivers. */
export function preVotersWith({ state, history }: OpenServerState, event: OpenEvent): History['preVoters'] {
  const preVote = received(event, 'pre-vote');
  const { preVoters } = history;
  return preVoters && preVote?.term === state.term + 1 ? addServer(preVoters, preVote.from) : preVoters;
}

/** The pending read, including a confirmation that the event delivers. */
export function readWith({ state, history }: OpenServerState, event: OpenEvent): History['read'] {
  const pong = received(event, 'pong');
  const { read } = history;
  if (!read || pong?.term !== state.term || pong.query !== read.query) return read;
  return { ...read, confirmers: addServer(read.confirmers, pong.from) };
}

/** Returns the response that an event delivers to a leader, if the response belongs to the leader's term. */
export function currentResponse(state: ServerState, event: OpenEvent): MessageOf<'appended'> | undefined {
  const response = received(event, 'appended');
  return state.role === 'leader' && response?.term === state.term ? response : undefined;
}

/** The acknowledgements of the current term, including one that the event delivers. */
export function acknowledgedWith(
  { state, history: { acknowledged } }: OpenServerState,
  event: OpenEvent,
): History['acknowledged'] {
  const response = currentResponse(state, event);
  if (!response?.success || entryTerm(state.log, response.index) !== state.term) return acknowledged;
  const isNews = response.index > Math.max(state.commit, acknowledged[response.from] ?? 0);
  return isNews ? { ...acknowledged, [response.from]: response.index } : acknowledged;
}

function dropCommitted(acknowledged: History['acknowledged'], commit: number): History['acknowledged'] {
  if (Object.values(acknowledged).every((index) => index > commit)) return acknowledged;
  return Object.fromEntries(Object.entries(acknowledged).filter(([, index]) => index > commit));
}

/** The history after a step. If nothing has changed, the result is the same object, which saves the search a key. */
export function remember(
  before: OpenServerState,
  event: OpenEvent,
  { state, send }: Outcome<ServerState, RaftMessage>,
): History {
  const { history } = before;
  const isSameTerm = state.term === before.state.term;
  const continues = isSameTerm && event.type !== 'crash' && !currentLeaderRequest(before.state, event);
  const keepsLeading = continues && state.role === 'leader';
  const campaign = findSent(send, 'request-vote');
  const ping = findSent(send, 'ping');

  const earlierVote = isSameTerm ? history.votedFor : null;
  const votedFor = campaign?.from ?? findSent(send, 'vote')?.to[0] ?? earlierVote;

  let voters = continues && state.role === 'candidate' ? votersWith(before, event) : null;
  if (campaign) voters = [];

  let preVoters = continues && state.role !== 'leader' ? preVotersWith(before, event) : null;
  if (findSent(send, 'request-pre-vote')) preVoters = [];

  let read = keepsLeading && !findSent(send, 'result') ? readWith(before, event) : null;
  if (ping) read = { query: ping.query, minIndex: before.state.commit, confirmers: [] };

  const acknowledged = keepsLeading
    ? dropCommitted(acknowledgedWith(before, event), state.commit)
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
