/** Runs the breadth-first search of a check in short batches, between which it enforces limits and saves checkpoints. */
import type { CheckOptions, InternalCheckOptions } from './check-options.ts';
import { searchWithoutDeadMessages } from './dead-messages/passes.ts';
import { type Recordings, sampleExplored, verifyPurity } from './gateway/fresh-realm.ts';
import type { TrackedProperty } from './properties/property-checker.ts';
import type { DraftReport } from './report/draft-report.ts';
import type { StopReason } from './report/stop-reason.ts';
import { BreadthFirstSearch } from './search/breadth-first-search.ts';
import {
  buildReport,
  type CountedSearch,
  type DecidedReachability,
  reviewSearch,
  summarizeExploration,
} from './search/build-report.ts';
import { createCheckpoint, createRecordedSearch, resumeSearch } from './search/checkpoint.ts';
import { type Limits, MAX_BATCH_STATES } from './search/limits.ts';
import { createAdaptiveBatchSize, createThrottledYield } from './search/pacing.ts';
import { ParallelSearch } from './search/parallel-search.ts';
import { measureProgress } from './search/progress.ts';
import { Reachability } from './search/reachability.ts';
import { hasDecisiveViolation } from './search/report-parts.ts';
import type { SpillPolicy } from './search/spill.ts';
import type { Envelope, System } from './system/system.ts';
import { SystemError } from './system/system-error.ts';
import type { Forgetting } from './tables/live-channel.ts';

/** The number of calls that the test for purity repeats if a violation has stopped the search. */
const MAX_CALLS_AFTER_VIOLATION = 2048;

/** What all phases of one check share. */
export interface CheckContext {
  readonly limits: Limits;
  /** Decides when the search moves its states to disk. Undefined if the search must stay in memory. */
  readonly spill: SpillPolicy | undefined;
  /** Returns the duration of the check so far, including the time before the checkpoint that it resumes. */
  readonly seconds: () => number;
  /** The names of all selected properties, including those that a later search decides. */
  readonly properties: readonly string[];
  /** Collects calls for the fresh realm. Undefined if the system has none. */
  readonly recordings: Recordings | undefined;
}

/**
 * Runs the search until it is finished or stopped, then tests the purity of the system's functions. Returns a
 * report without a counterexample, together with the search, from which one can be built.
 *
 * The report's `stopped` says why the search ended early. `decided` holds the finished search for each
 * `alwaysReachable` property.
 */
export async function explore<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  context: CheckContext,
) {
  const { spill } = context;
  const reduced = options.forgetsDeadMessages
    ? await searchWithoutDeadMessages(system, {
        usesSymmetry: options.symmetry ?? false,
        create: (part, forgetting) => createSearch(part, options, spill, forgetting),
        run: (search, shouldAbandon) => runSearch(search, options, context, shouldAbandon),
      })
    : undefined;
  const search = reduced?.search ?? createSearch(system, options, spill);
  const { decided, stopped: searchStopped } = reduced?.result ?? (await runSearch(search, options, context));
  const stopped = searchStopped ?? reduced?.goalsStopped ?? null;
  const summary = await concludeSearch(search, decided, stopped, options, context);
  if (!reduced) return { report: summary, search, decided };
  // A state whose only steps send dead messages has successors in the full system, so dead ends are not reported.
  const { deadEnds: _, ...rest } = summary;
  const { reached, passes, keptInFull, isVerified } = reduced;
  const deadMessages = { passes, keptInFull: [...keptInFull], ...(!isVerified && { unverified: true }) };
  const report: DraftReport = { ...rest, reached, deadMessages };
  return { report, search, decided };
}

/** Lets the system review a search that has ended, tests the purity of its functions, and builds the report. */
export async function concludeSearch<S, M extends Envelope, E>(
  search: CountedSearch<S, M, E>,
  decided: DecidedReachability<S, M, E>,
  searchStopped: StopReason | null,
  options: InternalCheckOptions,
  context: CheckContext,
): Promise<DraftReport> {
  const { limits, seconds } = context;
  // The review comes first, because it can name the cause of what the test for purity sees only as a difference.
  const explored = summarizeExploration(search, context.properties);
  const review = await reviewSearch(search.system, explored);
  const { bytes } = search;
  const limitReached = () => limits.reasonToStopReplay(bytes);
  let stopped = searchStopped;
  // After an interrupt, a user is waiting, and the fresh realm may take seconds to load a large module.
  // A counterexample needs no fresh realm, because it can be judged on its own.
  const recordings =
    search.violated.length > 0 || stopped?.kind === 'interrupt' ? undefined : context.recordings;
  if (recordings) recordings.explored = sampleExplored(search.system, explored);
  // A search that a violation has stopped claims of no property that it holds, and a user is waiting for the run.
  if (stopped?.kind === 'violation') search.gateway.callLog.thinOut(MAX_CALLS_AFTER_VIOLATION);
  // `verifyPurity` throws if a function is not pure, and returns false if a limit cuts the test short.
  if (
    !(await verifyPurity(search.gateway, createThrottledYield(), () => limitReached() !== null, recordings))
  )
    stopped ??= limitReached();
  return buildReport(search, decided, review, options, stopped, seconds());
}

