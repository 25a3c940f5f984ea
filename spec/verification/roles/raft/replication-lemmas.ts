/**
 * The lemmas about logs and commit indices. Together they maintain Log Matching, and ensure that only entries
 * held by a quorum are committed.
 */
import type { ActorId } from '../../../ballot.ts';
import { type Entry, type Log, showEntry, showLog } from '../../../raft/log.ts';
import type { ServerState } from '../../../raft/states.ts';
import {
  areEqualEntries,
  areEqualLogs,
  type Cluster,
  containsEntries,
  currentLeaderRequest,
  entryTerm,
  findSent,
  hasQuorum,
  isResponseTo,
  isSentToAll,
  type MessageOf,
  type OpenEvent,
  revealedPrefix,
  showSupport,
} from './definitions.ts';
import {
  acknowledgementsAfterEvent,
  currentResponse,
  forEachSent,
  type History,
  type ServerLemma,
  type ServerStep,
} from './history.ts';

/** Returns the entry that an event asks a leader to append, if any. */
function requestedEntry({ role, term }: ServerState, event: OpenEvent): Entry | undefined {
  if (role !== 'leader') return undefined;
  if (event.type === 'command') return { term, command: event.command };
  return event.type === 'change' ? { term, command: 'change', members: event.members } : undefined;
}

/** Returns the only log that the server may have after the event, if the server changes its log. */
function permittedLog(state: ServerState, event: OpenEvent): Log {
  const entry = requestedEntry(state, event);
  if (entry) return [...state.log, entry];
  const request = currentLeaderRequest(state, event);
  const prefix = request && revealedPrefix(state.log, request);
  return prefix && !containsEntries(state.log, prefix) ? prefix : state.log;
}

/** Returns the highest index that the leader's request shows to be committed in this server's log, or 0. */
function revealedCommit({ event, before, after }: ServerStep): number {
  const request = currentLeaderRequest(before.state, event);
  const prefix = request && revealedPrefix(before.state.log, request);
  if (!request || !prefix || !containsEntries(after.state.log, prefix)) return 0;
  return request.type === 'append' && request.commit < prefix.length ? request.commit : prefix.length;
}

/** Returns the followers that have acknowledged at least this index. */
function holdersOf(acknowledged: History['acknowledged'], index: number): ActorId[] {
  return Object.keys(acknowledged).filter((follower) => (acknowledged[follower] as number) >= index);
}

export function followerLemmas({ id }: Cluster): ServerLemma[] {
  return [
    {
      name: 'log-changes-by-request',
      statement:
        'A log changes only when a leader appends a requested entry, or a follower adopts a prefix of the log of the current leader that it lacks. A crash loses no entry.',
      wrong({ event, before, after }) {
        const { log } = after.state;
        if (areEqualLogs(log, before.state.log)) return undefined;
        const permitted = permittedLog(before.state, event);
        return areEqualLogs(log, permitted)
          ? undefined
          : `${id} changes its log from ${showLog(before.state.log)} to ${showLog(log)}, instead of having ${showLog(permitted)}`;
      },
    },
    {
      name: 'acknowledgement-is-true',
      statement:
        'A follower acknowledges only the current leader, and only the prefix that the request reveals and the follower now has. It refuses only a request that does not fit its log.',
      wrong: forEachSent('appended', (response, { event, before, after }) => {
        const { term, index, success } = response;
        const request = currentLeaderRequest(before.state, event);
        if (request?.term !== term || !isResponseTo(response, request))
          return `${id} responds to {${response.to}} in term ${term} without a request of the current leader`;
        const prefix = revealedPrefix(before.state.log, request);
        if (!success)
          return !prefix && request.type === 'append' && index === request.prevIndex
            ? undefined
            : `${id} reports a mismatch at index ${index} that the request has not shown`;
        if (index !== prefix?.length)
          return `${id} acknowledges index ${index}, but the request shows a match ${prefix ? `up to index ${prefix.length}` : 'at no index'}`;
        return containsEntries(after.state.log, prefix)
          ? undefined
          : `${id} acknowledges ${showLog(prefix)}, and has ${showLog(after.state.log)}`;
      }),
    },
    {
      name: 'follower-commit-is-revealed',
      statement:
        'A follower commits only entries that a request of the leader shows both to match and to be committed. Only a crash lowers a commit index.',
      wrong(step) {
        const { event, before, after } = step;
        const { commit } = after.state;
        if (commit < before.state.commit && event.type !== 'crash')
          return `the commit index of ${id} falls from ${before.state.commit} to ${commit}`;
        const keepsTermAsLeader = before.state.role === 'leader' && after.state.term === before.state.term;
        if (commit <= before.state.commit || keepsTermAsLeader) return undefined;
        return commit <= revealedCommit(step)
          ? undefined
          : `${id} commits index ${commit}, but has been shown only that index ${revealedCommit(step)} is committed`;
      },
    },
    {
      name: 'follower-responds',
      statement:
        'A server follows the current leader, responds to each of its requests, and learns what the request shows to be committed.',
      wrong(step) {
        const { event, sent, before, after } = step;
        const request = currentLeaderRequest(before.state, event);
        if (!request) return undefined;
        if (!findSent(sent, 'appended')) return `${id} does not respond to the ${request.type} of the leader`;
        if (after.state.role !== 'follower')
          return `${id} hears from the leader, and is a ${after.state.role}`;
        return after.state.commit < revealedCommit(step)
          ? `${id} does not learn that index ${revealedCommit(step)} is committed`
          : undefined;
      },
    },
  ];
}

