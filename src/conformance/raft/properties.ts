/**
 * The properties of external Raft servers.
 *
 * The only requirement is State Machine Safety. A bug usually violates a lemma a few steps earlier than the
 * requirement, and the violated lemma identifies the bug. The properties read only the state fields that
 * every server must report, and those standard message fields that a server chooses to send.
 *
 * A clause or a step property returns a description of the violation, or undefined if it holds. Of the
 * messages `sent` so far, the properties read only the votes and the requests for votes.
 */
import { z } from 'zod';
import { selectSent } from '../../../model-check/index.ts';
import { canonical } from '../../../model-check/internal.ts';
import { findLogMismatch } from '../../../spec/raft/model/properties.ts';
import { clause, viewOf, viewsOf } from '../../../spec/shared/clause.ts';
import { memoize } from '../../support/collections.ts';
import { isForwarded } from '../programs/forwarding.ts';
import {
  type Cluster,
  type CompactedLog,
  entryAt,
  findTermAt,
  lastIndexOf,
  majorityOf,
  type ServerLocalState,
  type ServerLocalStep,
  type ServerLogEntry,
  type ServerMessage,
  type ServerProperty,
} from './cluster.ts';
import {
  COMMIT_OBSERVER,
  type CommitRecord,
  type CommittedEntry,
  expandLog,
  isSameEntry,
  LEADER_OBSERVER,
  type LeaderRecord,
  showEntry,
} from './history.ts';
import { createMatchIndexLemmas } from './match-indexes.ts';
import { StandardMessage } from './messages.ts';
import { createRestartLemma } from './restarts.ts';

const SAFETY_PROPERTY = 'state-machine-safety';

/** The type of the records that `recordVotes` returns. */
const VOTE_RECORD = '#vote';

type Vote = readonly [term: unknown, candidate: string];

/** Returns the votes in a message. A request for votes is a vote for its sender. */
function selectVotes(message: ServerMessage): readonly Vote[] | undefined {
  const { type, from, to, term, granted } = message;
  if (type === VOTE_RECORD) return [[term, Object(message).candidate]];
  if (isForwarded(message)) return undefined;
  if (type === 'request-vote') return [[term, from]];
  return type === 'vote' && granted !== false ? to.map((candidate) => [term, candidate]) : undefined;
}

/**
 * Returns a message without recipients for each vote. An ordered link forgets what it has delivered, whereas these
 * records stay among the sent messages, where the properties read them.
 */
export const recordVotes = (messages: readonly ServerMessage[]): ServerMessage[] =>
  messages.flatMap((message) =>
    (selectVotes(message) ?? []).map(([term, candidate]) => ({
      type: VOTE_RECORD,
      from: message.from,
      to: [],
      term,
      candidate,
    })),
  );

/** Describes two votes of one server in one term. The result is cached, because most steps add no vote. */
const findDoubleVote = memoize((votesByMessage: readonly (readonly Vote[])[]): string | null => {
  const votes: Vote[] = [];
  for (const votesOfMessage of votesByMessage) votes.push(...votesOfMessage);
  for (const [term, candidate] of votes) {
    const rival = votes.find((vote) => vote[0] === term && vote[1] !== candidate);
    if (rival) return `votes for ${candidate} and for ${rival[1]} in term ${String(term)}`;
  }
  return null;
});

/** Returns whether a log has an entry at an index. A snapshot counts as having all entries up to its index. */
const hasEntry = (log: CompactedLog, index: number, entry: ServerLogEntry) =>
  index <= log.snapshot.index || isSameEntry(entryAt(log, index), entry);

