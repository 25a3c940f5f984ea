/**
 * The interface of a distributed search to its data engine. The engine stores states and joins them with tables of
 * integers: it never calls a function of the system.
 */

/** The value of each field (see `Fields`). */
export type State = readonly number[];

/** The part of a state that a table reads. For each field and value, the least equivalent value; null if the field is not read. */
export type Mask = readonly [table: number, ...fields: (readonly number[] | null)[]];

/** A state seen through the mask of a table, with 0 for the fields that are not read. */
export type Key = readonly [table: number, ...fields: number[]];

/** A transition of all states with a key: the amount added to each field. */
export type Row = readonly [key: Key, delta: readonly number[]];

/** Holds the visited states, in named levels. */
export interface Cluster {
  /** Takes over the levels of an earlier run, if any. Returns the number of their states. */
  open(fields: number, levels: readonly string[]): Promise<number>;
  /** Stores the first level. */
  begin(states: readonly State[]): Promise<StoredLevel>;
  /** The distinct keys of a level, each with the number of states that have it. */
  keys(level: string, masks: readonly Mask[]): Promise<(readonly [Key, number])[]>;
  /** Stores the successors of a level that are in no level yet. */
  expand(level: string, masks: readonly Mask[], rows: readonly Row[]): Promise<StoredLevel>;
  /** The least state of a level that has one of these keys. */
  find(level: string, masks: readonly Mask[], keys: readonly Key[]): Promise<State | null>;
}

export interface StoredLevel {
  readonly name: string;
  readonly size: number;
}

/** The cluster has lost states that it had stored. */
export class LostStates extends Error {
  override name = 'LostStates';

  constructor(found: number, expected: number) {
    super(`${found} states were read: expected the ${expected} that were written`);
  }
}