/** Describes what a leader fails to send to a follower that lags. */
function findMissingRepair(
  response: MessageOf<'appended'>,
  { sent, before: { state } }: ServerStep,
): string | undefined {
  const { from, success, index } = response;
  const neededIndex = success ? index + 1 : index;
  // Entries of the leader's own term were sent when the leader appended them.
  const needsOlderEntry = neededIndex <= state.log.length && entryTerm(state.log, neededIndex) < state.term;
  if (success && !needsOlderEntry) return undefined;
  const sendsRepair = sent.some((message) => {
    if (!message.to.includes(from)) return false;
    if (message.type === 'snapshot') return message.applied.length >= neededIndex;
    if (message.type !== 'append' || message.prevIndex >= neededIndex) return false;
    return !success || message.prevIndex + message.entries.length >= neededIndex;
  });
  return sendsRepair ? undefined : `the leader sends ${from} nothing that leads towards index ${neededIndex}`;
}

export function leaderLemmas(cluster: Cluster): ServerLemma[] {
  const { id } = cluster;
  return [
    {
      name: 'append-shows-leader-log',
      statement:
        'Only the leader of a term sends append requests in that term. A request has a contiguous part of its log, and no more than its commit index.',
      wrong: forEachSent('append', (request, { after: { state } }) => {
        const { term, prevIndex, prevTerm, entries, commit } = request;
        if (state.role !== 'leader' || term !== state.term)
          return `${id} sends entries in term ${term}, and is a ${state.role} in term ${state.term}`;
        const isPartOfLog =
          prevIndex >= 0 &&
          prevIndex <= state.log.length &&
          prevTerm === entryTerm(state.log, prevIndex) &&
          containsEntries(state.log, entries, prevIndex);
        if (!isPartOfLog)
          return `${id} sends ${showLog(entries)} after index ${prevIndex} of term ${prevTerm}, and has ${showLog(state.log)}`;
        return commit > state.commit
          ? `${id} announces the commit index ${commit}, and has committed index ${state.commit}`
          : undefined;
      }),
    },
    {
      name: 'commit-has-quorum',
      statement:
        'A leader commits up to an entry of its own term, which a majority of the members in its log has acknowledged in that term.',
      wrong({ event, before, after }) {
        const { term, log, commit } = after.state;
        const keepsTermAsLeader = before.state.role === 'leader' && term === before.state.term;
        if (!keepsTermAsLeader || commit <= before.state.commit) return undefined;
        if (entryTerm(log, commit) !== term)
          return `${id} commits index ${commit} in term ${term} by counting, but that index has no entry of term ${term}`;
        const holders = holdersOf(acknowledgementsAfterEvent(before, event), commit);
        return hasQuorum(cluster, log, holders)
          ? undefined
          : `${id} commits index ${commit}, which in term ${term} only ${showSupport(cluster, log, holders)} have acknowledged`;
      },
    },
    {
      name: 'reply-is-committed',
      statement:
        'A leader replies to a client with the entry and the index that it commits in the same step.',
      wrong: forEachSent('reply', ({ term, index, entry }, { before, after }) => {
        const isCommittedNow = index > before.state.commit && index <= after.state.commit;
        const isLeader = before.state.role === 'leader' && term === before.state.term;
        return isLeader && isCommittedNow && areEqualEntries(entry, after.state.log[index - 1])
          ? undefined
          : `${id} replies that it has committed ${showEntry(entry)} at index ${index} in term ${term}, which it has not`;
      }),
    },
    {
      name: 'leader-replicates',
      statement:
        'A leader appends each command, shows all servers the end of its log when it is elected or appends, and helps a follower that lags.',
      wrong(step) {
        const { event, sent, before, after } = step;
        const { role, log, commit } = after.state;
        if (role !== 'leader') return undefined;
        const hasAppended = log.length > before.state.log.length;
        if (event.type === 'command' && !hasAppended) return `${id} does not append a command`;
        if (hasAppended || (before.state.role !== 'leader' && log.length > 0)) {
          const request = findSent(sent, 'append');
          const coversEndOfLog =
            request &&
            request.prevIndex <= before.state.log.length &&
            request.prevIndex + request.entries.length === log.length;
          if (!coversEndOfLog || !isSentToAll(cluster, request) || request.commit < commit)
            return `${id} does not show all servers the end of its log and its commit index`;
        }
        const response = currentResponse(before.state, event);
        return response && findMissingRepair(response, step);
      },
    },
    {
      name: 'leader-commits',
      statement:
        'A leader commits each entry of its term that a majority has acknowledged, and replies once for each entry that it commits.',
      wrong({ event, sent, before, after }) {
        const { term, log, commit } = before.state;
        const response = currentResponse(before.state, event);
        if (!response?.success || response.index <= commit || entryTerm(log, response.index) !== term)
          return undefined;
        const acknowledged = acknowledgementsAfterEvent(before, event);
        for (const index of Object.values(acknowledged))
          if (index > after.state.commit && hasQuorum(cluster, log, holdersOf(acknowledged, index)))
            return `${id} does not commit index ${index}, which a majority has acknowledged`;
        const replied = sent.flatMap((message) => (message.type === 'reply' ? [message.index] : []));
        const count = after.state.commit - commit;
        return replied.length === count && new Set(replied).size === count
          ? undefined
          : `${id} commits ${count} entries, and replies for the indices {${replied}}`;
      },
    },
  ];
}
