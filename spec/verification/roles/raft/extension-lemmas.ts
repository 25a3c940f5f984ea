/** The lemmas about membership changes, snapshots and read-only queries. */
import type { ActorId } from '../../../ballot.ts';
import { showLog } from '../../../raft/log.ts';
import type { ServerState } from '../../../raft/states.ts';
import {
  areEqualLogs,
  type Cluster,
  containsEntries,
  currentMembers,
  entryTerm,
  findSent,
  hasQuorum,
  isResponseTo,
  isSentToAll,
  isSingleChange,
  lastChangeIndex,
  receivedMessage,
  showSupport,
} from './definitions.ts';
import { forEachSent, pendingReadAfterEvent, type ServerLemma } from './history.ts';

/** Whether the server leads and has committed an entry of its term, so that it knows all committed entries. */
function isEstablishedLeader({ role, term, log, commit }: ServerState): boolean {
  return role === 'leader' && entryTerm(log, commit) === term;
}

/** Returns the reason why a leader must not change to these members now, or undefined if it may. */
function findObstacle(cluster: Cluster, state: ServerState, members: readonly ActorId[]): string | undefined {
  const current = currentMembers(cluster, state.log);
  if (members.some((member, position) => members.indexOf(member) < position))
    return 'a server is listed twice';
  if (!isSingleChange(current, members)) return `they do not differ from {${current}} by one server`;
  if (lastChangeIndex(state.log) > state.commit) return 'the previous change is not committed';
  return isEstablishedLeader(state) ? undefined : 'it has not committed an entry of its term';
}

export function membershipLemmas(cluster: Cluster): ServerLemma[] {
  const { id } = cluster;
  return [
    {
      name: 'change-is-single',
      statement:
        'A leader appends a membership change exactly when it adds or removes one server and lists no server twice, the previous change is committed, and the leader has committed an entry of its term.',
      wrong({ event, before, after }) {
        if (event.type !== 'change' || before.state.role !== 'leader') return undefined;
        const obstacle = findObstacle(cluster, before.state, event.members);
        if (after.state.log.length > before.state.log.length)
          return obstacle && `${id} changes the members to {${event.members}}, although ${obstacle}`;
        return obstacle ? undefined : `${id} refuses the permitted change to {${event.members}}`;
      },
    },
    {
      name: 'removed-leader-resigns',
      statement: 'A leader that commits a log whose last membership excludes the leader steps down.',
      wrong({ before, after }) {
        const { role, log, commit } = after.state;
        if (role !== 'leader' || commit === before.state.commit || lastChangeIndex(log) > commit)
          return undefined;
        return currentMembers(cluster, log).includes(id)
          ? undefined
          : `${id} commits index ${commit} and keeps leading, although it is not a member`;
      },
    },
  ];
}

export function snapshotLemmas({ id }: Cluster): ServerLemma[] {
  return [
    {
      name: 'snapshot-is-applied',
      statement:
        'A snapshot covers only applied entries and never shrinks, also in a crash. It covers all entries that the server has compacted, or has received only as a snapshot.',
      wrong({ event, before, after }) {
        const { snapshot = 0, commit, log } = after.state;
        if (snapshot > commit)
          return `the snapshot of ${id} covers index ${snapshot}, but its commit index is ${commit}`;
        let minIndex = before.state.snapshot ?? 0;
        if (event.type === 'compact') minIndex = before.state.commit;
        const installed = receivedMessage(event, 'snapshot');
        if (installed && !areEqualLogs(log, before.state.log)) minIndex = installed.applied.length;
        return snapshot < minIndex
          ? `the snapshot of ${id} ends at index ${snapshot}, before index ${minIndex}`
          : undefined;
      },
    },
    {
      name: 'sent-snapshot-is-committed',
      statement:
        'Only the leader of a term sends a snapshot in that term, and the snapshot is a committed prefix of its log.',
      wrong: forEachSent('snapshot', ({ term, applied }, { after: { state } }) => {
        if (state.role !== 'leader' || term !== state.term)
          return `${id} sends a snapshot in term ${term}, and is a ${state.role} in term ${state.term}`;
        return applied.length > 0 && containsEntries(state.log.slice(0, state.commit), applied)
          ? undefined
          : `${id} sends a snapshot of ${showLog(applied)}, and has committed ${showLog(state.log.slice(0, state.commit))}`;
      }),
    },
    {
      name: 'compacted-entries-are-gone',
      statement:
        'A leader sends no append request that starts inside its snapshot, because it has discarded those entries.',
      wrong: forEachSent('append', ({ prevIndex }, { after: { state } }) =>
        prevIndex < (state.snapshot ?? 0)
          ? `${id} sends the entries after index ${prevIndex}, but has compacted its log up to index ${state.snapshot}`
          : undefined,
      ),
    },
  ];
}