/** Returns the requirement and the lemmas for a cluster. */
export function createServerProperties(cluster: Cluster): ServerProperty[] {
  const { servers, quorums } = cluster;
  const commitsByMajority = quorums.commit === majorityOf(servers.length);
  // The `state` of an observer is its record.
  const recordOf = <T>(name: string) => viewOf(name, name, ({ state }: ServerLocalState) => state as T);
  const committed = recordOf<CommitRecord>(COMMIT_OBSERVER);
  const leaders = recordOf<LeaderRecord>(LEADER_OBSERVER);
  const logs = viewsOf('logs', servers, ({ state }: ServerLocalState, server) =>
    cluster.logOf(server, state),
  );
  const snapshots = viewsOf(
    'snapshots',
    servers,
    ({ state }: ServerLocalState, server) => cluster.logOf(server, state).snapshot,
  );
  const ledTerms = viewsOf('led terms', servers, ({ state }: ServerLocalState) =>
    state.role === 'leader' ? state.term : null,
  );
  const doubleVotes = viewsOf('double votes', servers, (server: ServerLocalState) =>
    findDoubleVote(selectSent(server, selectVotes)),
  );
  const countCopies = (entry: CommittedEntry, serverLogs: readonly CompactedLog[]) =>
    serverLogs.reduce((count, log) => count + Number(hasEntry(log, entry.index, entry)), 0);

  return [
    {
      name: SAFETY_PROPERTY,
      kind: 'requirement',
      statement: 'No two different entries are ever committed at one index, crashes included.',
      clauses: [
        clause([committed], (record) => {
          const conflict = record.find(({ index }, position) => record[position + 1]?.index === index);
          const entries = record.filter(({ index }) => index === conflict?.index);
          return (
            conflict && `at index ${conflict.index}, ${entries.map(showEntry).join(' and ')} are committed`
          );
        }),
        clause([committed, snapshots], (record, serverSnapshots) =>
          serverSnapshots
            .map((snapshot, position) => checkSnapshot(servers[position]!, snapshot, record))
            .find((problem) => problem !== undefined),
        ),
      ],
    },
    {
      name: 'one-vote',
      kind: 'lemma',
      statement: 'A server votes once in a term, crashes included.',
      clauses: [
        clause([doubleVotes], (problems) => {
          const position = problems.findIndex((problem) => problem !== null);
          return position < 0 ? undefined : `${servers[position]} ${problems[position]}`;
        }),
      ],
    },
    {
      name: 'one-leader',
      kind: 'lemma',
      statement: 'A term has one leader at most.',
      clauses: [
        clause([leaders], (record) => {
          const position = record.findIndex(([term], index) => record[index + 1]?.[0] === term);
          if (position < 0) return undefined;
          return `${record[position]?.[1]} and ${record[position + 1]?.[1]} lead the same term`;
        }),
      ],
    },
    {
      name: 'log-matching',
      kind: 'lemma',
      statement:
        'If two logs have an entry with the same index and term, they are identical up to that index.',
      clauses: [
        clause([committed, logs], (record, serverLogs) =>
          findLogMismatch(
            serverLogs.map((log) => expandLog(log, record)),
            isSameEntry,
          ),
        ),
      ],
    },
    {
      name: 'majority-keeps',
      kind: 'lemma',
      statement: `A committed entry stays in the logs of ${commitsByMajority ? 'a majority' : 'a quorum of the announced size'}.`,
      clauses: [
        clause([committed, logs], (record, serverLogs) => {
          const entry = record.find((candidate) => countCopies(candidate, serverLogs) < quorums.commit);
          if (!entry) return undefined;
          const copies = countCopies(entry, serverLogs);
          const facts = `${showEntry(entry)} is committed at index ${entry.index}, but is in only ${copies} of ${servers.length} logs`;
          return commitsByMajority && copies > 1 && 2 * copies === servers.length
            ? `${facts}. If half of the servers commit by design, announce "quorums" in the response to hello`
            : facts;
        }),
      ],
    },
    {
      name: 'votes-by-log',
      kind: 'lemma',
      statement:
        'A server votes only for a candidate whose term and log are at least as up-to-date as its own.',
      step: (step) => checkVoteRespectsLog(cluster, step),
    },
    {
      name: 'confirms-match',
      kind: 'lemma',
      statement: 'A server confirms an append only if it has the preceding entry.',
      step: (step) => checkConfirmedAppendMatches(cluster, step),
    },
    {
      name: 'counts-own-term',
      kind: 'lemma',
      statement:
        'A leader commits an entry of an earlier term only together with an entry of its own term, or if every server has the entry.',
      clauses: [
        // Section 5.4.2 of the Raft paper names the exception.
        clause([committed, logs], (record, serverLogs) => {
          const entry = record.findLast(
            (candidate) => candidate.countedBy && countCopies(candidate, serverLogs) < servers.length,
          );
          if (!entry?.countedBy) return undefined;
          return `${entry.countedBy.leader}, the leader of term ${entry.countedBy.term}, commits up to index ${entry.index}, an entry of term ${entry.term}`;
        }),
      ],
    },
    {
      name: 'commit-grows',
      kind: 'lemma',
      statement: 'The commit index of a server falls only in a crash.',
      step: (step) => checkNeverFalls(step, 'commit', 'commit index'),
    },
    {
      name: 'term-grows',
      kind: 'lemma',
      statement: 'The term of a server never falls while the server runs.',
      step: (step) => checkNeverFalls(step, 'term', 'term'),
    },
    createRestartLemma(cluster),
    {
      name: 'log-in-order',
      kind: 'lemma',
      statement:
        'The terms in a log never fall or exceed the current term, and a log reaches up to the commit index.',
      step: (step) => checkLogIsInOrder(cluster, step),
    },
    {
      name: 'leader-has-entries',
      kind: 'lemma',
      statement: 'Every entry of the term of a leader is in the log of that leader.',
      clauses: [
        clause([ledTerms, logs], (terms, serverLogs) => findForeignEntry(servers, terms, serverLogs)),
      ],
    },
    ...createMatchIndexLemmas(cluster),
  ];
}

function checkNeverFalls(
  { actor, event, before, after }: ServerLocalStep,
  field: 'term' | 'commit',
  name: string,
): string | undefined {
  const [from, to] = [before.state[field], after.state[field]];
  return event.type === 'crash' || to >= from
    ? undefined
    : `the ${name} of ${actor} falls from ${from} to ${to}`;
}

