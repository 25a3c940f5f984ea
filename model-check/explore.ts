/** The breadth-first search of a check: creates the search, runs it (search-runner.ts), and builds its report. */
import type { InternalCheckOptions } from './check-options.ts';
import { searchWithoutDeadMessages } from './dead-messages/passes.ts';
import { verifyPurity } from './gateway/fresh-realm.ts';
import type { DraftReport } from './report/draft-report.ts';
import type { StopReason } from './report/stop-reason.ts';
import { BreadthFirstSearch } from './search/breadth-first-search.ts';
import {
  buildReport,
  type CountedSearch,
  type DecidedReachability,
  type NamedReview,
  reviewSearch,
} from './search/build-report.ts';
import { createRecordedSearch, resumeSearch } from './search/checkpoint.ts';
import { createThrottledYield } from './search/pacing.ts';
import { ParallelSearch } from './search/parallel-search.ts';
import type { SpillPolicy } from './search/spill.ts';
import { type CheckContext, SearchRunner } from './search-runner.ts';
import { listReviewedStates } from './slot-search/slot-review.ts';
import { SlotSearch } from './slot-search/slot-search.ts';
import { UnsuitedToSlots } from './slot-search/slot-space.ts';
import { listHandlers } from './slot-search/translation.ts';
import type { Envelope, System } from './system/system.ts';
import { SystemError } from './system/system-error.ts';
import { isAccepted } from './system/warning.ts';
import type { Forgetting } from './tables/live-channel.ts';

/** The number of calls that the test for purity repeats if a violation has stopped the search. */
const MAX_CALLS_AFTER_VIOLATION = 2048;
const MAX_HEAD_START_SECONDS = 10;

interface Exploration<S, M extends Envelope, E> {
  /** The report, which has no counterexample yet. Its `stopped` says why the search ended early. */
  readonly report: DraftReport;
  /** The search, from which a counterexample can be built. */
  readonly search: BreadthFirstSearch<S, M, E>;
  /** The finished search for each `alwaysReachable` property. */
  readonly decided: DecidedReachability<S, M, E>;
}

/** Runs the search until it is finished or stopped, then tests the purity of the system's functions. */
export async function explore<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  context: CheckContext,
): Promise<Exploration<S, M, E>> {
  const bySlots = await exploreBySlots(system, options, context);
  if (bySlots) return bySlots;
  if (options.forgetsDeadMessages) return exploreWithoutDeadMessages(system, options, context);
  return await runSearch(createSearch(system, options, context.spill), options, context);
}

/** Returns undefined if the system needs the tables of the general search, or is faster with them. */
async function exploreBySlots<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { onLevel: _, checkpoints, ...options }: InternalCheckOptions,
  context: CheckContext,
): Promise<Exploration<S, M, E> | undefined> {
  const { symmetry, resume, forgetsDeadMessages } = options;
  const { reuse } = context;
  const end = performance.now() + 1000 * (checkpoints ? findHeadStart(checkpoints.every, options) : Infinity);
  const handlers = symmetry || resume ? undefined : listHandlers(system);
  if (!handlers || options.tuning?.usesSlotSearch === false || !reuse.begin(/* isFirstCall */ true))
    return undefined;
  try {
    const search = reuse.during(() => new SlotSearch(system, handlers, reuse, options));
    // The general search refuses checkpoints for such a system, which must not depend on how long the search takes.
    if (checkpoints && search.globalChecks.feature !== undefined) return undefined;
    const { decided, stopped } = await new SearchRunner(search, options, context).run(
      () => performance.now() >= end,
    );
    if (checkpoints && !search.done && stopped?.kind !== 'violation') return undefined;
    const report = await concludeSearch(search, decided, stopped, options, context);
    // Such a design sends no messages, so none is kept.
    const deadMessages = forgetsDeadMessages && { deadMessages: { passes: 1, keptInFull: [] } };
    return { search, decided, report: { ...report, ...deadMessages } };
  } catch (error) {
    if (error instanceof UnsuitedToSlots) return undefined;
    throw error;
  }
}

