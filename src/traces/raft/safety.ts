/**
 * Checks two safety properties of Raft across all servers: a term has at most one leader, and all servers
 * commit the same entry at an index (Election Safety and State Machine Safety in Figure 3 of the paper).
 *
 * The checks believe what each server reports, and share no code or state with the rules. They therefore go
 * on after a line is refused, and notice what a mistake in the rules would let pass. Only the order of each
 * server's own lines matters. An entry is identified by its index and its term.
 */
import { findFirstIndex } from '../../histories/positions.ts';
import type { TraceReport } from '../report.ts';
import type { NumberedLine } from '../run.ts';
import type { FactLine, Message, State } from './facts.ts';

type Contradiction = TraceReport['contradictions'][number];

/** Consecutive entries of one term, from the index `first` to the index `last`. */
interface Span {
  readonly first: number;
  readonly last: number;
  readonly term: number;
}

/** The entries of a log whose terms are known, as a list from the end of the log. The list may have gaps. */
type KnownEntries = (Span & { readonly before: KnownEntries }) | undefined;

interface Witness {
  readonly server: string;
  readonly place: string;
}

interface Leader extends Witness {
  /** The index of the last entry that may be of an earlier term. The leader created all later entries. */
  readonly inheritedIndex: number;
  readonly inherited: KnownEntries;
}

interface Observed {
  state: State | undefined;
  entries: KnownEntries;
  /** The index up to which the server's committed entries have been compared with those of all servers. */
  comparedIndex: number;
}

function keepUpTo(entries: KnownEntries, index: number): KnownEntries {
  let span = entries;
  while (span && span.first > index) span = span.before;
  return span && span.last > index ? { ...span, last: index } : span;
}

function findTerm(entries: KnownEntries, index: number): number | undefined {
  const span = keepUpTo(entries, index);
  return span?.last === index ? span.term : undefined;
}

export class SafetyMonitor {
  /** The first contradiction of each property. */
  readonly contradictions: Contradiction[] = [];
  private readonly reportsDurableState: boolean;
  private readonly servers = new Map<string, Observed>();
  private readonly leaderByTerm = new Map<number, Leader>();
  /** The committed entries, as disjoint spans in ascending order, each with a server that has committed it. */
  private readonly committed: (Span & Witness)[] = [];

  /** @param reportsDurableState whether the state that a line reports is already on disk */
  constructor(reportsDurableState: boolean) {
    this.reportsDurableState = reportsDurableState;
  }

  observe(line: NumberedLine<FactLine>): void {
    const { actor, facts } = line.content;
    const server = this.servers.getOrInsertComputed(actor, () => ({
      state: undefined,
      entries: undefined,
      comparedIndex: 0,
    }));
    for (const fact of facts) {
      if (fact.type === 'start') {
        server.state = undefined;
        // The disk may still have entries that the server had replaced in memory.
        if (!this.reportsDurableState) server.entries = undefined;
      } else if (fact.type === 'state') this.observeState(server, fact.state, line);
      else if (fact.type === 'receive') this.observeReceipt(server, fact.message);
      else if (fact.type === 'send') this.observeSending(server, fact.message);
    }
    this.compareCommitted(server, line);
  }

  private observeState(server: Observed, state: State, line: NumberedLine<FactLine>): void {
    const previous = server.state;
    const { role, term, log, commit } = state;
    server.state = state;
    server.entries = keepUpTo(server.entries, log);
    server.comparedIndex = Math.min(server.comparedIndex, commit);
    if (role !== 'leader') return;

    if (previous?.role !== 'leader' || previous.term !== term)
      this.recordLeader(server, term, Math.min(log, previous?.term === term ? previous.log : log), line);
    server.entries = this.getLeaderEntries(term, log);
  }

