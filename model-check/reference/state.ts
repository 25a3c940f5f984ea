/** The global states of the reference checker, and the evaluation of facts in them. */
import { copyCollection, isCollection, isMap, sortKeys } from '../json/collections.ts';
import { getOwn } from '../json/get-own.ts';
import {
  type Clause,
  CRASHES,
  type Destination,
  type Envelope,
  type Fact,
  type Local,
  type Predicate,
  type System,
} from '../system/system.ts';

/** An actor's part of a state in the simple checker. */
export interface ReferenceActor<S, M> extends Local<S, M> {
  /** The state before the last write, if a crash may undo that write. */
  readonly unsynced?: S;
}

/** A link in the reference checker. `sent` holds the messages in transit, and `state` counts the breaks that are left. */
export interface ReferenceLink<M> extends Local<number, M> {
  /** Whether the sender has crashed since it sent the messages in transit, which allows a break that is not counted. */
  readonly isOrphaned?: true;
}

/** A global state, as the reference checker represents it. */
export interface ReferenceState<S, M> {
  /** The local state of each actor, keyed by name. */
  readonly actors: Readonly<Record<string, ReferenceActor<S, M>>>;
  /** The record of each observer, keyed by name. */
  readonly records: Readonly<Record<string, unknown>>;
  /** The number of crashes so far. */
  readonly crashes: number;
  /**
   * The ordered links, keyed by `from->to`, if the system has any. `sent` holds the messages in transit, and
   * `state` is the number of times that the link may still break.
   */
  readonly links?: Readonly<Record<string, ReferenceLink<M>>>;
}

/** Returns the canonical JSON text of a value. This is an independent implementation of `canonical`. */
export function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalText).join()}]`;
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isCollection(value)) {
    const keys = sortKeys(value);
    if (!isMap(value)) return `Set{${keys.map(canonicalText).join()}}`;
    return `Map{${keys.map((key) => `${canonicalText(key)}:${canonicalText(value.get(key))}`).join()}}`;
  }
  const fields = Object.entries(value).filter(([, item]) => item !== undefined);
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, item]) => `${JSON.stringify(name)}:${canonicalText(item)}`).join()}}`;
}

/** Returns a deep copy of a JSON value. */
export function deepCopy<T>(value: T): T {
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (isCollection(value)) return copyCollection(value, deepCopy) as T;
  const result = { ...value } as Record<string, unknown>;
  for (const name in result) {
    const item = result[name];
    if (typeof item === 'object' && item !== null) result[name] = deepCopy(item);
  }
  return result as T;
}

/** Returns the part of a local state that the system's functions may see, which excludes `unsynced`. */
export const visiblePart = <S, M>({ state, sent }: Local<S, M>): Local<S, M> => ({ state, sent });

/**
 * Computes the value of a fact in a global state. Each name in `fact.of` is an actor, an ordered link, an
 * observer or `CRASHES`, which stands for the number of crashes. An observer's record and that number are
 * presented as the `state` of a local state.
 */
export function evaluateFact<S, M>(fact: Fact<S, M>, state: ReferenceState<S, M>): unknown {
  return fact.combine(
    fact.of.map((name) => {
      const record = name === CRASHES ? state.crashes : getOwn(state.records, name);
      const link = getOwn(state.links, name) as Local<S, M> | undefined;
      const local = getOwn(state.actors, name) ?? link ?? { state: record as S, sent: [] };
      return deepCopy(fact.view(deepCopy(visiblePart(local)), name));
    }),
  );
}

/** Returns the message of the clause if the state violates it, and undefined if the clause holds. */
export function violationUnvalidated<S, M>(
  clause: Clause<S, M>,
  state: ReferenceState<S, M>,
): string | undefined {
  return clause.check(...clause.facts.map((fact) => evaluateFact(fact, state)));
}

/** Returns whether a global state satisfies a predicate, which is a condition on facts. */
export function isOfKindUnvalidated<S, M>(predicate: Predicate<S, M>, state: ReferenceState<S, M>): boolean {
  return predicate.holds(...predicate.facts.map((fact) => evaluateFact(fact, state)));
}

export function explainUnvalidated<S, M>(
  destination: Destination<S, M>,
  state: ReferenceState<S, M>,
): string | undefined {
  return destination.explain?.(...destination.facts.map((fact) => evaluateFact(fact, state)));
}

export function isWithinConstraints<S, M extends Envelope, E>(
  { stateConstraints = [] }: System<S, M, E>,
  state: ReferenceState<S, M>,
): boolean {
  return stateConstraints.every((constraint) => isOfKindUnvalidated(constraint, state));
}