/**
 * A search by slots cannot be saved. It is so much faster that it still gets some seconds, in which it may finish.
 * Its garbage would count towards a limit on the memory, so it gets none under such a limit.
 */
function findHeadStart(interval: number, { timeLimit = Infinity, maxMemory }: InternalCheckOptions): number {
  return maxMemory === undefined ? Math.min(MAX_HEAD_START_SECONDS, interval, timeLimit / 10) : 0;
}

async function runSearch<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  options: InternalCheckOptions,
  context: CheckContext,
): Promise<Exploration<S, M, E>> {
  const { decided, stopped } = await new SearchRunner(search, options, context).run();
  const report = await concludeSearch(search, decided, stopped, options, context);
  return { report, search, decided };
}

/** Does the same in several passes, each of which is a search (dead-messages/passes.ts). */
async function exploreWithoutDeadMessages<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  context: CheckContext,
): Promise<Exploration<S, M, E>> {
  const reduced = await searchWithoutDeadMessages(system, {
    usesSymmetry: options.symmetry ?? false,
    create: (part, forgetting) => createSearch(part, options, context.spill, forgetting),
    run: (search, shouldAbandon) => new SearchRunner(search, options, context).run(shouldAbandon),
  });
  const { search, result, reached, passes, keptInFull, isVerified } = reduced;
  const stopped = result.stopped ?? reduced.goalsStopped;
  // A state whose only steps send dead messages has successors in the full system, so dead ends are not reported.
  const { deadEnds: _, ...report } = await concludeSearch(search, result.decided, stopped, options, context);
  const deadMessages = { passes, keptInFull: [...keptInFull], ...(!isVerified && { unverified: true }) };
  return { report: { ...report, reached, deadMessages }, search, decided: result.decided };
}

/** Lets the system review a search that has ended, tests the purity of its functions, and builds the report. */
export async function concludeSearch<S, M extends Envelope, E>(
  search: CountedSearch<S, M, E>,
  decided: DecidedReachability<S, M, E>,
  stopped: StopReason | null,
  options: InternalCheckOptions,
  context: CheckContext,
): Promise<DraftReport> {
  const { limits, seconds } = context;
  // After an interrupt, a user is waiting, and the fresh realm may take seconds to load a large module.
  // A counterexample needs no fresh realm, because it can be judged on its own.
  const recordings =
    search.violated.length > 0 || stopped?.kind === 'interrupt' ? undefined : context.recordings;
  // The review comes first, because it can name the cause of what the test for purity sees only as a difference.
  let review!: NamedReview;
  const accepted = [...(search.system.acceptedWarnings ?? []), ...(options.acceptedWarnings ?? [])];
  // A search by slots may first show the review only some of its states, and a warning may be about what the others have.
  for (const shown of search instanceof SlotSearch ? listReviewedStates(search) : [{}]) {
    review = await reviewSearch(search, { ...options, properties: context.properties }, recordings, shown);
    if (review.warnings.every((warning) => isAccepted(warning, accepted))) break;
  }
  const { bytes } = search;
  const limitReached = () => limits.reasonToStopReplay(bytes);
  // A search that a violation has stopped claims of no property that it holds, and a user is waiting for the run.
  if (stopped?.kind === 'violation') search.gateway.callLog.thinOut(MAX_CALLS_AFTER_VIOLATION);
  // `verifyPurity` throws if a function is not pure, and returns false if a limit cuts the test short.
  const shouldStop = () => limitReached() !== null;
  const isPurityTested = await verifyPurity(search.gateway, createThrottledYield(), shouldStop, recordings);
  const reasonToStop = isPurityTested ? stopped : (stopped ?? limitReached());
  return buildReport(search, decided, review, options, reasonToStop, seconds());
}

function createSearch<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  spill: SpillPolicy | undefined,
  forgetting?: Forgetting<S, M, E>,
) {
  const { checkpoints, resume, workers, onSingleThread, symmetry = false, alwaysKeptStates } = options;
  // Garbage counts towards a limit on the peak memory.
  const tuning = { collectsBeforeKernel: options.maxMemory !== undefined, ...options.tuning };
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
