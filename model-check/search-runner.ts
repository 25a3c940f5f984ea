/** Runs a search in short batches, between which it enforces limits, saves checkpoints and reports progress. */
import type { InternalCheckOptions } from './check-options.ts';
import type { TrackedProperty } from './properties/property-checker.ts';
import type { Reuse } from './purity/reuse.ts';
import type { StopReason } from './report/stop-reason.ts';
import type { BreadthFirstSearch } from './search/breadth-first-search.ts';
import type { ConclusionContext, DecidedReachability, SearchResult } from './search/build-report.ts';
import { createCheckpoint } from './search/checkpoint.ts';
import { MAX_BATCH_STATES } from './search/limits.ts';
import { createAdaptiveBatchSize, createThrottledYield, MIN_TURN_MS } from './search/pacing.ts';
import { measureProgress } from './search/progress.ts';
import { Reachability } from './search/reachability.ts';
import { hasDecisiveViolation } from './search/report-parts.ts';
import type { SpillPolicy } from './search/spill.ts';
import type { Envelope } from './system/system.ts';

const PROGRESS_INTERVAL_MS = 1000;

/** What all phases of one check share. */
export interface CheckContext extends ConclusionContext {
  /** Decides when the search moves its states to disk. Undefined if the search must stay in memory. */
  readonly spill: SpillPolicy | undefined;
  readonly reuse: Reuse;
  /** Receives a search of all actors that has found no violation. */
  readonly onFinished?: <S, M extends Envelope, E>(search: BreadthFirstSearch<S, M, E>) => void;
}

/** Runs the breadth-first search, and then one search for each `alwaysReachable` property. */
export class SearchRunner<S, M extends Envelope, E> {
  private readonly search: BreadthFirstSearch<S, M, E>;
  private readonly options: InternalCheckOptions;
  private readonly context: CheckContext;
  private readonly reachabilityProperties: readonly TrackedProperty[];
  private readonly decided: DecidedReachability<S, M, E> = new Map();
  /** The search for the `alwaysReachable` property that is being decided. */
  private reachability: Reachability<S, M, E> | undefined;
  private readonly nextBatchSize = createAdaptiveBatchSize(MAX_BATCH_STATES);
  /**
   * The number of expanded states at which the current *slice* ends. Batch sizes depend on the clock, but the point at
   * which the state limit stops a search must not. That limit is therefore checked only at the end of a slice, whose
   * length depends only on the number of states found. The end of a level also ends a slice.
   */
  private sliceEnd: number;
  private isBetweenSlices = true;
  private knownViolations = 0;
  private reportedAt = performance.now();
  private savedAt = performance.now();

  constructor(search: BreadthFirstSearch<S, M, E>, options: InternalCheckOptions, context: CheckContext) {
    this.search = search;
    this.options = options;
    this.context = context;
    // A restricted system omits some runs. An `alwaysReachable` property cannot be decided for it, because an
    // omitted run might reach the goal.
    this.reachabilityProperties =
      search.system.restricted === undefined ? [...search.checker.reachabilityGoals.keys()] : [];
    this.sliceEnd = this.findSliceEnd();
  }

  /** Runs until all searches are finished, a violation or a limit stops them, or the caller abandons them. */
  async run(shouldAbandon = (_endsSlice: boolean) => false): Promise<SearchResult<S, M, E>> {
    const pause = createThrottledYield();
    let stopped: StopReason | null = this.shouldStopForViolation() ? { kind: 'violation' } : null;
    let isAbandoned = false;
    const goesOn = () => stopped === null && !isAbandoned && !this.isDone;
    const takeTurn = () => {
      const turnEnd = performance.now() + MIN_TURN_MS;
      do {
        isAbandoned = shouldAbandon(this.isBetweenSlices);
        if (!isAbandoned) stopped = this.runBatch();
      } while (goesOn() && performance.now() < turnEnd);
    };
    while (goesOn()) {
      this.context.reuse.during(takeTurn);
      this.reportProgressIfDue();
      await pause();
    }
    return { decided: this.decided, stopped };
  }

  private get isDone(): boolean {
    return this.search.done && this.decided.size === this.reachabilityProperties.length;
  }