/** Runs a search until it is finished, a violation or a limit stops it, or the caller abandons it. */
async function runSearch<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  options: InternalCheckOptions,
  { limits, spill, seconds }: CheckContext,
  shouldAbandon = () => false,
): Promise<{ readonly decided: DecidedReachability<S, M, E>; readonly stopped: StopReason | null }> {
  const started = performance.now();
  const shouldStop = options.enough ?? (() => hasDecisiveViolation(search));
  let stopped: StopReason | null = null;
  const decided: DecidedReachability<S, M, E> = new Map();
  const pause = createThrottledYield();
  let reportedAt = started;
  let savedAt = started;
  // The `depth` of a violated property is the length of its shortest counterexample. A violation in the next
  // level counts only once the current level is completely expanded. The set of violations is then the same
  // for any number of threads.
  let knownViolations = search.violated.filter(({ depth }) => depth <= search.depth).length;
  const save = () => {
    options.checkpoints?.save(createCheckpoint(search, seconds(), selectedPropertyNames(options)));
    savedAt = performance.now();
  };
  if (knownViolations > 0 && shouldStop(search.violated.map(({ name }) => name)))
    stopped = { kind: 'violation' };

  const task = createSearchTask(search, decided);
  const nextBatchSize = createAdaptiveBatchSize(MAX_BATCH_STATES);
  // `search.cursor` is the number of expanded states, and `search.size` the number of found states.
  let sliceEnd = search.cursor + limits.nextSliceSize(search.sizeWithinConstraints);
  while (stopped === null && !shouldAbandon() && !task.done) {
    const levelComplete = task.run(Math.min(nextBatchSize(), sliceEnd - search.cursor));
    // Batch sizes depend on the clock, but the point at which the state limit stops a search must not. So the
    // limit is checked only at the end of a level or of a slice, whose length depends only on the number of
    // states found. At other times, the limits are given a state count of 0.
    const shouldCheckStateLimit = levelComplete || search.cursor >= sliceEnd;
    if (shouldCheckStateLimit) sliceEnd = search.cursor + limits.nextSliceSize(search.sizeWithinConstraints);
    const now = performance.now();
    if (levelComplete && !search.done && search.violated.length > knownViolations) {
      knownViolations = search.violated.length;
      if (shouldStop(search.violated.map(({ name }) => name))) stopped = { kind: 'violation' };
    }
    if (stopped === null && !task.done) {
      if (levelComplete) options.onLevel?.(search);
      stopped =
        limits.reasonToStopSearch(shouldCheckStateLimit ? search.sizeWithinConstraints : 0, task.bytes) ??
        spill?.spillIfNeeded(search) ??
        null;
      if (stopped !== null || now - savedAt >= (options.checkpoints?.every ?? Infinity) * 1000) save();
    }
    if (now - reportedAt >= 1000 && options.onProgress) {
      reportedAt = now;
      options.onProgress(measureProgress(search, seconds()));
    }
    await pause();
  }
  return { decided, stopped };
}

/**
 * Combines the breadth-first search and the searches for the `alwaysReachable` properties, which follow it
 * one at a time, into one task that runs in batches.
 */
function createSearchTask<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  decided: DecidedReachability<S, M, E>,
) {
  // A restricted system omits some runs. An `alwaysReachable` property cannot be decided for it, because an
  // omitted run might reach the goal.
  const reachabilityProperties =
    search.system.restricted === undefined ? [...search.checker.reachabilityGoals.keys()] : [];
  let reachability: Reachability<S, M, E> | undefined;
  return {
    get done() {
      return search.done && decided.size === reachabilityProperties.length;
    },
    get bytes() {
      return search.bytes + (reachability?.bytes ?? 0);
    },
    /** Processes up to `count` states. Returns whether that completed a level or decided a property. */
    run(count: number): boolean {
      if (!search.done) return search.run(count);
      const property = reachabilityProperties[decided.size]!;
      reachability ??= new Reachability(search, property);
      if (!reachability.run(count)) return false;
      decided.set(property, reachability);
      reachability = undefined;
      return true;
    },
  };
}

function createSearch<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  spill: SpillPolicy | undefined,
  forgetting?: Forgetting<S, M, E>,
) {
  const {
    checkpoints,
    resume,
    workers,
    onSingleThread,
    symmetry = false,
    alwaysKeptStates,
    tuning,
  } = options;
  if (workers && (checkpoints || resume))
    throw new SystemError(
      'workers cannot be used with checkpoints or resume, because a parallel search cannot be saved',
    );
  if (workers) return new ParallelSearch(system, workers, { symmetry, onSingleThread, forgetting, tuning });
  if (resume) return resumeSearch(system, resume, spill, tuning);
  return checkpoints
    ? createRecordedSearch(system, { symmetry, tuning })
    : new BreadthFirstSearch(system, { symmetry, keepLevels: false, alwaysKeptStates, forgetting, tuning });
}

export function selectedPropertyNames({ resume, properties }: CheckOptions): readonly string[] | undefined {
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
  { limits, spill }: CheckContext,
): Promise<boolean> {
  search.restart();
  // If an interrupt has already stopped the first search, still build the counterexample.
  const wasAlreadyAborted = signal?.aborted;
  const nextBatchSize = createAdaptiveBatchSize(MAX_BATCH_STATES);
  const pause = createThrottledYield();
  while (search.depth < depth && !search.done) {
    search.run(Math.min(nextBatchSize(), limits.nextSliceSize(search.size)));
    if (limits.reasonToStopCheck(search.bytes) ?? spill?.spillIfNeeded(search)) return false;
    await pause();
    if (signal?.aborted && !wasAlreadyAborted) return false;
  }
  return true;
}
