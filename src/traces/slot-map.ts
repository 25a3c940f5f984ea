/** An immutable map from slots to their entries. A changed copy shares all but one path with the original. */

const BRANCH_COUNT = 32;

/** The children of a node are nodes or, at the lowest level, entries. */
type TreeNode = readonly unknown[];

export class SlotMap<Entry extends { readonly slot: number }> {
  private readonly root: TreeNode;
  /** The number of slots that each child of the root covers. */
  private readonly span: number;

  constructor(root: TreeNode = [], span = 1) {
    this.root = root;
    this.span = span;
  }

  get(slot: number): Entry | undefined {
    if (slot >= this.span * BRANCH_COUNT) return undefined;
    let node: unknown = this.root;
    for (let { span } = this; span >= 1 && node; span /= BRANCH_COUNT)
      node = (node as TreeNode)[branchOf(slot, span)];
    return node as Entry | undefined;
  }

  /** Returns a map that has `entry` in its slot. */
  with(entry: Entry): SlotMap<Entry> {
    let { root, span } = this;
    for (; entry.slot >= span * BRANCH_COUNT; span *= BRANCH_COUNT) root = [root];
    return new SlotMap(insert(root, span, entry), span);
  }

  /** Returns up to `limit` entries from the slot `first` on, sorted by slot. */
  list(first = 0, limit = Number.POSITIVE_INFINITY): Entry[] {
    const entries: Entry[] = [];
    const visit = (node: TreeNode, span: number, start: number): void => {
      const firstBranch = Math.max(0, Math.floor((first - start) / span));
      for (let branch = firstBranch; branch < node.length && entries.length < limit; branch++) {
        const child = node[branch];
        if (child === undefined) continue;
        if (span === 1) entries.push(child as Entry);
        else visit(child as TreeNode, span / BRANCH_COUNT, start + branch * span);
      }
    };
    visit(this.root, this.span, 0);
    return entries;
  }
}

const branchOf = (slot: number, span: number) => Math.floor(slot / span) % BRANCH_COUNT;

function insert(node: TreeNode, span: number, entry: { readonly slot: number }): TreeNode {
  const branch = branchOf(entry.slot, span);
  const copy = node.slice();
  copy[branch] = span === 1 ? entry : insert((node[branch] ?? []) as TreeNode, span / BRANCH_COUNT, entry);
  return copy;
}
