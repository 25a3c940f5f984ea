/** The breadth-first search of a check: creates the search, runs it (search-runner.ts), and builds its report. */
import type { InternalCheckOptions } from './check-options.ts';
import { searchWithoutDeadMessages } from './dead-messages/passes.ts';
import type { DraftReport } from './report/draft-report.ts';
import { BreadthFirstSearch } from './search/breadth-first-search.ts';
import { concludeSearch, type DecidedReachability } from './search/build-report.ts';
import { createRecordedSearch, resumeSearch } from './search/checkpoint.ts';
import { ParallelSearch } from './search/parallel-search.ts';
import type { SpillPolicy } from './search/spill.ts';
import { type CheckContext, SearchRunner } from './search-runner.ts';
import { listReviewedStates } from './slot-search/slot-review.ts';
import { SlotSearch } from './slot-search/slot-search.ts';
import { UnsuitedToSlots } from './slot-search/slot-space.ts';
import { listHandlers } from './slot-search/translation.ts';
import type { Envelope, System } from './system/system.ts';
import { SystemError } from './system/system-error.ts';
import type { Forgetting } from './tables/live-channel.ts';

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
    const result = await new SearchRunner(search, options, context).run(() => performance.now() >= end);
    if (checkpoints && !search.done && result.stopped?.kind !== 'violation') return undefined;
    // The review may first see only some of the states, and a warning may be about what the others have.
    const report = await concludeSearch(search, result, options, context, listReviewedStates(search));
    // Such a design sends no messages, so none is kept.
    const deadMessages = forgetsDeadMessages && { deadMessages: { passes: 1, keptInFull: [] } };
    return { search, decided: result.decided, report: { ...report, ...deadMessages } };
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
  const result = await new SearchRunner(search, options, context).run();
  return { report: await concludeSearch(search, result, options, context), search, decided: result.decided };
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
  const { deadEnds: _, ...report } = await concludeSearch(search, { ...result, stopped }, options, context);
  const deadMessages = { passes, keptInFull: [...keptInFull], ...(!isVerified && { unverified: true }) };
  return { report: { ...report, reached, deadMessages }, search, decided: result.decided };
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