  private recordLeader(
    server: Observed,
    term: number,
    lastIndex: number,
    line: NumberedLine<FactLine>,
  ): void {
    const { place, content } = line;
    const earlier = this.leaderByTerm.get(term);
    if (earlier && earlier.server !== content.actor)
      this.report(
        'one-leader-per-term',
        line,
        `${content.actor} leads term ${term}, and so does ${earlier.server} (${earlier.place})`,
      );
    // After a second election in one term, it is unknown whose log a follower of that term has.
    this.leaderByTerm.set(term, {
      server: content.actor,
      place,
      inheritedIndex: Math.max(lastIndex, earlier?.inheritedIndex ?? 0),
      inherited: earlier ? undefined : keepUpTo(server.entries, lastIndex),
    });
  }

  /** Returns what is known about the log of the leader of `term`, up to `index`. */
  private getLeaderEntries(term: number, index: number): KnownEntries {
    const leader = this.leaderByTerm.get(term);
    if (!leader) return undefined;
    const { inherited, inheritedIndex } = leader;
    return index > inheritedIndex
      ? { first: inheritedIndex + 1, last: index, term, before: inherited }
      : keepUpTo(inherited, index);
  }

  /** Returns whether a server is known to have the entry that the leader of `term` has at `index`. */
  private hasLeaderEntry({ entries }: Observed, term: number, index: number): boolean {
    const ownTerm = findTerm(entries, index);
    return ownTerm !== undefined && ownTerm === findTerm(this.getLeaderEntries(term, index), index);
  }

  /** Forgets the entries that a request may replace, because the trace need not record the response. */
  private observeReceipt(server: Observed, message: Message): void {
    if (message.type !== 'append' || message.entries === 0) return;
    if (!this.hasLeaderEntry(server, message.term, message.prevIndex + message.entries))
      server.entries = keepUpTo(server.entries, message.prevIndex);
  }

  /** Takes a follower's acknowledgement as its statement that it has the leader's log up to an index. */
  private observeSending(server: Observed, message: Message): void {
    if (message.type !== 'appended' || !message.success || message.index === 0) return;
    if (!this.hasLeaderEntry(server, message.term, message.index))
      server.entries = this.getLeaderEntries(message.term, message.index);
  }

  private compareCommitted(server: Observed, line: NumberedLine<FactLine>): void {
    const { state, entries, comparedIndex } = server;
    if (!state || state.commit <= comparedIndex) return;
    const newest = keepUpTo(entries, state.commit);
    for (let span = newest; span && span.last > comparedIndex; span = span.before)
      this.commit({ first: Math.max(span.first, comparedIndex + 1), last: span.last, term: span.term }, line);
    server.comparedIndex = Math.max(comparedIndex, newest?.last ?? 0);
  }

  /** Adds a span to the committed entries, unless an index in the span is committed with another term. */
  private commit(span: Span, line: NumberedLine<FactLine>): void {
    const { committed } = this;
    const { actor } = line.content;
    let { first, last } = span;
    let end = findFirstIndex(committed, (other) => other.first > last + 1);
    if (committed[end - 1]?.first === last + 1 && committed[end - 1]?.term !== span.term) end -= 1;

    // The spans from `start` to `end` overlap or adjoin the new span, and are merged with it.
    let start = end;
    for (
      let other = committed[start - 1];
      other && other.last >= span.first - 1;
      other = committed[start - 1]
    ) {
      if (other.term !== span.term) {
        if (other.last < span.first) break;
        this.report(
          'one-entry-per-index',
          line,
          `${actor} has committed entry ${Math.min(other.last, span.last)} of term ${span.term}, but a server has committed an entry of term ${other.term} at that index (${other.server} commits entries of that term at ${other.place})`,
        );
        return;
      }
      first = Math.min(first, other.first);
      last = Math.max(last, other.last);
      start -= 1;
    }
    const { server, place } = start < end ? committed[start]! : { server: actor, place: line.place };
    committed.splice(start, end - start, { first, last, term: span.term, server, place });
  }

  private report(property: Contradiction['property'], line: NumberedLine<FactLine>, facts: string): void {
    if (this.contradictions.every((found) => found.property !== property))
      this.contradictions.push({ property, place: line.place, line: line.number, facts });
  }
}
