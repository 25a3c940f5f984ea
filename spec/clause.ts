import type { Clause, Fact, Local, Predicate } from '../model-check/index.ts';

/** The fact that lists a view of each of some actors, in their order. */
export function viewsOf<S, M, View>(
  name: string,
  actors: readonly string[],
  view: (local: Local<S, M>, actor: string) => View,
): Fact<S, M, View[]> {
  return { name, of: actors, view, combine: (views) => views as View[] };
}

/** The fact that is a view of one actor, or of an observer. */
export function viewOf<S, M, View>(
  name: string,
  actor: string,
  view: (local: Local<S, M>) => View,
): Fact<S, M, View> {
  return { name, of: [actor], view, combine: ([only]) => only as View };
}

/** A fact for each value. */
type FactsOf<S, M, Values extends readonly unknown[]> = {
  readonly [At in keyof Values]: Fact<S, M, Values[At]>;
};

/** A clause over the values of some facts: it returns undefined if it holds, else a description of the violation. */
export function clause<S, M, Values extends readonly unknown[]>(
  facts: readonly [...FactsOf<S, M, Values>],
  check: (...values: Values) => string | undefined,
): Clause<S, M> {
  return { facts, check: check as unknown as Clause<S, M>['check'] };
}

/** Why a property or a coverage goal is not applicable, if the bounds are not enough. */
export const needs = (enough: boolean, what: string) => (enough ? undefined : `needs ${what}`);

/** A state predicate over the values of some facts. */
export function predicate<S, M, Values extends readonly unknown[]>(
  facts: readonly [...FactsOf<S, M, Values>],
  holds: (...values: Values) => boolean,
): Predicate<S, M> {
  return { facts, holds: holds as unknown as Predicate<S, M>['holds'] };
}
