import type { ReuseTuning } from '../../tables/tuning.ts';

/** A new leaf may be used only much later, so each handler starts as if it had this many used leaves. */
const GRACE_LEAVES = 64;

/** Decides, for all tries of one handler in one search, which runs are observed and which are verified. */
export class ReusePolicy {
  private readonly runsPerObservation: number;
  private runsLeftToVerify: number;
  /** The number of missing runs since the last one that was observed. */
  private unobservedRuns = 0;
  private observedRuns = 0;
  /** The number of leaves that have spared a run. */
  private usedLeaves = 0;

  constructor({ runsPerObservation, verifiedRuns }: ReuseTuning) {
    this.runsPerObservation = runsPerObservation;
    this.runsLeftToVerify = verifiedRuns;
  }

  noteUsedLeaf(): void {
    this.usedLeaves += 1;
  }

  /** Counts a run that a trie lacks, and returns whether to observe it. The fewer leaves are used, the fewer are added. */
  shouldObserve(): boolean {
    const wasteFactor = (GRACE_LEAVES + this.observedRuns) / (GRACE_LEAVES + this.usedLeaves);
    if (++this.unobservedRuns < Math.floor(this.runsPerObservation * wasteFactor ** 2)) return false;
    this.unobservedRuns = 0;
    this.observedRuns += 1;
    return true;
  }

  /**
   * Counts a run that a trie has, and returns whether the handler must make it all the same. A handler that reads
   * little would otherwise run too seldom for a hidden counter or a random number to show.
   */
  shouldVerify(): boolean {
    if (this.runsLeftToVerify === 0) return false;
    this.runsLeftToVerify -= 1;
    return true;
  }
}
