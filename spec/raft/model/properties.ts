/**
 * The safety properties of Raft: the five of Figure 3 of the paper, and two more, which say that no entry is
 * applied twice and that no term is forgotten.
 */
import type { Fact, Local, LocalStep, Property } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import { sent, sentValues } from '../../model/facts.ts';
import { clause, notApplicableUnless, viewsOf } from '../../shared/clause.ts';
import { type Entry, isSameEntry, showEntry } from '../log.ts';
import type { RaftMessage } from '../message.ts';
import type { ServerEvent, ServerState } from '../states.ts';
import type { RaftTopology } from './configuration.ts';

export type RaftFact<Value> = Fact<ServerState, RaftMessage, Value>;
export type RaftStep = LocalStep<ServerState, RaftMessage, ServerEvent>;
export type RaftProperty = Property<ServerState, RaftMessage, ServerEvent>;

/** An entry with its index. */
export interface IndexedEntry {
  readonly index: number;
  readonly entry: Entry;
}

/** Creates a fact whose value is a list with one view of each server, in the order of `servers`. */
export const perServerFact = <View>(
  name: string,
  servers: readonly ActorId[],
  view: (local: Local<ServerState, RaftMessage>) => View,
) => viewsOf(name, servers, view);

const selectTermOfAppend = ({ type, term }: RaftMessage) => (type === 'append' ? term : undefined);

/**
 * Returns the facts that the properties read. Commits are derived from the replies sent to clients, because
 * those messages survive a crash of the leader.
 */
export function raftFactsOf({ servers }: RaftTopology) {
  /**
   * The terms that each server has led: the term it leads now, and all terms in which it sent AppendEntries.
   */
  const led = perServerFact('led', servers, (local) => {
    const { role, term } = local.state;
    const terms = sentValues(local, selectTermOfAppend);
    return [...new Set(role === 'leader' ? [...terms, term] : terms)].sort((a, b) => a - b);
  });

  const logs = perServerFact('logs', servers, ({ state }) => state.log);

  /** The term and log of each server that is a leader, and null for the other servers. */
  const leaders = perServerFact('leaders', servers, ({ state: { role, term, log } }) =>
    role === 'leader' ? { term, log } : null,
  );

  /** The entries that each server has committed as a leader, with the term in which it committed them. */
  const committed = perServerFact('committed', servers, (local) =>
    sent(local, 'reply').map(({ term, index, entry }) => ({ term, index, entry })),
  );

  /** The entries that each server has applied: all up to its commit index, and all that it has replied to. */
  const applied = perServerFact('applied', servers, (local): IndexedEntry[] => [
    ...sent(local, 'reply').map(({ index, entry }) => ({ index, entry })),
    ...local.state.log.slice(0, local.state.commit).map((entry, offset) => ({ index: offset + 1, entry })),
  ]);

  return { led, logs, leaders, committed, applied };
}

export type RaftFacts = ReturnType<typeof raftFactsOf>;

