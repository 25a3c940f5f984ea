/** The properties of external Raft servers. The lemmas fail some steps before the requirement, and identify the bug. */
import type { Local, LocalStep, Observer, Property } from '../../../model-check/index.ts';
import { clause, predicate, viewOf, viewsOf } from '../../../spec/clause.ts';
import type { RaftTopology } from '../../../spec/raft/configuration.ts';
import { isUpToDate } from '../../../spec/raft/election.ts';
import { leadersOfOneTerm, logMismatch } from '../../../spec/raft/properties.ts';
import type { RaftServerState } from '../programs/protocol.ts';
import { logOf, standard } from './messages.ts';

export type Entry = RaftServerState['log'][number];

/** A message of a server. Its format is free, except for the optional fields that properties read. */
export interface ServerMessage {
  readonly from: string;
  readonly to: readonly string[];
  readonly type?: unknown;
  readonly term?: unknown;
  readonly granted?: unknown;
  readonly success?: unknown;
  readonly index?: unknown;
  readonly prevIndex?: unknown;
  readonly entries?: unknown;
  readonly commit?: unknown;
}

export type ServerEvent =
  | { readonly type: 'time-out' }
  | { readonly type: 'command'; readonly command: string };

type ServerLocal = Local<RaftServerState, ServerMessage>;
type Step = LocalStep<RaftServerState, ServerMessage, ServerEvent>;
type ServerProperty = Property<RaftServerState, ServerMessage, ServerEvent>;

const show = ({ term, command }: Entry) => `${JSON.stringify(command)} of term ${term}`;
const isSame = (one: Entry | undefined, other: Entry | undefined) =>
  one !== undefined && other !== undefined && show(one) === show(other);

/** By index, from 1 on, the different entries that servers have known to be committed. */
type Committed = readonly (readonly Entry[])[];

const committedBy = ({ log, commit }: RaftServerState) => log.slice(0, commit);

/** Remembers what was committed: a crash must not undo it. */
export const history: Observer<RaftServerState, ServerMessage, ServerEvent> = {
  name: 'committed',
  initial: [],
  label({ before, after }) {
    const [old, now] = [committedBy(before.state), committedBy(after.state)];
    const isNew = now.some((entry, at) => !isSame(entry, old[at]));
    return isNew ? now.map(({ term, command }) => ({ term, command })) : undefined;
  },
  observe(record, label) {
    const [known, now] = [record as Committed, label as readonly Entry[]];
    return Array.from({ length: Math.max(known.length, now.length) }, (_, at) => {
      const entries = known[at] ?? [];
      const entry = now[at];
      if (!entry || entries.some((each) => isSame(each, entry))) return entries;
      return [...entries, entry].sort((a, b) => (show(a) < show(b) ? -1 : 1));
    });
  },
};

function factsOf(servers: readonly string[]) {
  const ofEach = <View>(name: string, view: (local: ServerLocal) => View) => viewsOf(name, servers, view);
  return {
    committed: viewOf('committed', history.name, ({ state }: ServerLocal) => state as unknown as Committed),
    logs: ofEach('logs', ({ state }) => state.log.map(({ term, command }) => ({ term, command }))),
    commits: ofEach('commits', ({ state }) => state.commit),
    leads: ofEach('leads', ({ state: { role, term } }) => (role === 'leader' ? term : null)),
    /** The terms that each has led, as far as its messages show. */
    led: ofEach('led', ({ state: { role, term }, sent }) => {
      const terms = sent.filter(({ type }) => type === 'append').map((message) => message.term);
      return [...new Set(role === 'leader' ? [...terms, term] : terms)].sort();
    }),
    /** The votes of each, as far as its messages show: `[term, candidate]`. */
    votes: ofEach('votes', ({ sent }) =>
      sent.flatMap(({ type, from, to, term, granted }) => {
        if (type === 'request-vote') return [[term, from] as const];
        return type === 'vote' && granted !== false ? to.map((candidate) => [term, candidate] as const) : [];
      }),
    ),
  };
}

