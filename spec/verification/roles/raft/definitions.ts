/**
 * The definitions in which the lemmas of Raft are stated. The rules have their own helpers for most of these
 * definitions. The lemmas must not use those helpers, because a lemma that calls `isMajority` cannot detect a
 * bug in `isMajority`.
 */
import type { Crash } from '../../../../model-check/index.ts';
import type { ActorId } from '../../../ballot.ts';
import type { Entry, Log } from '../../../raft/log.ts';
import type { RaftMessage } from '../../../raft/message.ts';
import type { ServerEvent, ServerState } from '../../../raft/states.ts';

/** The server under test, and the cluster around it. */
export interface Cluster {
  readonly id: ActorId;
  readonly others: readonly ActorId[];
  readonly initialMembers: readonly ActorId[];
  readonly usesPreVote: boolean;
}

/** An event that the environment can offer to the server under test. */
export type OpenEvent = ServerEvent | Crash;
export type MessageOf<Type extends RaftMessage['type']> = Extract<RaftMessage, { type: Type }>;

/** Returns the message that an event delivers, if the message has this type. */
export function receivedMessage<Type extends RaftMessage['type']>(
  event: OpenEvent,
  type: Type,
): MessageOf<Type> | undefined {
  return event.type === 'receive' && event.message.type === type
    ? (event.message as MessageOf<Type>)
    : undefined;
}

export function findSent<Type extends RaftMessage['type']>(
  sent: readonly RaftMessage[],
  type: Type,
): MessageOf<Type> | undefined {
  for (const message of sent) if (message.type === type) return message as MessageOf<Type>;
  return undefined;
}

/** Whether a response goes to the sender of a request, and to nobody else. */
export function isResponseTo(response: RaftMessage, request: RaftMessage): boolean {
  return response.to.length === 1 && response.to[0] === request.from;
}

export function isSentToAll({ others }: Cluster, message: RaftMessage | undefined): boolean {
  return message !== undefined && others.every((other) => message.to.includes(other));
}

/** Returns the term of the entry at an index (counted from 1), or 0 if the log has no entry there. */
export function entryTerm(log: Log, index: number): number {
  return index >= 1 && index <= log.length ? (log[index - 1] as Entry).term : 0;
}

export function areEqualEntries(left: Entry | undefined, right: Entry | undefined): boolean {
  if (left === undefined || right === undefined) return false;
  if (left === right) return true;
  return (
    left.term === right.term && left.command === right.command && `${left.members}` === `${right.members}`
  );
}

/** Whether a log has these entries after its first `offset` entries. */
export function containsEntries(log: Log, entries: Log, offset = 0): boolean {
  return entries.every((entry, position) => areEqualEntries(entry, log[offset + position]));
}

export function areEqualLogs(left: Log, right: Log): boolean {
  return left === right || (left.length === right.length && containsEntries(left, right));
}

/** Whether the log that a candidate describes is at least as up-to-date as this log (section 5.4.1). */
export function isAtLeastAsRecent(candidate: { lastIndex: number; lastTerm: number }, log: Log): boolean {
  const ownTerm = entryTerm(log, log.length);
  return candidate.lastTerm === ownTerm ? candidate.lastIndex >= log.length : candidate.lastTerm > ownTerm;
}

/** Returns the index of the last membership change in a log, or 0 if there is none. */
export function lastChangeIndex(log: Log): number {
  let index = log.length;
  while (index > 0 && log[index - 1]?.members === undefined) index -= 1;
  return index;
}

/** Returns the members according to the last change in a log, whether that change is committed or not. */
export function currentMembers(cluster: Cluster, log: Log): readonly ActorId[] {
  return log[lastChangeIndex(log) - 1]?.members ?? cluster.initialMembers;
}

/** Whether one list of members results from the other by adding or removing one server. */
export function isSingleChange(left: readonly ActorId[], right: readonly ActorId[]): boolean {
  const [smaller, larger] = left.length < right.length ? [left, right] : [right, left];
  return larger.length === smaller.length + 1 && smaller.every((member) => larger.includes(member));
}

/** Whether the server and its supporters include a majority of the current members. */
export function hasQuorum(cluster: Cluster, log: Log, supporters: readonly ActorId[]): boolean {
  let margin = 0;
  for (const member of currentMembers(cluster, log))
    margin += member === cluster.id || supporters.includes(member) ? 1 : -1;
  return margin > 0;
}

/** Describes a set of supporters and the members against which the set is counted. */
export function showSupport(cluster: Cluster, log: Log, supporters: readonly ActorId[]): string {
  return `{${[cluster.id, ...supporters].sort()}} of the members {${currentMembers(cluster, log)}}`;
}

/**
 * Returns the append request or snapshot that an event delivers, unless its term is older than the server's.
 */
export function currentLeaderRequest(
  state: ServerState,
  event: OpenEvent,
): MessageOf<'append' | 'snapshot'> | undefined {
  const request = receivedMessage(event, 'append') ?? receivedMessage(event, 'snapshot');
  return request && request.term >= state.term ? request : undefined;
}

/**
 * Returns the prefix of the leader's log that a request reveals to a server with this log. By Log Matching,
 * an equal term at `prevIndex` implies equal entries up to that index. If the terms differ, the request
 * reveals nothing and the result is undefined.
 */
export function revealedPrefix(log: Log, request: MessageOf<'append' | 'snapshot'>): Log | undefined {
  if (request.type === 'snapshot') return request.applied;
  const { prevIndex, prevTerm, entries } = request;
  if (prevIndex > log.length || entryTerm(log, prevIndex) !== prevTerm) return undefined;
  return log.slice(0, prevIndex).concat(entries);
}
