import { PairTable } from '../containers/pair-table.ts';
import type { SystemTables } from '../search/system-tables.ts';
import type { Envelope, LocalStep } from '../system/system.ts';
import type { SentHistory } from '../tables/sent-history.ts';

/** The count of tested local states if the result holds for all local states, including future ones. */
const ALL_LOCALS = 2 ** 30 - 1;

/**
 * Finds out whether an actor *ignores* a message in a state: receiving it has no effect that anything can see.
 *
 * A *state* here is the value of an actor's variables. Several local states may have the same state, and differ in
 * their sent messages. States and messages are given by their ids.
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

  constructor(tables: SystemTables<S, M, E>, history: SentHistory<M>) {
    const { actors } = tables.system;
    this.tables = tables;
    this.history = history;
    this.testedCounts = actors.map(() => new PairTable());
    this.localsByState = actors.map(() => []);
    this.indexedLocalCounts = actors.map(() => 0);
  }

  /**
   * Returns whether a message is ignored in a state. No run need contain this step, so an exception only means that
   * the message is not ignored.
   *
   * @param inEveryLocal whether to test all local states that have this state, because properties and observers
   *   also see the sent messages. Otherwise only one is tested.
   */
  has(actor: number, state: number, message: number, inEveryLocal: boolean): boolean {
    const testedCounts = this.testedCounts[actor] as PairTable;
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
      const localId = locals[index] as number;
      const { readCount } = this.history;
      for (const { event, rule } of idleEvents)
        if (this.isNoticed(tabulation.buildLocalStep(actor, localId, localId, event, rule))) return -1;
      // Functions that have not read the sent messages cannot tell this local state from the others.
      if (this.history.readCount === readCount) return ALL_LOCALS;
    }
    return end;
  }

  private isNoticed(step: LocalStep<S, M, E>): boolean {
    const { checker, system } = this.tables;
    if (checker.testStep(step).length > 0) return true;
    return system.observers?.some((observer) => observer.label(step) !== undefined) ?? false;
  }

  private localsWith(actor: number, state: number): readonly number[] {
    const { tabulation } = this.tables;
    const byState = this.localsByState[actor] as number[][];
    const localCount = tabulation.localCount(actor);
    for (let localId = this.indexedLocalCounts[actor] as number; localId < localCount; localId++) {
      const stateOfLocal = tabulation.stateIdOf(actor, localId);
      byState[stateOfLocal] ??= [];
      byState[stateOfLocal].push(localId);
    }
    this.indexedLocalCounts[actor] = localCount;
    return byState[state] ?? [];
  }
}
