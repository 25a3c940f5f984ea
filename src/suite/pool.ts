/**
 * The worker pool of `synod suite`. Each worker thread runs suite-worker.ts. An *entry* of the suite is one
 * search with an expected result. A *statement* is one step of a safety argument, such as a refinement.
 */
import { on } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { Progress, Report } from '../../model-check/index.ts';
import { resolveWorkerScript } from '../workers/file.ts';
import type { SuiteEntry } from './entry.ts';
import type { StatementVerdict } from './statement.ts';

/** One unit of work for a worker: an entry to check, or the name of a statement to check. */
export type SuiteTask = SuiteEntry | { readonly statement: string };

/**
 * A message from a worker about its current task. Any number of `progress` messages are followed by one final
 * message: `report` for an entry, `decided` with the verdict on a statement, or `error` if the task threw.
 */
export type SuiteWorkerMessage =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'report'; readonly report: Report }
  | ({ readonly kind: 'decided'; readonly seconds: number } & StatementVerdict)
  | { readonly kind: 'error'; readonly message: string };

/**
 * Runs tasks on worker threads, with at most one thread for each core. Tasks start in the given order, and may
 * finish in any order. If the signal aborts, the workers are terminated and the function returns normally.
 *
 * @param onMessage is called for each message of a worker, as soon as the message arrives
 */
export async function runSuiteTasks<T extends SuiteTask>(
  tasks: readonly T[],
  signal: AbortSignal,
  onMessage: (task: T, message: SuiteWorkerMessage) => void,
): Promise<void> {
  const waiting = [...tasks];
  const threadCount = Math.max(1, Math.min(availableParallelism(), tasks.length));
  await Promise.all(
    Array.from({ length: threadCount }, () => runWorker(() => waiting.shift(), signal, onMessage)),
  );
}

/** Starts one worker, and gives it one task at a time until no task is left. */
async function runWorker<T extends SuiteTask>(
  takeTask: () => T | undefined,
  signal: AbortSignal,
  onMessage: (task: T, message: SuiteWorkerMessage) => void,
): Promise<void> {
  const worker = new Worker(resolveWorkerScript(import.meta.url, 'suite-worker'));
  try {
    // The iterator ends if the worker exits, and throws if the worker fails or the signal aborts.
    const messages = on(worker, 'message', { signal, close: ['exit'] });
    let task = takeTask();
    if (!task) return;
    worker.postMessage(task);

    for await (const [message] of messages as AsyncIterable<[SuiteWorkerMessage]>) {
      onMessage(task, message);
      if (message.kind === 'progress') continue;
      task = takeTask();
      if (!task) return;
      worker.postMessage(task);
    }
    throw new Error('a worker thread has exited unexpectedly');
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await worker.terminate();
  }
}
