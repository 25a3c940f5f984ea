/** A small design as plain data. Actors, messages and the states of an actor are identified by their indexes. */

export type Delivery = 'reliable' | 'retransmitted' | 'fair-loss' | 'lossy';
export type PropertyKind = 'eventually' | 'leadsTo' | 'alwaysEventually' | 'eventuallyAlways';

/** One alternative of a handler: the actor's next state, and the messages that it sends. */
export interface Outcome {
  readonly state: number;
  readonly sends: readonly number[];
}

/** A handler, as a non-empty list of alternatives for each state of its actor. */
export type Table = readonly (readonly Outcome[])[];

export interface ActorData {
  readonly name: string;
  readonly initials: readonly number[];
  readonly steps: Readonly<Record<string, Table>>;
  /** The handlers for all message types that are addressed to the actor. */
  readonly receive: Readonly<Record<string, Table>>;
  /** For each state, the message types that the actor does not accept from a link. */
  readonly refuses?: readonly (readonly string[])[];
  /** For each state, the state after a crash. */
  readonly crash?: readonly number[];
}

export interface ActionData {
  readonly name: string;
  readonly actors: readonly number[];
  /** The alternatives for the actors' next states, keyed by their current states, which are joined by commas. */
  readonly table: Readonly<Record<string, readonly (readonly number[])[]>>;
}

export interface MessageData {
  readonly type: string;
  readonly from: number;
  readonly to: readonly number[];
}

/** A predicate that is true if the state of each actor is in that actor's list. */
export type Predicate = readonly (readonly number[])[];

export type FairnessEntry = string | readonly string[];

export interface FairnessData {
  readonly weak: readonly FairnessEntry[];
  readonly strong: readonly FairnessEntry[];
  readonly delivery?: Delivery | Readonly<Record<string, Delivery>>;
}

export interface DesignData {
  readonly actors: readonly ActorData[];
  readonly actions: readonly ActionData[];
  /** The messages that the design can send. No two of them are equal. */
  readonly messages: readonly MessageData[];
  readonly crashes: number;
  /** The settings of all links. Without them, the design uses the default network. */
  readonly links?: { readonly ordered: boolean; readonly lossy: boolean; readonly capacity: number };
  readonly kind: PropertyKind;
  /** The condition of `leadsTo`, which the other kinds ignore. */
  readonly condition: Predicate;
  readonly goal: Predicate;
  readonly fairness: FairnessData;
  /** Whether the fairness is declared by the property, and not by the system. */
  readonly hasOwnFairness: boolean;
}

/** Returns an item that must exist. */
export function itemAt<T>(items: readonly T[], index: number): T {
  const item = items[index];
  if (item === undefined) throw new Error(`no item has the index ${index}`);
  return item;
}
