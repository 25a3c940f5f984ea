import { Worker } from 'node:worker_threads';
import type { FreshRealm } from '../../model-check/internal.ts';
import type { Selection } from '../select-system.ts';
import { resolveWorkerScript } from './file.ts';

/**
 * Creates a function that replays recorded calls in a *fresh realm*: a new worker thread, which loads the
 * user's module again and so has its own module-level variables. The checker uses the replay to detect system
 * functions that depend on hidden state.
 *
 * The function resolves to the index of the first call whose response differs. It resolves to undefined if
 * all responses match, or if the thread fails.
 *
 * @param module the URL of the module that exports the system
 */
export const createFreshRealm =
  (module: string, selection: Selection): FreshRealm =>
  (recording) =>
    new Promise((resolve) => {
      const thread = new Worker(resolveWorkerScript(import.meta.url, 'realm-worker'), {
        workerData: { module, selection, recording },
        argv: process.argv.slice(2),
        // Do not forward the thread's output: the main thread has already shown what the module prints.
        stdout: true,
        stderr: true,
      });
      const finish = (mismatchIndex: number | undefined) => {
        resolve(mismatchIndex);
        void thread.terminate();
      };
      thread.once('message', finish);
      thread.once('error', () => finish(undefined));
      thread.once('exit', () => finish(undefined));
    });
