import { PairTable } from '../containers/pair-table.ts';
import type { SystemTables } from '../search/system-tables.ts';
import type { Envelope, Local } from '../system/system.ts';
import type { SentHistory } from '../tables/sent-history.ts';

/** The count of tested local states if the result holds for all local states, including future ones. */
const ALL_LOCALS = 2 ** 30 - 1;

/**
 * A copy of a local state that only the tests in this file see. `wasRead` says whether any of them has ever read its
 * sent messages. One test alone would not show that, because a function may cache what it has read of an object.
 */
interface WatchedCopy<S, M> {
  readonly local: Local<S, M>;
  wasRead: boolean;
}

/**
 * Finds out whether an actor *ignores* a message in a state: receiving it has no effect that anything can see.
 *
 * Several local states may have the same state, that is, the same variables, and differ in their sent
 * messages. States and messages are given by their ids.
 */
export class IgnoredMessages<S, M extends Envelope, E> {
  private readonly tables: SystemTables<S, M, E>;
  private readonly history: SentHistory<M>;
  /**
   * The number of a state's local states that are known to ignore a message, indexed by actor, and keyed by state
   * and message. These local states are the first in `localsByState`.
   */
  private readonly testedCounts: readonly PairTable[];
  /** The ids of the local states that have each state, indexed by actor and state. */
  private readonly localsByState: number[][][];
  private readonly indexedLocalCounts: number[];
  /** The copy of the first local state of each state, indexed by actor, and keyed by the id of that local state. */
  private readonly watchedCopies: Map<number, WatchedCopy<S, M>>[];

  constructor(tables: SystemTables<S, M, E>, history: SentHistory<M>) {
    const { actors } = tables.system;
    this.tables = tables;
    this.history = history;
    this.testedCounts = actors.map(() => new PairTable());
    this.localsByState = actors.map(() => []);
    this.indexedLocalCounts = actors.map(() => 0);
    this.watchedCopies = actors.map(() => new Map());
  }

  /**
   * Returns whether a message is ignored in a state. No run need contain this step, so an exception only means that
   * the message is not ignored.
   *
   * @param inEveryLocal whether to test all local states that have this state, because properties and observers
   *   also see the sent messages. Otherwise only one is tested.
   */
  has(actor: number, state: number, message: number, inEveryLocal: boolean): boolean {
    const testedCounts = this.testedCounts[actor]!;
    const testedBefore = testedCounts.get(state, message);
    if (testedBefore === ALL_LOCALS) return true;
    const locals = this.localsWith(actor, state);
    const needed = inEveryLocal ? locals.length : Math.min(1, locals.length);
    if (testedBefore >= needed) return true;
    try {
      const tested = this.test(actor, state, message, Math.max(0, testedBefore), needed);
      if (tested !== -1) testedCounts.set(state, message, tested);
      return tested !== -1;
    } catch {
      return false;
    }
  }

  /**
   * Tests the local states of a state with the indexes in [start, end). Returns the new count of tested local states,
   * or -1 if the message is not ignored.
   */
  private test(actor: number, state: number, message: number, start: number, end: number): number {
    const { tabulation, checker, system } = this.tables;
    const idleEvents = tabulation.findIdleDeliveries(actor, state, message);
    if (!idleEvents) return -1;
    // A rule that fires without an effect must be tabulated once, or the report would say that it never fires.
    for (const { rule } of idleEvents) if (rule !== null && !tabulation.firingCounts.has(rule)) return -1;
    if (!checker.hasStepTests && !system.observers?.length) return ALL_LOCALS;

    const locals = this.localsWith(actor, state);
    for (let index = start; index < end; index++) {
      const localId = locals[index]!;
      const watched = index === 0 ? this.watchedCopyOf(actor, localId) : undefined;
      const local = watched?.local ?? tabulation.localOf(actor, localId);
      for (const { event, rule } of idleEvents) if (this.isNoticed(actor, local, event, rule)) return -1;
      // Functions that have not read the sent messages cannot tell this local state from the others.
      if (watched && !watched.wasRead) return ALL_LOCALS;
    }
    return end;
  }

  /** Returns whether a property, a coverage goal or an observer notices a step that has no effect. */
  private isNoticed(actor: number, local: Local<S, M>, eventId: number, rule: string | null): boolean {
    const { tabulation, checker, system } = this.tables;
    const { name, role } = system.actors[actor]!;
    const event = tabulation.eventOf(eventId);
    const step = Object.freeze({ actor: name, role, event, rule, before: local, after: local });
    if (checker.testStep(step).length > 0) return true;
    for (const observer of system.observers ?? []) if (observer.label(step) !== undefined) return true;
    return false;
  }

  private watchedCopyOf(actor: number, localId: number): WatchedCopy<S, M> {
    const copies = this.watchedCopies[actor]!;
    return copies.get(localId) ?? this.addWatchedCopy(actor, localId);
  }

  private addWatchedCopy(actor: number, localId: number): WatchedCopy<S, M> {
    const { tabulation } = this.tables;
    const { state } = tabulation.localOf(actor, localId);
    const copy: WatchedCopy<S, M> = {
      wasRead: false,
      local: this.history.createLocal(actor, state, tabulation.keptMessagesOf(actor, localId), () => {
        copy.wasRead = true;
      }),
    };
    this.watchedCopies[actor]?.set(localId, copy);
    return copy;
  }

  private localsWith(actor: number, state: number): readonly number[] {
    const { tabulation } = this.tables;
    const byState = this.localsByState[actor]!;
    const localCount = tabulation.localCount(actor);
    for (let localId = this.indexedLocalCounts[actor]!; localId < localCount; localId++) {
      const stateOfLocal = tabulation.stateIdOf(actor, localId);
      byState[stateOfLocal] ??= [];
      byState[stateOfLocal].push(localId);
    }
    this.indexedLocalCounts[actor] = localCount;
    return byState[state] ?? [];
  }
}
