import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';

/**
 * A state machine whose state can be flattened into *rows*, which are pairs of strings: a name and a value.
 * This lets a node store and send the state in pieces.
 */
export interface StoredMachine<T = StateMachine['initial']> extends StateMachine<T> {
  /**
   * Lazily lists the rows that differ between two states, with their new values. Null marks a removed row.
   */
  changes(before: T, nextState: T): Iterable<readonly [string, string | null]>;
  /** Returns the state with the changed rows applied. */
  withChanges(state: T, changes: Iterable<readonly [string, string | null]>): T;
}
