/**
 * Lets several threads take the walks, each with programs of its own. The main thread counts the walks in their order.
 * At the first walk that has found something, it stops the workers and continues alone, starting with that walk. The
 * result therefore does not depend on the number of threads.
 */
import { once } from 'node:events';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import type {
  FinishedWalk,
  SamplingHooks,
  Shard,
  SimulationOptions,
  Warning,
} from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import type { CallOptions } from '../programs/limits.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import { REAL_TIMER_ADVICE } from '../programs/timer-advice.ts';

/** Starting a thread and its programs takes seconds of CPU time, which a short check would not get back. */
export interface WalkThreads {
  readonly count: number;
  /** How long the remaining walks must be expected to take, for the further threads to start. */
  readonly minSeconds: number;
}

export interface ThreadedPrograms {
  readonly callOptions: CallOptions;
  /** The threads that take walks by episodes. By default there is one. */
  readonly walkThreads?: WalkThreads | undefined;
}

/** What a worker needs for its walks. It must be plain data. */
export interface WalkSubject<Programs = unknown> {
  /** The script of the worker, which calls `serveWalkPool`. */
  readonly workerUrl: string;
  readonly scenario: unknown;
  readonly programs: Programs;
}

interface WalkJob extends WalkSubject {
  readonly options: SimulationOptions & { readonly shard: Shard };
}

/** A worker reports each walk that has found nothing. It ends after any other walk, and reports a violation. */
type WalkMessage = FinishedWalk | WorkerViolation;
interface WorkerViolation {
  readonly walk: number;
  readonly facts: string;
}

/** The first walks are slow, and say little about the others. */
const WALKS_BEFORE_ESTIMATE = 30;

const warnOfUnrepeatedWalk = ({ walk, facts }: WorkerViolation): Warning => ({
  name: 'unrepeated-walk',
  text: `walk ${walk} went wrong once, but not when it was repeated: ${facts}. Either the server is not deterministic, or its processes share a file or a port, and need --workers 1. ${REAL_TIMER_ADVICE}`,
});

/**
 * Calls `use` with the function through which other threads take walks. The threads get no callbacks of the programs.
 *
 * @returns the result of `use`, and the warnings that apply if the main thread has found nothing
 */
export async function takeOnThreads<T>(
  { programs, ...subject }: WalkSubject<ThreadedPrograms>,
  options: SimulationOptions,
  use: (takeElsewhere: NonNullable<SamplingHooks['takeElsewhere']>) => Promise<T>,
): Promise<[T, Warning[]]> {
  const { walkThreads, callOptions, ...data } = programs;
  const { onStderr: _, status: __, onWarning: ___, ...limits } = callOptions;
  const pool = new WalkPool({ ...subject, programs: { ...data, callOptions: limits } }, options, walkThreads);
  const result = await use((walk) => pool.take(walk)).finally(() => pool.stop());
  return [result, pool.violation ? [warnOfUnrepeatedWalk(pool.violation)] : []];
}

class WalkPool {
  /** The violation of a walk that the main thread was then told to repeat. */
  violation: WorkerViolation | undefined;
  private readonly job: WalkJob;
  private readonly threads: WalkThreads;
  private readonly startedAtMs = performance.now();
  private readonly messages = new Map<number, WalkMessage>();
  /** The running workers, by their position in the rotation. */
  private readonly workers = new Map<number, Worker>();
  private walkedAlone = 0;
  private firstShared: number | undefined;
  private onChange = () => {};

  constructor(
    subject: WalkSubject,
    { properties, seed, walks, steps, shard = { index: 0, of: 1 } }: SimulationOptions,
    threads: WalkThreads = { count: 1, minSeconds: 0 },
  ) {
    const options = { ...withoutUndefined({ properties, seed, walks, steps }), shard, episodes: true };
    this.job = { ...subject, options };
    this.threads = threads;
  }

  /** Returns a walk that a worker has taken, or undefined if the caller must take the walk. */
  async take(walk: number): Promise<FinishedWalk | undefined> {
    if (this.firstShared === undefined) {
      if (!this.isWorthStarting(walk)) {
        this.walkedAlone += 1;
        return undefined;
      }
      this.firstShared = walk;
      this.start(walk);
    }
    const position = ((walk - this.firstShared) / this.job.options.shard.of) % this.threads.count;
    while (this.workers.has(position) && !this.messages.has(walk))
      await new Promise<void>((resolve) => {
        this.onChange = resolve;
      });
    const message = this.messages.get(walk);
    this.messages.delete(walk);
    if (message && !('facts' in message)) return message;
    this.violation ??= message;
    await this.stop();
    return undefined;
  }

  /** Lets each worker finish its walk and stop its programs. */
  async stop(): Promise<void> {
    const workers = [...this.workers.values()];
    for (const worker of workers) worker.postMessage('stop');
    await Promise.allSettled(workers.map((worker) => once(worker, 'exit')));
    this.messages.clear();
    this.firstShared ??= 0;
  }

  private isWorthStarting(walk: number): boolean {
    const { walks = Infinity, shard } = this.job.options;
    const secondsPerWalk = (performance.now() - this.startedAtMs) / 1000 / this.walkedAlone;
    const secondsLeft =
      this.walkedAlone < WALKS_BEFORE_ESTIMATE ? 0 : (secondsPerWalk * (walks - walk)) / shard.of;
    return this.threads.count > 1 && secondsLeft >= this.threads.minSeconds;
  }

  private start(firstWalk: number): void {
    const { job, threads } = this;
    const stride = job.options.shard.of;
    for (let position = 0; position < threads.count; position++) {
      const shard = { index: firstWalk + position * stride, of: threads.count * stride };
      const ownJob: WalkJob = { ...job, options: { ...job.options, shard } };
      const worker = new Worker(new URL(job.workerUrl), { workerData: ownJob });
      this.workers.set(position, worker);
      worker.on('message', (message: WalkMessage) => {
        this.messages.set(message.walk, message);
        this.onChange();
      });
      // The main thread takes the walks of a worker that has failed, and meets the same error if it matters.
      worker.on('error', () => {});
      worker.on('exit', () => {
        this.workers.delete(position);
        this.onChange();
      });
    }
  }
}

type TakeWalks = (
  scenario: never,
  programs: never,
  options: SimulationOptions,
  hooks: SamplingHooks,
) => Promise<SampleResult>;

/** Takes the walks that a pool has given to this worker thread. */
export async function serveWalkPool(takeWalks: TakeWalks): Promise<void> {
  const { scenario, programs, options } = workerData as WalkJob;
  const { index: firstWalk, of } = options.shard;
  const post = (message: WalkMessage) => parentPort?.postMessage(message);
  const stopping = new AbortController();
  parentPort?.once('message', () => stopping.abort());

  const { report } = await takeWalks(
    scenario as never,
    programs as never,
    { ...options, shard: { index: firstWalk % of, of }, signal: stopping.signal },
    {
      firstWalk,
      // Stopping also skips the shrinking, which the main thread does.
      onWalk: (walk, hasFound) => (hasFound ? stopping.abort() : post(walk)),
    },
  );
  if (report.counterexample)
    post({ walk: firstWalk + (report.walked - 1) * of, facts: report.counterexample.facts });
  parentPort?.close();
}
