/**
 * The observers of external Raft servers. A server may forget its commit index and its role, and may compact
 * its log, so the properties cannot rely on the servers' current states alone.
 */
import type { Observer } from '../../../model-check/index.ts';
import { canonical, isSameJson, sortDistinct } from '../../../model-check/internal.ts';
import { isForwarded } from '../programs/forwarding.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import {
  type Cluster,
  type CompactedLog,
  type ExternalServerEvent,
  entryAt,
  findTermAt,
  type ServerLocalStep,
  type ServerLogEntry,
  type ServerMessage,
} from './cluster.ts';

type ServerObserver = Observer<RaftServerState, ServerMessage, ExternalServerEvent>;

export const COMMIT_OBSERVER = 'committed';
export const LEADER_OBSERVER = 'leaders';

export const showEntry = ({ term, command }: ServerLogEntry) => `${canonical(command)} of term ${term}`;
export const isSameEntry = (entryA?: ServerLogEntry, entryB?: ServerLogEntry) =>
  entryA !== undefined && entryA.term === entryB?.term && isSameJson(entryA.command, entryB.command);

export interface CommittedEntry extends ServerLogEntry {
  readonly index: number;
  /** The leader that was the first to commit the entry, if it did so without an entry of its own term. */
  readonly countedBy?: { readonly leader: string; readonly term: number };
}

/**
 * The distinct entries that any server has ever considered committed, sorted by index. With correct servers,
 * there is exactly one entry for each index up to the highest.
 */
export type CommitRecord = readonly CommittedEntry[];

/** The terms that have had a leader, each with that leader. */
export type LeaderRecord = readonly (readonly [term: number, leader: string])[];

/** Returns the entries that a server considers committed after a step, but did not before the step. */
function listNewlyCommitted(cluster: Cluster, { actor, event, before, after }: ServerLocalStep) {
  const oldLog = cluster.logOf(actor, before.state);
  const log = cluster.logOf(actor, after.state);
  if (log === oldLog && after.state.commit === before.state.commit) return [];
  const { snapshot } = log;
  const { role, term } = after.state;
  // A step may commit entries and compact them at once. They are then found in the log before the step.
  const isOwnSnapshot = findTermAt(oldLog, snapshot.index) === snapshot.term;
  const commit = Math.max(after.state.commit, snapshot.index);
  const isCounted = role === 'leader' && event.type !== 'crash' && findTermAt(log, commit) !== term;

  const committed: CommittedEntry[] = [];
  for (let index = 1; index <= Math.min(commit, snapshot.index + log.entries.length); index++) {
    const entry = entryAt(log, index) ?? (isOwnSnapshot ? entryAt(oldLog, index) : undefined);
    if (!entry || (index <= before.state.commit && isSameEntry(entry, entryAt(oldLog, index)))) continue;
    committed.push({ index, ...entry, ...(isCounted && { countedBy: { leader: actor, term } }) });
  }
  return committed;
}

/** Returns the observers that keep the `CommitRecord` and the `LeaderRecord`. */
export function createServerObservers(cluster: Cluster): ServerObserver[] {
  const commits: ServerObserver = {
    name: COMMIT_OBSERVER,
    initial: [],
    label(step) {
      const committed = listNewlyCommitted(cluster, step);
      return committed.length > 0 ? committed : undefined;
    },
    observe(record, label) {
      const known = record as CommitRecord;
      const added = (label as CommitRecord).filter(
        (entry) => !known.some((other) => other.index === entry.index && isSameEntry(other, entry)),
      );
      if (added.length === 0) return known;
      // Sorting makes the record independent of the order in which the entries were committed.
      return [...known, ...added].sort((a, b) => a.index - b.index || (showEntry(a) < showEntry(b) ? -1 : 1));
    },
  };
  const leaders: ServerObserver = {
    name: LEADER_OBSERVER,
    initial: [],
    label(step) {
      const [before, after] = [step.before.state, step.after.state];
      const terms: unknown[] = [];
      const addTerm = (term: unknown) => {
        const hasLedBefore = before.role === 'leader' && term === before.term;
        if (!hasLedBefore && !terms.includes(term)) terms.push(term);
      };
      // A server that sends an append acts as the leader of the append's term, whatever role it reports.
      for (const message of cluster.sentIn(step))
        if (message.type === 'append' && Number.isInteger(message.term) && !isForwarded(message))
          addTerm(message.term);
      if (after.role === 'leader') addTerm(after.term);
      return terms.length > 0 ? terms.map((term) => [term, step.actor]) : undefined;
    },
    observe(record, label) {
      return sortDistinct([...(record as LeaderRecord), ...(label as LeaderRecord)]);
    },
  };
  return [commits, leaders];
}

/**
 * Returns a log from index 1 on, with the committed entries in place of the snapshot. State Machine Safety
 * checks that the snapshot stands for exactly these entries.
 */
export function expandLog(
  { snapshot, entries }: CompactedLog,
  record: CommitRecord,
): readonly ServerLogEntry[] {
  if (snapshot.index === 0) return entries;
  const compacted = Array<ServerLogEntry>(snapshot.index).fill({ term: snapshot.term, command: null });
  for (const entry of record.toReversed())
    if (entry.index <= snapshot.index) compacted[entry.index - 1] = entry;
  return [...compacted, ...entries];
}
