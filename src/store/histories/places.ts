/** Positions in a history. */

/** The positions of an operation's invocation and response. */
export interface Interval {
  readonly invoked: number;
  readonly returned: number;
}

/** Binary search: the index of the first item that passes a test. All later items must pass it too. */
export function firstIndex<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (passes(items[middle]!)) to = middle;
    else from = middle + 1;
  }
  return from;
}

/** The first position after `place` in a sorted list; Infinity if there is none. */
export const nextAfter = (places: readonly number[], place: number) =>
  places[firstIndex(places, (each) => each > place)] ?? Infinity;

/** The first interval that is invoked after `place`, in a list sorted by invocation. */
export const nextInvoked = <T extends Interval>(intervals: readonly T[], place: number): T | undefined =>
  intervals[firstIndex(intervals, ({ invoked }) => invoked > place)];
