import type { Configuration } from './configuration.ts';

/**
 * A server's Raft log, as far as a trace reveals it: the terms of the entries, and the configuration after
 * each.
 *
 * A log is an immutable linked list from its end to its start. One *link* stands for consecutive entries with
 * the same term and configuration, and logs share their links. Memory therefore grows with the number of
 * terms and reconfigurations, not with the number of entries.
 */
export interface Log {
  /** The index of the last entry; 0 if the log is empty. */
  readonly lastIndex: number;
  /** The term of the entries of this link. */
  readonly term: number;
  /**
   * Whether the entries predate the trace, or a restart has left open which entries they are. If so, `term` is
   * only an upper bound on their terms.
   */
  readonly isTermUpperBound?: boolean;
  /** Whether the entries of this link might include configuration changes that are not known. */
  readonly mayHideReconfigurations?: boolean;
  /** The configuration that results from the entries up to and including this link. */
  readonly configuration: Configuration;
  /** The log that precedes the entries of this link. */
  readonly previousLink?: Log;
}

export const emptyLog = (configuration: Configuration = []): Log => ({
  lastIndex: 0,
  term: 0,
  configuration,
});

/** Returns the log extended up to `index` with entries of `term`. */
export function extendLog(log: Log, term: number, index: number): Log {
  if (index === log.lastIndex) return log;
  if (term === log.term && !log.isTermUpperBound) return { ...log, lastIndex: index };
  return { lastIndex: index, term, configuration: log.configuration, previousLink: log };
}

/** Returns the log extended by one entry that changes the configuration. */
export const appendConfiguration = (log: Log, term: number, configuration: Configuration): Log => ({
  lastIndex: log.lastIndex + 1,
  term,
  configuration,
  previousLink: log,
});

/** Returns the prefix of the log that ends at `index`, or the whole log if the log is shorter. */
export function truncateLog(log: Log, index: number): Log {
  let link = log;
  while (link.previousLink && index <= link.previousLink.lastIndex) link = link.previousLink;
  return index < link.lastIndex ? { ...link, lastIndex: index } : link;
}

const mayHaveTerm = ({ term, isTermUpperBound }: Log, wantedTerm: number) =>
  isTermUpperBound ? wantedTerm <= term : wantedTerm === term;

/**
 * Returns whether the entry at `index` has the given term, or might have it because the entry predates the
 * trace. Index 0 has term 0 in every log.
 */
export function hasTerm(log: Log, index: number, term: number): boolean {
  if (index === 0) return term === 0;
  const link = truncateLog(log, index);
  return link.lastIndex === index && mayHaveTerm(link, term);
}

/**
 * Returns whether two logs have, or might have, the same entry at `index`. By Raft's Log Matching property,
 * comparing the terms is enough.
 */
export function hasSameEntryAt(log: Log, otherLog: Log, index: number): boolean {
  if (index === 0) return true;
  const a = truncateLog(log, index);
  const b = truncateLog(otherLog, index);
  return a.lastIndex === b.lastIndex && (mayHaveTerm(a, b.term) || mayHaveTerm(b, a.term));
}

/**
 * Returns a follower's log after it accepts the sender's entries up to `lastIndex`. A log that already has
 * those entries stays unchanged, and so keeps any later entries.
 */
export const mergeLogs = (log: Log, senderLog: Log, lastIndex: number): Log =>
  hasSameEntryAt(log, senderLog, lastIndex) ? log : truncateLog(senderLog, lastIndex);

/** Returns the last index at which two logs have, or might have, the same entry. */
export function findLastCommonIndex(log: Log, otherLog: Log): number {
  let index = Math.min(log.lastIndex, otherLog.lastIndex);
  let a = log;
  let b = otherLog;
  while (!hasSameEntryAt(a, b, index)) {
    a = truncateLog(a, index);
    b = truncateLog(b, index);
    index = Math.max(a.previousLink?.lastIndex ?? 0, b.previousLink?.lastIndex ?? 0);
  }
  return index;
}
