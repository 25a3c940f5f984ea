import { MessageChannel, Worker } from 'node:worker_threads';
import { poolMemory, type WorkerPool } from '../../model-check/internal.ts';
import { resolveWorkerScript } from './file.ts';

/** A worker pool made of Node's worker threads. It serves one check at a time, and its owner must stop it. */
export interface WorkerThreads extends WorkerPool {
  /** Starts the threads, unless they have been started already. */
  start(): void;
  /** Terminates the threads. */
  stop(): Promise<void>;
}

/**
 * Runs a task with a worker pool, and stops the pool afterwards.
 *
 * @param threadCount includes the calling thread; if the count is 1, the task receives no pool
 */
export async function withWorkerPool<T>(
  threadCount: number,
  task: (pool: WorkerPool | undefined) => Promise<T>,
): Promise<T> {
  const pool = threadCount > 1 ? createWorkerThreads(threadCount - 1) : undefined;
  try {
    return await task(pool);
  } finally {
    await pool?.stop();
  }
}

/**
 * Creates a worker pool and its shared memory. No thread runs until `start` is called.
 *
 * @param workerCount the number of threads besides the calling thread, at least 1
 */
export function createWorkerThreads(workerCount: number): WorkerThreads {
  const memory = poolMemory(workerCount);
  const spawnWorker = (workerIndex: number) => {
    const { port1, port2 } = new MessageChannel();
    const thread = new Worker(resolveWorkerScript(import.meta.url, 'check-worker'), {
      // `post` is the data with which check-worker.ts starts the kernel's worker loop.
      workerData: { post: { ...memory, worker: workerIndex }, port: port2 },
      transferList: [port2],
    });
    // An idle pool must not keep the process alive.
    port1.unref();
    thread.unref();
    return { thread, port: port1 };
  };
  let threads: ReturnType<typeof spawnWorker>[] = [];
  return {
    ...memory,
    start: () => {
      if (threads.length === 0)
        threads = memory.errorBuffers.map((_, workerIndex) => spawnWorker(workerIndex));
    },
    post: (workerIndex, message) => threads[workerIndex]?.port.postMessage(message),
    stop: async () => {
      await Promise.all(threads.map(({ thread }) => thread.terminate()));
    },
  };
}
