/** Runs the covering search of a check in short batches, and reports its result. */
import type { InternalCheckOptions } from './check-options.ts';
import { CoveringSearch } from './covering/covering-search.ts';
import { findWitnessPath } from './covering/witness-path.ts';
import { describeInFullSystem } from './dead-messages/passes.ts';
import type { DraftReport } from './report/draft-report.ts';
import type { StopReason } from './report/stop-reason.ts';
import { concludeSearch } from './search/build-report.ts';
import { MAX_BATCH_STATES } from './search/limits.ts';
import { createAdaptiveBatchSize, createThrottledYield } from './search/pacing.ts';
import { countProgress } from './search/progress.ts';
import { hasDecisiveViolation, selectViolationToShow } from './search/report-parts.ts';
import type { CheckContext } from './search-runner.ts';
import type { Envelope, System } from './system/system.ts';
import { SentHistory } from './tables/sent-history.ts';

type CoveringContext = CheckContext & { readonly maxComparisons: number };

export async function exploreCovering<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  context: CoveringContext,
): Promise<DraftReport> {
  const history = new SentHistory<M>(system.actors.length);
  const { search, stopped } = await searchUntilHistoryIsKnown(system, history, options, context);
  const paths = new Map(
    [...search.witnesses.keys()].map((tracked) => [tracked, findWitnessPath(search, tracked)]),
  );
  for (const [tracked, { steps }] of paths) tracked.depth = steps.length;
  history.close();

  const summary = await concludeSearch(search, { decided: new Map(), stopped }, options, context);
  const report = { ...summary, covering: { combinations: search.cores.size } };
  const violated = selectViolationToShow(search, options.showFirst);
  const path = violated && paths.get(violated);
  if (!path) return report;
  return {
    ...report,
    counterexample: { ...describeInFullSystem(search, violated, path), isShortest: false },
  };
}

/** Starts the search again whenever a function reads sent messages that the cores have left out. */
async function searchUntilHistoryIsKnown<S, M extends Envelope, E>(
  system: System<S, M, E>,
  history: SentHistory<M>,
  options: InternalCheckOptions,
  context: CoveringContext,
) {
  for (;;) {
    history.isStale = false;
    try {
      const search = new CoveringSearch(system, history, options.tuning);
      const stopped = await runSearch(search, () => history.isStale, options, context);
      if (!history.isStale) return { search, stopped };
    } catch (error) {
      // A function that has read a forgotten message may throw because of it.
      if (!history.isStale) throw error;
    }
  }
}

async function runSearch<S, M extends Envelope, E>(
  search: CoveringSearch<S, M, E>,
  shouldAbandon: () => boolean,
  { enough = () => hasDecisiveViolation(search), onProgress }: InternalCheckOptions,
  { limits, seconds, maxComparisons, reuse }: CoveringContext,
): Promise<StopReason | null> {
  const nextBatchSize = createAdaptiveBatchSize(MAX_BATCH_STATES);
  const pause = createThrottledYield();
  let reportedAt = performance.now();
  let knownViolations = 0;
  let sliceEnd = 0;
  search.start();
  while (!search.done && !shouldAbandon()) {
    const { size, cursor, violated } = search;
    if (violated.length > knownViolations && enough(violated.map(({ name }) => name)))
      return { kind: 'violation' };
    knownViolations = violated.length;
    // Batch sizes depend on the clock, so the state limit is tested only at the end of a slice.
    const stopped = limits.reasonToStopSearch(cursor >= sliceEnd ? size : 0, search.bytes);
    if (stopped) return stopped;
    if (cursor >= sliceEnd) sliceEnd = cursor + limits.nextSliceSize(size);
    if (performance.now() - reportedAt >= 1000) {
      reportedAt = performance.now();
      onProgress?.(countProgress(search, seconds()));
    }
    reuse.during(() => search.run(Math.min(nextBatchSize(), sliceEnd - cursor), maxComparisons));
    await pause();
  }
  return null;
}
