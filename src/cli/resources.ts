/** Turns the options of a request into those of the checker, with threads, a disk, progress and signals. */

import { availableParallelism } from 'node:os';
import type { InternalCheckOptions, Report, SimulationOptions } from '../../model-check/internal.ts';
import type { Status, WalkThreads } from '../conformance/index.ts';
import { describeWalkProgress, withInterruptibleProgress } from '../report/progress.ts';
import { printToStderr } from '../report/terminal.ts';
import { withoutUndefined } from '../support/collections.ts';
import { usableMemoryBytes } from '../support/heap-size.ts';
import { formatInteger } from '../support/words.ts';
import type { BuiltSystem } from '../systems/registry.ts';
import { withWorkerPool } from '../workers/worker-pool.ts';
import type { CheckRequest } from './request.ts';
import type { RunOptions } from './run-options.ts';
import { createReduceSuggester } from './suggest-reduce.ts';
import { TemporaryDisk } from './temporary-disk.ts';

/**
 * The maximum number of threads if `--workers` is not given. The number is small because each thread takes
 * some of the limited memory that a search can address.
 */
const MAX_DEFAULT_THREADS = 4;

/** A worker starts programs and fills tables of its own, which pays only if the remaining walks take this long. */
const MIN_SECONDS_FOR_WALK_WORKERS = 10;

/** How long a measurement of the peak memory is reused. */
const PEAK_MEMORY_CACHE_MS = 20;

const suggestReduce = createReduceSuggester();

/** Calls `walk` with the options of random walks for a request, which include a progress line and an abort signal. */
export function withWalkOptions<T>(
  configuration: BuiltSystem['configuration'],
  request: CheckRequest,
  walk: (options: SimulationOptions, status: Status) => Promise<T>,
): Promise<T> {
  const { seed, shard, walks, steps, episodes } = request.run;
  return withInterruptibleProgress(request.run, (signal, statusLine) =>
    walk(
      {
        ...getCommonOptions({ configuration }, request),
        ...withoutUndefined({ seed, shard, walks, steps }),
        ...(episodes && { episodes }),
        signal,
        onProgress: (progress) => statusLine.note(describeWalkProgress(progress)),
      },
      statusLine,
    ),
  );
}

/** A search adds all initial states before it first yields. For this many, that takes about a second. */
const MANY_INITIAL_STATES = 50_000;

/**
 * Calls `search` with the checker options for a request: the limits, a worker pool, a temporary folder for
 * spilling states to disk, a progress line and an abort signal. Releases these resources afterwards.
 */
export async function withSearchOptions<T>(
  built: BuiltSystem,
  request: CheckRequest,
  search: (options: InternalCheckOptions, status: Status) => Promise<T>,
): Promise<T> {
  const { workers, reduce, symmetry, deriveReceiveOnly, memory, maxStates, ...runOptions } = request.run;
  const disk = new TemporaryDisk();
  return await withWorkerPool(workers ?? chooseThreadCount(request.run), (pool) => {
    // Threads that the user asked for start at once. Default threads start only for a large state space.
    if (workers !== undefined) pool?.start?.();
    const hasLongSetUp = (built.system.initials?.length ?? 0) > MANY_INITIAL_STATES;
    return withInterruptibleProgress(
      runOptions,
      (signal, statusLine) =>
        search(
          {
            ...getCommonOptions(built, request),
            ...(reduce && { reduce }),
            // Only an explicit `off` rules a reduction out under `reduce`. `passive` derives the receive-only actors.
            ...(symmetry && { symmetry: symmetry === 'on' }),
            ...(deriveReceiveOnly && { passive: deriveReceiveOnly === 'on' }),
            ...withoutUndefined({ workers: pool, maxMemory: memory, maxStates }),
            onSingleThread: (reason) => {
              if (workers !== undefined && !runOptions.quiet)
                process.stderr.write(`continuing with one thread: ${reason}\n`);
            },
            spill: {
              disk,
              memory: memory ?? usableMemoryBytes(),
              onStart: (states) => {
                statusLine.end();
                if (!runOptions.quiet)
                  printToStderr(
                    `memory is short at ${formatInteger(states)} states: continuing on disk, in ${disk.folder}`,
                  );
              },
              onSkip: (obstacle) => {
                statusLine.end();
                const reason =
                  obstacle.kind === 'no-room'
                    ? disk.explainLackOfRoom(obstacle.neededBytes)
                    : 'an always-reachable property needs all states in memory (select the others with --property)';
                if (!runOptions.quiet)
                  printToStderr(`memory is short, and the search cannot continue on disk: ${reason}`);
              },
            },
            // `paths` reports how many states the kernel has expanded, and how many TypeScript has.
            paths: runOptions.json || runOptions.verbose,
            signal,
            onProgress: (progress) => {
              const suggestion = suggestReduce(built.system, request, progress);
              if (suggestion) {
                statusLine.end();
                printToStderr(suggestion);
              }
              statusLine.show(progress);
            },
          },
          statusLine,
        ),
      { hasLongSetUp },
    );
  }).finally(() => disk.close());
}

/** Returns the number of threads to use when `--workers` is not given. */
export function chooseThreadCount({ checkpoint, resume, maxStates }: RunOptions): number {
  // A search on several threads cannot be saved in a checkpoint. It also overshoots --max-states by more
  // states than a single thread does.
  const needsSingleThread = checkpoint !== undefined || resume !== undefined || maxStates !== undefined;
  return needsSingleThread ? 1 : Math.min(availableParallelism(), MAX_DEFAULT_THREADS);
}

/** A shard leaves the other cores to the other shards, and `--show-stderr` prints the output of one walk at a time. */
export const chooseWalkThreads = ({ run }: CheckRequest): WalkThreads => ({
  count: run.showStderr || run.shard ? 1 : (run.workers ?? chooseThreadCount(run)),
  minSeconds: MIN_SECONDS_FOR_WALK_WORKERS,
});

/** Returns the checker options that a search and random walks have in common. */
export function getCommonOptions(
  { configuration }: Pick<BuiltSystem, 'configuration'>,
  { run, recipe }: CheckRequest,
): Pick<
  InternalCheckOptions & SimulationOptions,
  'properties' | 'timeLimit' | 'since' | 'peakMemory' | 'configuration' | 'mutant'
> {
  return {
    ...(run.property ? { properties: run.property } : {}),
    // `since: 0` counts the time limit from the start of the process, which is the time that the user waits.
    ...(run.timeLimit === undefined ? {} : { timeLimit: run.timeLimit, since: 0 }),
    peakMemory: createPeakMemoryReader(),
    configuration: configuration as Report['configuration'],
    mutant: recipe.mutant,
  };
}

/**
 * Creates a function that returns the peak memory of the process in bytes. The value is cached briefly,
 * because a search calls the function thousands of times a second.
 */
function createPeakMemoryReader(): () => number {
  // On Linux, `maxRSS` starts at the size of the parent process, so it counts only once this process has raised it.
  const inherited = process.resourceUsage().maxRSS;
  let peakBytes = 0;
  let measuredAt = -Infinity;
  return () => {
    if (performance.now() - measuredAt > PEAK_MEMORY_CACHE_MS) {
      // `maxRSS` is in kibibytes.
      const { maxRSS } = process.resourceUsage();
      peakBytes = Math.max(peakBytes, maxRSS > inherited ? maxRSS * 1024 : process.memoryUsage.rss());
      measuredAt = performance.now();
    }
    return peakBytes;
  };
}