export function raftPropertiesOf(servers: readonly string[]): ServerProperty[] {
  const { committed, logs, led, votes } = factsOf(servers);
  const majority = Math.floor(servers.length / 2) + 1;
  return [
    {
      name: 'state-machine-safety',
      kind: 'requirement',
      statement: 'No two different entries are ever committed at one index, crashes included.',
      clauses: [
        clause([committed], (record) => {
          const at = record.findIndex((entries) => entries.length > 1);
          if (at < 0) return undefined;
          return `at index ${at + 1}, ${record[at]?.map(show).join(' and ')} are committed`;
        }),
      ],
    },
    {
      name: 'one-vote',
      kind: 'lemma',
      statement: 'A server votes once in a term, crashes included.',
      clauses: [
        clause([votes], (each) => {
          for (const [at, own] of each.entries())
            for (const [term, candidate] of own) {
              const other = own.find((vote) => vote[0] === term && vote[1] !== candidate);
              if (other)
                return `${servers[at]} votes for ${candidate} and for ${other[1]} in term ${String(term)}`;
            }
          return undefined;
        }),
      ],
    },
    {
      name: 'one-leader',
      kind: 'lemma',
      statement: 'A term has one leader at most.',
      clauses: [
        clause([led], (each) => {
          const rivals = leadersOfOneTerm(servers, each);
          return rivals && `${rivals} lead the same term`;
        }),
      ],
    },
    {
      name: 'log-matching',
      kind: 'lemma',
      statement: 'Two logs with an entry of one term at an index are the same up to it.',
      clauses: [clause([logs], (each) => logMismatch(each, isSame))],
    },
    {
      name: 'majority-keeps',
      kind: 'lemma',
      statement: 'A committed entry stays in the logs of a majority.',
      clauses: [
        clause([committed, logs], (record, each) => {
          for (const [at, entries] of record.entries())
            for (const entry of entries) {
              const copies = each.filter((log) => isSame(log[at], entry)).length;
              if (copies < majority)
                return `${show(entry)} is committed at index ${at + 1}, and in ${copies} of ${servers.length} logs`;
            }
          return undefined;
        }),
      ],
    },
    {
      name: 'votes-by-log',
      kind: 'lemma',
      statement: 'A server votes only for a candidate whose log is at least as up-to-date as its own.',
      step: votesForOlderLog,
    },
    {
      name: 'confirms-match',
      kind: 'lemma',
      statement: 'A server confirms an append only if it has the preceding entry.',
      step: confirmsMismatch,
    },
    {
      name: 'counts-own-term',
      kind: 'lemma',
      statement: 'A leader commits entries of earlier terms only together with one of its own.',
      step: countsOther,
    },
    {
      name: 'commit-grows',
      kind: 'lemma',
      statement: 'The commit index of a server falls only in a crash.',
      step: ({ actor, event, before: { state: old }, after: { state } }) =>
        event.type === 'crash' || state.commit >= old.commit
          ? undefined
          : `the commit index of ${actor} falls from ${old.commit} to ${state.commit}`,
    },
  ];
}

/** The request that a step receives, if it sends a new positive reply of this type. */
function granted({ event, before, after }: Step, reply: 'vote' | 'appended') {
  if (event.type !== 'receive' || after.sent.length === before.sent.length) return undefined;
  const replies = ({ sent }: Step['after']) =>
    sent.filter((message) => message.type === reply && (reply === 'vote' || message.success === true)).length;
  return replies(after) > replies(before) ? standard([event.message])[0] : undefined;
}

function votesForOlderLog(step: Step): string | undefined {
  const request = granted(step, 'vote');
  const log = logOf(step.before.state);
  if (request?.type !== 'request-vote' || log.length === 0 || isUpToDate(request, log)) return undefined;
  return `${step.actor} votes for ${request.from}, whose log ends at index ${request.lastIndex} in term ${request.lastTerm}; its own ends at index ${log.length} in term ${log.at(-1)?.term}`;
}

function confirmsMismatch(step: Step): string | undefined {
  const request = granted(step, 'appended');
  if (request?.type !== 'append' || request.prevIndex <= step.before.state.commit) return undefined;
  const { prevIndex, prevTerm } = request;
  if (step.before.state.log[prevIndex - 1]?.term === prevTerm) return undefined;
  return `${step.actor} confirms an append without an entry of term ${prevTerm} at index ${prevIndex}`;
}

function countsOther({ actor, event, before: { state: old }, after: { state } }: Step): string | undefined {
  const leads = old.role === 'leader' && state.role === 'leader' && old.term === state.term;
  if (event.type === 'crash' || !leads || state.commit <= old.commit) return undefined;
  const last = state.log[state.commit - 1];
  if (last?.term === state.term) return undefined;
  return `${actor}, the leader of term ${state.term}, commits up to index ${state.commit}, an entry of term ${last?.term}`;
}

/** Coverage goals, so that properties do not hold vacuously of servers that do nothing. */
export function raftGoalsOf({ servers, campaigns, entries }: RaftTopology) {
  const candidates = servers.filter((id) => campaigns[id] !== 0).length;
  const { leads, commits } = factsOf(servers);
  return [
    {
      name: 'elected',
      statement: 'A server is elected.',
      state: predicate([leads], (terms) => terms.some((term) => term !== null)),
    },
    {
      name: 'committed',
      statement: 'An entry is committed.',
      notApplicable: entries > 0 ? undefined : 'needs a command',
      state: predicate([commits], (all) => all.some((commit) => commit > 0)),
    },
    {
      name: 'caught-up',
      statement: 'A follower receives a missing entry from a later leader.',
      notApplicable:
        servers.length > 2 && candidates > 1 && entries > 1
          ? undefined
          : 'needs 3 servers, 2 candidates and 2 entries',
      step: ({ before, after: { state } }: Step) =>
        state.log.slice(before.state.log.length).some(({ term }) => term < state.term),
    },
  ];
}