export function raftPropertiesOf(topology: RaftTopology, facts: RaftFacts): RaftProperty[] {
  const { servers } = topology;
  const electionSafety = clause([facts.led], (led) => {
    const rivals = findLeadersOfSameTerm(servers, led);
    return rivals && `${rivals} have both led the same term`;
  });
  const leaderCompleteness = clause([facts.committed, facts.leaders], (committed, leaders) => {
    for (const { term, index, entry } of committed.flat()) {
      const position = leaders.findIndex(
        (leader) => leader && leader.term > term && !isSameEntry(leader.log[index - 1], entry),
      );
      if (position >= 0)
        return `${showEntry(entry)} is committed at index ${index} in term ${term}, but ${servers[position]}, the leader of term ${leaders[position]?.term}, does not have it`;
    }
    return undefined;
  });
  const stateMachineSafety = clause([facts.applied], (applied) => {
    const allApplied = applied.flat();
    for (const { index, entry } of allApplied) {
      const conflict = allApplied.find(
        (candidate) => candidate.index === index && !isSameEntry(candidate.entry, entry),
      );
      if (conflict)
        return `${showEntry(entry)} and ${showEntry(conflict.entry)} are both applied at index ${index}`;
    }
    return undefined;
  });
  const notApplicable = notApplicableUnless(topology.entries >= 1, 'at least 1 entry');
  return [
    {
      name: 'state-machine-safety',
      kind: 'requirement',
      notApplicable,
      statement:
        'If a server has applied a log entry at a given index to its state machine, no other server will ever apply a different log entry for the same index.',
      clauses: [stateMachineSafety],
    },
    {
      name: 'applied-once',
      kind: 'requirement',
      notApplicable,
      statement:
        'A server applies each entry once, until it restarts: its commit index "increases monotonically" (Figure 2).',
      step: ({ actor, event, before, after }) =>
        event.type !== 'crash' && after.state.commit < before.state.commit
          ? `the commit index of ${actor} falls from ${before.state.commit} to ${after.state.commit}`
          : undefined,
    },
    {
      name: 'latest-term',
      kind: 'lemma',
      statement: 'The term of a server is the "latest term server has seen" (Figure 2), also after a crash.',
      step: ({ actor, event, before, after }) => {
        const seen = Math.max(before.state.term, event.type === 'receive' ? termShownBy(event.message) : 0);
        return after.state.term < seen
          ? `${actor} has seen term ${seen}, and is in term ${after.state.term}`
          : undefined;
      },
    },
    {
      name: 'election-safety',
      kind: 'lemma',
      statement: 'At most one leader can be elected in a given term.',
      clauses: [electionSafety],
    },
    {
      name: 'leader-append-only',
      kind: 'lemma',
      notApplicable,
      statement: 'A leader never overwrites or deletes entries in its log; it only appends new entries.',
      step: findDeletedEntry,
    },
    {
      name: 'log-matching',
      kind: 'lemma',
      notApplicable,
      statement:
        'If two logs contain an entry with the same index and term, then the logs are identical in all entries up through the given index.',
      clauses: [clause([facts.logs], (logs) => findLogMismatch(logs, isSameEntry))],
    },
    {
      name: 'leader-completeness',
      kind: 'lemma',
      notApplicable,
      statement:
        'If a log entry is committed in a given term, then that entry will be present in the logs of the leaders for all higher-numbered terms.',
      clauses: [leaderCompleteness],
    },
  ];
}

/**
 * Returns two servers that have led the same term, as `s1 and s2`, or undefined if there are none. `led`
 * lists the terms that each server has led, in the order of `servers`.
 */
function findLeadersOfSameTerm(servers: readonly ActorId[], led: readonly (readonly unknown[])[]) {
  for (const [first, terms] of led.entries()) {
    const second = led.findIndex(
      (otherTerms, position) => position > first && otherTerms.some((term) => terms.includes(term)),
    );
    if (second > 0) return `${servers[first]} and ${servers[second]}`;
  }
  return undefined;
}

/** Describes a violation of Log Matching among the logs, or returns undefined if there is none. */
export function findLogMismatch<E extends Pick<Entry, 'term'>>(
  logs: readonly (readonly E[])[],
  isSame: (left: E, right: E | undefined) => boolean,
): string | undefined {
  for (const [position, log] of logs.entries())
    for (const otherLog of logs.slice(position + 1)) {
      const lastSameTerm = log.findLastIndex((entry, index) => entry.term === otherLog[index]?.term);
      const firstDifference = log.findIndex(
        (entry, index) => index <= lastSameTerm && !isSame(entry, otherLog[index]),
      );
      if (firstDifference >= 0)
        return `two logs have an entry of term ${log[lastSameTerm]?.term} at index ${lastSameTerm + 1}, but different entries at index ${firstDifference + 1}`;
    }
  return undefined;
}

/**
 * Returns the term that a message proves to have started, or 0. The term in a pre-vote is only a proposal.
 */
const termShownBy = ({ type, term }: RaftMessage) =>
  type === 'request-pre-vote' || type === 'pre-vote' ? 0 : term;

/** Describes a violation of Leader Append-Only in a step, or returns undefined if there is none. */
function findDeletedEntry({ actor, before, after }: RaftStep): string | undefined {
  if (after.state.role !== 'leader') return undefined;
  const lost = before.state.log.find((entry, offset) => !isSameEntry(entry, after.state.log[offset]));
  return lost && `${actor} leads term ${after.state.term}, and deletes ${showEntry(lost)}`;
}
