/** One property for each extension of Raft, in addition to the properties of Figure 3 of the paper. */
import type { Observer } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import { newlySent, sent } from '../../model/facts.ts';
import { clause, viewOf } from '../../shared/clause.ts';
import { isSameEntry, type Log, showEntry } from '../log.ts';
import type { RaftMessage } from '../message.ts';
import { isMajorityOf, type ServerEvent, type ServerState } from '../states.ts';
import type { ExtensionName, RaftTopology } from './configuration.ts';
import { perServerFact, type RaftFact, type RaftFacts, type RaftProperty } from './properties.ts';

/** Returns the properties of all extensions, and marks those of disabled extensions as not applicable. */
export function extensionProperties(topology: RaftTopology, facts: RaftFacts): RaftProperty[] {
  const ifEnabled = (extension: ExtensionName, needed: string, property: RaftProperty): RaftProperty =>
    topology.extensions.includes(extension)
      ? property
      : { ...property, clauses: [], notApplicable: `needs ${needed}` };
  return [
    ifEnabled('memberships', 'membership changes', oneChangeAtATime(topology, facts)),
    ifEnabled('snapshots', 'snapshots', snapshotCommitted(topology, facts)),
    ifEnabled('preVote', 'pre-vote', termPreVoted(topology)),
    ifEnabled('queries', 'at least 1 query', freshReads),
  ];
}

type Committed = ReturnType<RaftFacts['committed']['combine']>;

/** Returns the entries of a log that no leader has committed. */
const uncommittedEntries = (log: Log, committed: Committed) =>
  log.filter(
    (held, offset) =>
      !committed.flat().some(({ index, entry }) => index === offset + 1 && isSameEntry(entry, held)),
  );

function oneChangeAtATime({ servers }: RaftTopology, facts: RaftFacts): RaftProperty {
  return {
    name: 'one-change-at-a-time',
    kind: 'lemma',
    statement: 'A log has at most one membership change that is not committed.',
    clauses: [
      clause([facts.logs, facts.committed], (logs, committed) => {
        const position = logs.findIndex(
          (log) => uncommittedEntries(log, committed).filter(({ members }) => members).length > 1,
        );
        return position < 0
          ? undefined
          : `the log of ${servers[position]} has two uncommitted membership changes`;
      }),
    ],
  };
}

function snapshotCommitted({ servers }: RaftTopology, facts: RaftFacts): RaftProperty {
  const snapshots = perServerFact('snapshots', servers, ({ state }) =>
    state.log.slice(0, state.snapshot ?? 0),
  );
  return {
    name: 'snapshot-committed',
    kind: 'lemma',
    statement: 'A snapshot includes only committed entries.',
    clauses: [
      clause([snapshots, facts.committed], (prefixes, committed) => {
        const [entry] = prefixes.flatMap((snapshot) => uncommittedEntries(snapshot, committed));
        return entry && `${showEntry(entry)} is in a snapshot, and not committed`;
      }),
    ],
  };
}

function termPreVoted({ servers, memberships }: RaftTopology): RaftProperty {
  const terms = perServerFact('terms', servers, ({ state }) => state.term);
  const preVotes = perServerFact('pre-votes', servers, (local) => sent(local, 'pre-vote'));
  const isGranted = (term: number, granted: readonly RaftMessage[]) =>
    servers.some((id) => {
      const voters = granted
        .filter((preVote) => preVote.term === term && preVote.to.includes(id))
        .map(({ from }) => from);
      return memberships.some((members) => isMajorityOf(members, [id, ...voters]));
    });
  return {
    name: 'term-pre-voted',
    kind: 'requirement',
    statement:
      'No term starts without the pre-votes of a majority, so an isolated server cannot raise its term.',
    clauses: [
      clause([terms, preVotes], (currentTerms, granted) => {
        const position = currentTerms.findIndex((term) => term > 0 && !isGranted(term, granted.flat()));
        return position < 0
          ? undefined
          : `${servers[position]} is in term ${currentTerms[position]}, for which no majority has granted pre-votes`;
      }),
    ],
  };
}

/** The record that the `freshness` observer keeps. */
interface Freshness {
  /** The highest index that any leader has committed. */
  readonly committed: number;
  /**
   * The lowest index that each pending query's result may have, keyed by server: the value of `committed`
   * when the server accepted the query.
   */
  readonly due: Readonly<Record<ActorId, number>>;
  /** Set after a stale result: the server, the index of its result, and the lowest permitted index. */
  readonly stale?: { readonly actor: ActorId; readonly result: number; readonly least: number };
}

/** The part of a step that clients can see. */
interface FreshnessLabel {
  readonly actor: ActorId;
  /** The indices of the entries that the server commits in the step. */
  readonly replies: readonly number[];
  /** The indices as of which the server answers queries in the step. */
  readonly results: readonly number[];
  /** Whether the server has a pending query after the step. */
  readonly isPending: boolean;
}

/** Records the real-time order of commits and queries, which no server knows. */
export const freshnessObserver: Observer<ServerState, RaftMessage, ServerEvent> = {
  name: 'freshness',
  initial: { committed: 0, due: {} } satisfies Freshness,
  label({ actor, before, after }): FreshnessLabel | undefined {
    const indices = (type: 'reply' | 'result') => newlySent(before, after, type).map(({ index }) => index);
    const replies = indices('reply');
    const results = indices('result');
    const isVisible =
      replies.length + results.length > 0 || before.state.read?.query !== after.state.read?.query;
    return isVisible ? { actor, replies, results, isPending: after.state.read !== undefined } : undefined;
  },
  observe(record, label): Freshness {
    const { committed, due } = record as Freshness;
    const { actor, replies, results, isPending } = label as FreshnessLabel;
    // A query that is not yet in `due` has just arrived, so it must reflect everything committed so far.
    const { [actor]: least = committed, ...otherDue } = due;
    const result = results.find((index) => index < least);
    return {
      committed: Math.max(committed, ...replies),
      due: isPending ? { ...otherDue, [actor]: least } : otherDue,
      ...(result !== undefined && { stale: { actor, result, least } }),
    };
  },
};

const freshnessRecord: RaftFact<Freshness> = viewOf(
  freshnessObserver.name,
  freshnessObserver.name,
  ({ state }) => state as never,
);

const freshReads: RaftProperty = {
  name: 'fresh-reads',
  kind: 'requirement',
  statement: 'The result of a query reflects every entry that was committed when the query arrived.',
  clauses: [
    clause(
      [freshnessRecord],
      ({ stale }) =>
        stale &&
        `${stale.actor} answers a query as of index ${stale.result}, but index ${stale.least} was committed before it arrived`,
    ),
  ],
};