/** Checks that a snapshot stands for committed entries, since a state machine starts from the snapshot. */
function checkSnapshot(
  server: string,
  { index, term, commands }: CompactedLog['snapshot'],
  record: CommitRecord,
): string | undefined {
  if (index === 0) return undefined;
  const prefix = record.filter((entry) => entry.index <= index);
  const last = prefix.find((entry) => entry.index === index);
  if (last?.term !== term)
    return `the snapshot of ${server} ends at index ${index} in term ${term}, but ${last ? showEntry(last) : 'nothing'} is committed there`;
  const committedCommands = canonical(prefix.map(({ command }) => command));
  if (!commands || canonical(commands) === committedCommands) return undefined;
  return `the snapshot of ${server} up to index ${index} has the commands ${canonical(commands)}, but ${committedCommands} are committed`;
}

/** Describes an entry that has the term of a current leader, but is not in the log of that leader. */
function findForeignEntry(
  servers: readonly string[],
  ledTerms: readonly (number | null)[],
  logs: readonly CompactedLog[],
): string | undefined {
  for (const [leader, term] of ledTerms.entries()) {
    if (term === null) continue;
    for (const [holder, { snapshot, entries }] of logs.entries()) {
      const firstIndex = snapshot.index + 1;
      const position = entries.findIndex(
        (entry, offset) => entry.term === term && !hasEntry(logs[leader]!, firstIndex + offset, entry),
      );
      if (position >= 0)
        return `${servers[holder]} has ${showEntry(entries[position]!)} at index ${firstIndex + position}, but ${servers[leader]}, the leader of that term, has not`;
    }
  }
  return undefined;
}

const CompiledMessage = z.compile(StandardMessage);

/** Returns the received message in its standard form, if it has the given type and all its standard fields. */
function parseReceived(
  { event }: ServerLocalStep,
  type: StandardMessage['type'],
): StandardMessage | undefined {
  const isStandard =
    event.type === 'receive' && event.message.type === type && z.validate(CompiledMessage, event.message);
  return isStandard ? (event.message as unknown as StandardMessage) : undefined;
}

/** Checks the election restriction (section 5.4.1 of the Raft paper). Repeating a vote is always allowed. */
function checkVoteRespectsLog(cluster: Cluster, step: ServerLocalStep): string | undefined {
  const request = parseReceived(step, 'request-vote');
  if (request?.type !== 'request-vote') return undefined;
  const hasVotedBefore = () =>
    selectSent(step.before, selectVotes).some((votes) =>
      votes.some(([term, candidate]) => term === request.term && candidate === request.from),
    );
  const isGranted = cluster.sentIn(step).some(({ type, granted }) => type === 'vote' && granted !== false);
  if (!isGranted || hasVotedBefore()) return undefined;
  // The log that a request of a past term describes may have been replaced since.
  if (request.term < step.before.state.term)
    return `${step.actor}, in term ${step.before.state.term}, grants the request of ${request.from} from term ${request.term}`;

  const log = cluster.logOf(step.actor, step.before.state);
  const lastIndex = lastIndexOf(log);
  const lastTerm = findTermAt(log, lastIndex) as number;
  const isUpToDate =
    request.lastTerm === lastTerm ? request.lastIndex >= lastIndex : request.lastTerm > lastTerm;
  if (lastIndex === 0 || isUpToDate) return undefined;
  return `${step.actor} votes for ${request.from}, whose log ends at index ${request.lastIndex} in term ${request.lastTerm}; its own ends at index ${lastIndex} in term ${lastTerm}`;
}

/**
 * Checks that a server which confirms an append has the entry that precedes the new entries (section 5.3).
 */
function checkConfirmedAppendMatches(cluster: Cluster, step: ServerLocalStep): string | undefined {
  const request = parseReceived(step, 'append');
  if (request?.type !== 'append') return undefined;
  const { prevIndex, prevTerm } = request;
  const log = cluster.logOf(step.actor, step.before.state);
  // Committed entries match those of every later leader, so a server need not compare them.
  if (prevIndex <= Math.max(step.before.state.commit, log.snapshot.index)) return undefined;
  // With pre-votes, etcd's Raft tells a deposed leader the new term by a success up to index 0, which confirms nothing.
  const isConfirmed = cluster
    .sentIn(step)
    .some(
      ({ type, success, index }) =>
        type === 'appended' && success === true && (index !== 0 || request.term >= step.before.state.term),
    );
  if (!isConfirmed || findTermAt(log, prevIndex) === prevTerm) return undefined;
  return `${step.actor} confirms an append without an entry of term ${prevTerm} at index ${prevIndex}`;
}

function checkLogIsInOrder(
  cluster: Cluster,
  { actor, after: { state } }: ServerLocalStep,
): string | undefined {
  const log = cluster.logOf(actor, state);
  if (state.commit > lastIndexOf(log))
    return `the commit index of ${actor} is ${state.commit}, but its log ends at index ${lastIndexOf(log)}`;
  let { index, term: previousTerm } = log.snapshot;
  for (const { term } of log.entries) {
    index += 1;
    if (term > state.term) return `${actor} is in term ${state.term}, but has an entry of term ${term}`;
    if (term < previousTerm)
      return `in the log of ${actor}, an entry of term ${term} at index ${index} follows an entry of term ${previousTerm}`;
    previousTerm = term;
  }
  return undefined;
}
