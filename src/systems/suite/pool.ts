import { on } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { Progress, Report } from '../../../model-check/index.ts';
import { workerFile } from '../../workers/file.ts';
import type { SuiteEntry } from './entries.ts';
import type { Decided } from './statements.ts';

/** What a worker is to decide: an entry, or the statement of that name. */
export type Task = SuiteEntry | { readonly statement: string };

/** What a worker says. */
export type Answer =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'report'; readonly report: Report }
  | ({ readonly kind: 'decided'; readonly seconds: number } & Decided)
  | { readonly kind: 'error'; readonly message: string };

/** Has tasks decided on worker threads, one for each core, in order; each answer is passed on as it comes. */
export async function runEntries<T extends Task>(
  entries: readonly T[],
  signal: AbortSignal,
  receive: (task: T, answer: Answer) => void,
): Promise<void> {
  const queue = [...entries];
  const threads = Math.max(1, Math.min(availableParallelism(), entries.length));
  await Promise.all(Array.from({ length: threads }, () => runThread(queue, signal, receive)));
}

async function runThread<T extends Task>(
  queue: T[],
  signal: AbortSignal,
  receive: (task: T, answer: Answer) => void,
): Promise<void> {
  const worker = new Worker(workerFile(import.meta.url, 'suite-worker'));
  try {
    const answers = on(worker, 'message', { signal, close: ['exit'] });
    let task = queue.shift();
    if (!task) return;
    worker.postMessage(task);
    for await (const [answer] of answers as AsyncIterable<[Answer]>) {
      receive(task, answer);
      if (answer.kind === 'progress') continue;
      task = queue.shift();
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
