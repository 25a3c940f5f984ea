/**
 * A node is *outvoted* if a majority of the voters agree on a state that differs from its own. It stays outvoted
 * while those voters are down.
 */
import type { NodeId } from '../contracts/interfaces.ts';
import { areComparable } from './digests.ts';

const MAX_OPEN_SLOTS = 8192;

export const describeOutvoted = (id: NodeId): string =>
  `the state of ${id} differs from that of a majority, so the node answers no request: use another node. To get a serving node back, save this state with backup(node, file, { allowOutvoted: true }), in case the majority is wrong; then stop ${id}, and call replace on another node`;

export class MajorityTally {
  isOutvoted: boolean;
  /** The latest slot whose digests have shown whether this node is outvoted. */
  judgedSlot = -1;
  private readonly self: NodeId;
  private readonly onChange: () => void;
  /** The digest of each node's state, for the slots after `judgedSlot`. A peer may be ahead of this node. */
  private readonly openSlots = new Map<number, Map<NodeId, string>>();

  constructor(self: NodeId, wasOutvoted: boolean, onChange = () => {}) {
    this.self = self;
    this.isOutvoted = wasOutvoted;
    this.onChange = onChange;
  }

  add(node: NodeId, slot: number, digest: string, voters: readonly NodeId[]): void {
    if (slot <= this.judgedSlot) return;
    if (this.openSlots.size >= MAX_OPEN_SLOTS) this.openSlots.clear();
    const digests = this.openSlots
      .getOrInsertComputed(slot, () => new Map<NodeId, string>())
      .set(node, digest);
    const isOutvoted = this.judge(digests, voters);
    if (isOutvoted !== undefined) this.recordVerdict(slot, isOutvoted);
  }

  /** Only the digests of a later slot can change the verdict again. */
  private recordVerdict(slot: number, isOutvoted: boolean): void {
    this.judgedSlot = slot;
    for (const open of this.openSlots.keys()) {
      if (open > slot) break;
      this.openSlots.delete(open);
    }
    if (isOutvoted === this.isOutvoted) return;
    this.isOutvoted = isOutvoted;
    this.onChange();
  }

  /** Returns whether the digests of one slot outvote this node, or undefined if they leave that open. */
  private judge(digests: ReadonlyMap<NodeId, string>, voters: readonly NodeId[]): boolean | undefined {
    const own = digests.get(this.self);
    if (own === undefined) return undefined;
    const votes = voters
      .map((voter) => digests.get(voter))
      .map((vote) => (vote !== undefined && areComparable(own, vote) ? vote : undefined));
    const countVotes = (digest: string | undefined) => votes.filter((vote) => vote === digest).length;
    const isMajority = (count: number) => 2 * count > voters.length;
    if (isMajority(countVotes(own))) return false;

    const rivals = [...new Set(votes)].filter((vote) => vote !== undefined && vote !== own);
    const rivalCount = Math.max(0, ...rivals.map(countVotes));
    if (isMajority(rivalCount)) return true;
    // A tie with a single rival, as while a lost voter is being replaced, does not show that this node is right again.
    const areRivalsSplit = rivals.length > 1 && !isMajority(rivalCount + countVotes(undefined));
    return areRivalsSplit ? false : undefined;
  }
}
