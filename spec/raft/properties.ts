/** The properties of Raft: the five of Figure 3, and that nothing is applied twice and no term is forgotten. */
import type { Fact, Local, LocalStep, Property } from '../../model-check/index.ts';
import type { ActorId } from '../ballot.ts';
import { clause, needs, viewsOf } from '../clause.ts';
import { sent } from '../facts.ts';
import type { RaftTopology } from './configuration.ts';
import { type Entry, isSameEntry, showEntry } from './log.ts';
import type { RaftMessage } from './message.ts';
import type { ServerEvent, ServerState } from './states.ts';

export type RaftFact<Value> = Fact<ServerState, RaftMessage, Value>;
export type RaftStep = LocalStep<ServerState, RaftMessage, ServerEvent>;
export type RaftProperty = Property<ServerState, RaftMessage, ServerEvent>;

/** An entry with its index. */
export interface Placed {
  readonly index: number;
  readonly entry: Entry;
}

/** A fact with a view of each server. */
export const byServer = <View>(
  name: string,
  servers: readonly ActorId[],
  view: (local: Local<ServerState, RaftMessage>) => View,
) => viewsOf(name, servers, view);

/** The facts that properties read. Replies to clients outlast a crash of the leader that sent them. */
export function raftFactsOf({ servers }: RaftTopology) {
  /** By server, the terms that it has led: it leads, or has sent entries or heartbeats. */
  const led = byServer('led', servers, (local) => {
    const { role, term } = local.state;
    const terms = sent(local, 'append').map((message) => message.term);
    return [...new Set(role === 'leader' ? [...terms, term] : terms)].sort((a, b) => a - b);
  });

  const logs = byServer('logs', servers, ({ state }) => state.log);

  /** By server, the log and the term of one that leads. */
  const leaders = byServer('leaders', servers, ({ state: { role, term, log } }) =>
    role === 'leader' ? { term, log } : null,
  );

  /** What leaders have committed, and in which term. */
  const committed = byServer('committed', servers, (local) =>
    sent(local, 'reply').map(({ term, index, entry }) => ({ term, index, entry })),
  );

  /** What servers have applied: the entries acknowledged to clients, and all up to their commit indices. */
  const applied = byServer('applied', servers, (local): Placed[] => [
    ...sent(local, 'reply').map(({ index, entry }) => ({ index, entry })),
    ...local.state.log.slice(0, local.state.commit).map((entry, at) => ({ index: at + 1, entry })),
  ]);

  return { led, logs, leaders, committed, applied };
}

export type RaftFacts = ReturnType<typeof raftFactsOf>;

export function raftPropertiesOf(topology: RaftTopology, facts: RaftFacts): RaftProperty[] {
  const { servers } = topology;
  const oneLeader = clause([facts.led], (led) => {
    const rivals = leadersOfOneTerm(servers, led);
    return rivals && `${rivals} have both led one term`;
  });
  const complete = clause([facts.committed, facts.leaders], (committed, leaders) => {
    for (const { term, index, entry } of committed.flat()) {
      const at = leaders.findIndex(
        (leader) => leader && leader.term > term && !isSameEntry(leader.log[index - 1], entry),
      );
      if (at >= 0)
        return `${showEntry(entry)} is committed at index ${index} in term ${term}, and ${servers[at]}, the leader of term ${leaders[at]?.term}, does not have it`;
    }
    return undefined;
  });
  const agreed = clause([facts.applied], (applied) => {
    const all = applied.flat();
    for (const { index, entry } of all) {
      const other = all.find((each) => each.index === index && !isSameEntry(each.entry, entry));
      if (other)
        return `${showEntry(entry)} and ${showEntry(other.entry)} are both applied at index ${index}`;
    }
    return undefined;
  });
  const notApplicable = needs(topology.entries >= 1, 'at least 1 entry');
  return [
    {
      name: 'state-machine-safety',
      kind: 'requirement',
      notApplicable,
      statement:
        'If a server has applied a log entry at a given index to its state machine, no other server will ever apply a different log entry for the same index.',
      clauses: [agreed],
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
      clauses: [oneLeader],
    },
    {
      name: 'leader-append-only',
      kind: 'lemma',
      notApplicable,
      statement: 'A leader never overwrites or deletes entries in its log; it only appends new entries.',
      step: overwritten,
    },
    {
      name: 'log-matching',
      kind: 'lemma',
      notApplicable,
      statement:
        'If two logs contain an entry with the same index and term, then the logs are identical in all entries up through the given index.',
      clauses: [clause([facts.logs], (logs) => logMismatch(logs, isSameEntry))],
    },
    {
      name: 'leader-completeness',
      kind: 'lemma',
      notApplicable,
      statement:
        'If a log entry is committed in a given term, then that entry will be present in the logs of the leaders for all higher-numbered terms.',
      clauses: [complete],
    },
  ];
}

/** Two servers that have led the same term, as `s1 and s2`, given the terms that each has led. */
export function leadersOfOneTerm(servers: readonly ActorId[], led: readonly (readonly unknown[])[]) {
  for (const [at, terms] of led.entries()) {
    const other = led.findIndex((others, next) => next > at && others.some((term) => terms.includes(term)));
    if (other > 0) return `${servers[at]} and ${servers[other]}`;
  }
  return undefined;
}

/** A violation of Log Matching in words, if there is one. */
export function logMismatch<E extends Pick<Entry, 'term'>>(
  logs: readonly (readonly E[])[],
  isSame: (one: E, other: E | undefined) => boolean,
): string | undefined {
  for (const [at, log] of logs.entries())
    for (const other of logs.slice(at + 1)) {
      const last = log.findLastIndex((entry, index) => entry.term === other[index]?.term);
      const wrong = log.findIndex((entry, index) => index <= last && !isSame(entry, other[index]));
      if (wrong >= 0)
        return `two logs have an entry of term ${log[last]?.term} at index ${last + 1}, and different ones at index ${wrong + 1}`;
    }
  return undefined;
}

/** The term in a pre-vote is only a proposal. */
const termShownBy = ({ type, term }: RaftMessage) =>
  type === 'request-pre-vote' || type === 'pre-vote' ? 0 : term;

function overwritten({ actor, before, after }: RaftStep): string | undefined {
  if (after.state.role !== 'leader') return undefined;
  const lost = before.state.log.find((entry, at) => !isSameEntry(entry, after.state.log[at]));
  return lost && `${actor} leads term ${after.state.term}, and deletes ${showEntry(lost)}`;
}