  /** Runs one batch, and returns the reason to stop, if there is one. */
  private runBatch(): StopReason | null {
    const { search } = this;
    const count = Math.min(this.nextBatchSize(), this.sliceEnd - search.cursor);
    const endsLevel = search.done ? this.runReachability(count) : search.run(count);
    this.isBetweenSlices = endsLevel || search.cursor >= this.sliceEnd;
    if (this.isBetweenSlices) this.sliceEnd = this.findSliceEnd();

    if (this.isDone) return null;
    if (endsLevel && !search.done && this.shouldStopForViolation()) return { kind: 'violation' };
    if (endsLevel) this.options.onLevel?.(search);
    const stopped = this.enforceLimits();
    this.saveIfDue(/* isStopping */ stopped !== null);
    return stopped;
  }

  /** Processes up to `count` states for the next `alwaysReachable` property, and returns whether that decided it. */
  private runReachability(count: number): boolean {
    const property = this.reachabilityProperties[this.decided.size]!;
    this.reachability ??= new Reachability(this.search, property);
    if (!this.reachability.run(count)) return false;
    this.decided.set(property, this.reachability);
    this.reachability = undefined;
    return true;
  }

  private findSliceEnd(): number {
    return this.search.cursor + this.context.limits.nextSliceSize(this.search.sizeWithinConstraints);
  }

  /** Returns whether there is a new violation, and the check has now found enough. */
  private shouldStopForViolation(): boolean {
    const { search, options } = this;
    // A violation in the next level counts only once the current level is completely expanded. The set of violations
    // is then the same for any number of threads.
    const { length } = search.violated.filter(({ depth }) => depth <= search.depth || search.done);
    if (length <= this.knownViolations) return false;
    this.knownViolations = length;
    return options.enough
      ? options.enough(search.violated.map(({ name }) => name))
      : hasDecisiveViolation(search);
  }

  private enforceLimits(): StopReason | null {
    const { search } = this;
    const { limits, spill } = this.context;
    const countedStates = this.isBetweenSlices ? search.sizeWithinConstraints : 0;
    const bytes = search.bytes + (this.reachability?.bytes ?? 0);
    return limits.reasonToStopSearch(countedStates, bytes) ?? spill?.spillIfNeeded(search) ?? null;
  }

  private saveIfDue(isStopping: boolean): void {
    const { checkpoints } = this.options;
    const isDue = isStopping || performance.now() - this.savedAt >= 1000 * (checkpoints?.every ?? Infinity);
    if (!checkpoints || !isDue) return;
    checkpoints.save(
      createCheckpoint(this.search, this.context.seconds(), selectedPropertyNames(this.options)),
    );
    this.savedAt = performance.now();
  }

  private reportProgressIfDue(): void {
    const now = performance.now();
    if (now - this.reportedAt < PROGRESS_INTERVAL_MS) return;
    this.reportedAt = now;
    this.options.onProgress?.(measureProgress(this.search, this.context.seconds()));
  }
}

export function selectedPropertyNames({
  resume,
  properties,
}: InternalCheckOptions): readonly string[] | undefined {
  return resume ? resume.position.properties : properties;
}

/**
 * Repeats the search up to the depth of the violation, this time keeping all levels for the counterexample.
 * The first search frees its expanded states once it is large, so only checks that find a violation pay for
 * storing the levels. Returns false if an interrupt, a limit or a full disk stops the repetition.
 */
export async function rebuildLevels<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  { depth }: TrackedProperty,
  signal: AbortSignal | undefined,
  { limits, spill, reuse }: CheckContext,
): Promise<boolean> {
  search.restart();
  // If an interrupt has already stopped the first search, still build the counterexample.
  const wasAlreadyAborted = signal?.aborted;
  const nextBatchSize = createAdaptiveBatchSize(MAX_BATCH_STATES);
  const pause = createThrottledYield();
  while (search.depth < depth && !search.done) {
    reuse.during(() => search.run(Math.min(nextBatchSize(), limits.nextSliceSize(search.size))));
    if (limits.reasonToStopCheck(search.bytes) ?? spill?.spillIfNeeded(search)) return false;
    await pause();
    if (signal?.aborted && !wasAlreadyAborted) return false;
  }
  return true;
}
