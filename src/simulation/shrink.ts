/**
 * Removes items from a list that makes a test fail, by delta debugging (Zeller and Hildebrandt, Simplifying and
 * isolating failure-inducing input, 2002). It first tries to remove half of the items, then ever smaller chunks, down
 * to single items.
 *
 * @param attempt returns the items that remain if the test still fails with the given ones, and otherwise undefined
 * @param hasBudget is asked before each attempt
 */
export async function shrinkList<Item>(
  items: readonly Item[],
  attempt: (fewer: readonly Item[]) => Promise<readonly Item[] | undefined>,
  hasBudget: () => boolean,
): Promise<readonly Item[]> {
  let best = items;
  for (let size = Math.ceil(best.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < best.length && hasBudget();) {
      const remaining = await attempt(best.toSpliced(start, size));
      if (remaining) best = remaining;
      else start += size;
    }
  }
  return best;
}
