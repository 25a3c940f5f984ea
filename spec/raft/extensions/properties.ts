/** One property for each extension, in addition to those of Figure 3. */
import type { Observer } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import { clause, viewOf } from '../../clause.ts';
import { newlySent, sent } from '../../facts.ts';
import type { ExtensionName, RaftTopology } from '../configuration.ts';
import { isSameEntry, type Log, showEntry } from '../log.ts';
import type { RaftMessage } from '../message.ts';
import { byServer, type RaftFact, type RaftFacts, type RaftProperty } from '../properties.ts';
import { isMajorityOf, type ServerEvent, type ServerState } from '../states.ts';

export function extensionProperties(topology: RaftTopology, facts: RaftFacts): RaftProperty[] {
  const of = (extension: ExtensionName, needed: string, property: RaftProperty): RaftProperty =>
    topology.extensions.includes(extension)
      ? property
      : { ...property, clauses: [], notApplicable: `needs ${needed}` };
  return [
    of('memberships', 'membership changes', oneChange(topology, facts)),
    of('snapshots', 'snapshots', snapshotCommitted(topology, facts)),
    of('preVote', 'pre-vote', termPreVoted(topology)),
    of('queries', 'at least 1 query', freshReads),
  ];
}

type Committed = ReturnType<RaftFacts['committed']['combine']>;

/** The entries of a log that no leader has committed. */
const uncommitted = (log: Log, committed: Committed) =>
  log.filter(
    (held, at) => !committed.flat().some(({ index, entry }) => index === at + 1 && isSameEntry(entry, held)),
  );

function oneChange({ servers }: RaftTopology, facts: RaftFacts): RaftProperty {
  return {
    name: 'one-change-at-a-time',
    kind: 'lemma',
    statement: 'A log has at most one membership change that is not committed.',
    clauses: [
      clause([facts.logs, facts.committed], (logs, committed) => {
        const at = logs.findIndex(
          (log) => uncommitted(log, committed).filter(({ members }) => members).length > 1,
        );
        return at < 0 ? undefined : `the log of ${servers[at]} has two uncommitted membership changes`;
      }),
    ],
  };
}

function snapshotCommitted({ servers }: RaftTopology, facts: RaftFacts): RaftProperty {
  const snapshots = byServer('snapshots', servers, ({ state }) => state.log.slice(0, state.snapshot ?? 0));
  return {
    name: 'snapshot-committed',
    kind: 'lemma',
    statement: 'A snapshot includes only committed entries.',
    clauses: [
      clause([snapshots, facts.committed], (all, committed) => {
        const [entry] = all.flatMap((snapshot) => uncommitted(snapshot, committed));
        return entry && `${showEntry(entry)} is in a snapshot, and not committed`;
      }),
    ],
  };
}

function termPreVoted({ servers, memberships }: RaftTopology): RaftProperty {
  const terms = byServer('terms', servers, ({ state }) => state.term);
  const preVotes = byServer('pre-votes', servers, (local) => sent(local, 'pre-vote'));
  const isGranted = (term: number, granted: readonly RaftMessage[]) =>
    servers.some((id) => {
      const voters = granted
        .filter((each) => each.term === term && each.to.includes(id))
        .map(({ from }) => from);
      return memberships.some((members) => isMajorityOf(members, [id, ...voters]));
    });
  return {
    name: 'term-pre-voted',
    kind: 'requirement',
    statement:
      'No term begins without the pre-votes of a majority, so an isolated server cannot raise its term.',
    clauses: [
      clause([terms, preVotes], (all, granted) => {
        const at = all.findIndex((term) => term > 0 && !isGranted(term, granted.flat()));
        return at < 0
          ? undefined
          : `${servers[at]} is in term ${all[at]}, for which no majority has granted pre-votes`;
      }),
    ],
  };
}

interface Freshness {
  /** The highest index that any leader has committed. */
  readonly committed: number;
  /** By server with a pending query: what `committed` was when it accepted the query. */
  readonly due: Readonly<Record<ActorId, number>>;
  readonly stale?: { readonly actor: ActorId; readonly result: number; readonly least: number };
}

interface ClientView {
  readonly actor: ActorId;
  readonly replies: readonly number[];
  readonly results: readonly number[];
  readonly isPending: boolean;
}

/** Records the real-time order of commits and queries, which no server knows. */
export const freshness: Observer<ServerState, RaftMessage, ServerEvent> = {
  name: 'freshness',
  initial: { committed: 0, due: {} } satisfies Freshness,
  label({ actor, before, after }): ClientView | undefined {
    const indices = (type: 'reply' | 'result') => newlySent(before, after, type).map(({ index }) => index);
    const [replies, results] = [indices('reply'), indices('result')];
    const isVisible =
      replies.length + results.length > 0 || before.state.read?.query !== after.state.read?.query;
    return isVisible ? { actor, replies, results, isPending: after.state.read !== undefined } : undefined;
  },
  observe(record, label): Freshness {
    const { committed, due } = record as Freshness;
    const { actor, replies, results, isPending } = label as ClientView;
    const { [actor]: least = committed, ...others } = due;
    const result = results.find((index) => index < least);
    return {
      committed: Math.max(committed, ...replies),
      due: isPending ? { ...others, [actor]: least } : others,
      ...(result !== undefined && { stale: { actor, result, least } }),
    };
  },
};

const observed: RaftFact<Freshness> = viewOf(freshness.name, freshness.name, ({ state }) => state as never);

const freshReads: RaftProperty = {
  name: 'fresh-reads',
  kind: 'requirement',
  statement: 'The result of a query reflects every entry that was committed when the query arrived.',
  clauses: [
    clause(
      [observed],
      ({ stale }) =>
        stale &&
        `${stale.actor} answers a query as of index ${stale.result}, but index ${stale.least} was committed before it arrived`,
    ),
  ],
};
