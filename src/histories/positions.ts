/**
 * Binary searches over positions in a history. The position of an invocation or a reply is its index among
 * all invocations and replies, in history order (see event-list.ts).
 */

/** The positions of an operation's invocation and reply. `returned` is meaningless without a reply. */
export interface Interval {
  readonly invoked: number;
  readonly returned: number;
}

/**
 * Returns the index of the first item that passes a test, or the length of the list if none does. This is a
 * binary search, so all items after that first item must pass the test too.
 */
export function findFirstIndex<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the first position after `position` in a sorted list, or Infinity if there is none. */
export const findPositionAfter = (positions: readonly number[], position: number) =>
  positions[findFirstIndex(positions, (candidate) => candidate > position)] ?? Infinity;

/** Returns the first interval that is invoked after `position`, in a list sorted by invocation. */
export const findNextInvoked = <T extends Interval>(
  intervals: readonly T[],
  position: number,
): T | undefined => intervals[findFirstIndex(intervals, ({ invoked }) => invoked > position)];