export function readLemmas(cluster: Cluster): ServerLemma[] {
  const { id } = cluster;
  return [
    {
      name: 'query-needs-commit',
      statement:
        'A server starts a round of heartbeats for a query when the query arrives, and only as a leader that has committed an entry of its term.',
      wrong: forEachSent('ping', ({ term, query }, { event, before: { state } }) => {
        if (event.type !== 'query' || event.query !== query || term !== state.term)
          return `${id} sends a heartbeat for query ${query} in term ${term}, but no such query has arrived`;
        return isEstablishedLeader(state)
          ? undefined
          : `${id} accepts a query, but has not committed an entry as the leader of term ${term}`;
      }),
    },
    {
      name: 'pong-shows-term',
      statement: 'A server responds to the heartbeat for a query with that query and its own current term.',
      wrong: forEachSent('pong', (pong, { event, after: { state } }) => {
        const ping = receivedMessage(event, 'ping');
        if (ping?.query !== pong.query || !isResponseTo(pong, ping))
          return `${id} confirms query ${pong.query} to {${pong.to}} without a request`;
        return pong.term === state.term
          ? undefined
          : `${id} confirms term ${pong.term}, and is in term ${state.term}`;
      }),
    },
    {
      name: 'result-is-confirmed',
      statement:
        'A leader answers a query after a majority has confirmed its term for that query. The result reflects the entries committed before the query arrived, and no uncommitted entry.',
      wrong: forEachSent('result', ({ term, query, index }, { event, before }) => {
        const { log, commit } = before.state;
        const read = pendingReadAfterEvent(before, event);
        if (read?.query !== query || term !== before.state.term)
          return `${id} answers query ${query} in term ${term}, for which it is not collecting confirmations`;
        if (!hasQuorum(cluster, log, read.confirmers))
          return `${id} answers query ${query} with the confirmations of ${showSupport(cluster, log, read.confirmers)}`;
        return index >= read.minIndex && index <= commit
          ? undefined
          : `${id} answers query ${query} as of index ${index}, which is not between ${read.minIndex} and ${commit}`;
      }),
    },
    {
      name: 'reads-proceed',
      statement:
        'An idle leader accepts a query that it may accept, a server responds to each heartbeat, and a confirmed query is answered.',
      wrong({ event, sent, before }) {
        const { state, history } = before;
        if (event.type === 'query' && isEstablishedLeader(state) && !history.read)
          return isSentToAll(cluster, findSent(sent, 'ping'))
            ? undefined
            : `${id} does not ask all servers to confirm a query`;
        if (receivedMessage(event, 'ping') && !findSent(sent, 'pong'))
          return `${id} does not respond to a heartbeat`;
        const read = pendingReadAfterEvent(before, event);
        const isConfirmed = read && read !== history.read && hasQuorum(cluster, state.log, read.confirmers);
        return isConfirmed && !findSent(sent, 'result')
          ? `${id} does not answer query ${read.query}, which a majority has confirmed`
          : undefined;
      },
    },
  ];
}
