import type { ReuseTuning } from '../../tables/tuning.ts';

/** A new leaf may be used only much later, so each handler starts as if this many observations had paid off. */
const GRACE_OBSERVATIONS = 16;
/** An observation costs about as much as this many runs that change a state. */
const RUNS_THAT_PAY_FOR_OBSERVATION = 64;

/** Decides, for all tries of one handler in one search, which runs are observed and which are verified. */
export class ReusePolicy {
  private readonly tuning: ReuseTuning;
  /** The number of missing runs that must still be made before the next one is observed. */
  private runsUntilObservation: number;
  private observedRuns = 0;
  private sparedWrites = 0;
  private unverifiedCalls = 0;

  constructor(tuning: ReuseTuning) {
    this.tuning = tuning;
    this.runsUntilObservation = tuning.runsBeforeReuse;
  }

  /** Counts a run from a trie that changes a state. Other runs cost no more than following the trie does. */
  noteSparedWrite(): void {
    this.sparedWrites += 1;
  }

  /** Counts a run that a trie lacks, and returns whether to observe it. The less the tries spare, the less they grow. */
  shouldObserve(): boolean {
    if (--this.runsUntilObservation > 0) return false;
    this.observedRuns += 1;
    const paidObservations = Math.min(this.observedRuns, this.sparedWrites / RUNS_THAT_PAY_FOR_OBSERVATION);
    const wasteFactor = (GRACE_OBSERVATIONS + this.observedRuns) / (GRACE_OBSERVATIONS + paidObservations);
    this.runsUntilObservation = Math.floor(this.tuning.runsPerObservation * wasteFactor ** 2);
    return true;
  }

  /**
   * Counts a call of the handler, and returns whether the handler must make even the runs that its trie has. A handler
   * that reads little would otherwise run too seldom for a hidden counter or a random number to show.
   */
  shouldVerify(): boolean {
    if (++this.unverifiedCalls < this.tuning.callsPerVerification) return false;
    this.unverifiedCalls = 0;
    return true;
  }
}
