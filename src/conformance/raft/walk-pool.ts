/**
 * Lets several threads take the walks, each with programs of its own. The main thread counts the walks in their order.
 * At the first walk that has found something, it stops the workers and continues alone, starting with that walk. The
 * result therefore does not depend on the number of threads.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { FinishedWalk, Shard, SimulationOptions } from '../../../model-check/internal.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import type { ServerPrograms, WalkThreads } from './programs.ts';
import type { ServerScenario } from './scenarios.ts';

/** The `workerData` of walk-worker.ts. */
export interface WalkJob {
  readonly scenario: ServerScenario;
  readonly programs: ServerPrograms;
  readonly options: SimulationOptions & { readonly shard: Shard };
}

/** A worker reports each walk that has found nothing. It ends after any other walk, and reports a violation. */
export type WalkMessage = FinishedWalk | WorkerViolation;
export interface WorkerViolation {
  readonly walk: number;
  readonly facts: string;
}

/** The first walks are slow, and say little about the others. */
const WALKS_BEFORE_ESTIMATE = 30;

export class WalkPool {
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

  constructor(job: WalkJob, threads: WalkThreads) {
    this.job = job;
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
      const workerData: WalkJob = { ...job, options: { ...job.options, shard } };
      const worker = new Worker(resolveWorkerScript(import.meta.url, 'walk-worker'), { workerData });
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
