/** Places in the order of a history. */

/** The places of the invocation and the answer of an operation. */
export interface Interval {
  readonly invoked: number;
  readonly returned: number;
}

/** Binary search: the index of the first item that passes a test, which all later ones pass, too. */
export function firstIndex<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (passes(items[middle]!)) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** The first of some places, in ascending order, that is after another; Infinity if there is none. */
export const nextAfter = (places: readonly number[], place: number) =>
  places[firstIndex(places, (each) => each > place)] ?? Infinity;

/** The first of some intervals, in the order of their invocations, that is invoked after a place. */
export const nextInvoked = <T extends Interval>(intervals: readonly T[], place: number): T | undefined =>
  intervals[firstIndex(intervals, ({ invoked }) => invoked > place)];
