/**
 * Ends a check in which one call of the user's code does not return. Such a call blocks the event loop, so neither the
 * time limit nor Ctrl-C could end the check. A second thread looks into the main thread through the inspector.
 */
import { url as findDebuggerUrl } from 'node:inspector';
import { Worker } from 'node:worker_threads';
import { countSystemCalls } from '../../model-check/internal.ts';
import { LimitError } from '../support/input-error.ts';
import type { RunOptions } from './run-options.ts';
import { findUserModule, locateRunningUserCode } from './user-code.ts';

const DEFAULT_HANDLER_TIMEOUT_SECONDS = 10;
const SAMPLE_INTERVAL_MS = 250;
const SAMPLE_EVENT = 'synod:watchdog-sample';

/** The values of the cell that the threads share. The main thread sets `responsive` whenever its event loop turns. */
const State = { responsive: 0, silent: 1, sampling: 2, overdue: 3 } as const;

/**
 * The thread waits for each sample, so a suspended process or a long garbage collection counts as only one interval.
 * The main thread must leave the user's function before it exits, or Node would print that it waits for a debugger.
 */
const THREAD_SOURCE = `
  const { parentPort, workerData: cell } = require('node:worker_threads');
  const { Session } = require('node:inspector');
  function post(method, parameters) {
    const session = new Session();
    session.connectToMainThread();
    session.post(method, parameters);
    session.disconnect();
  }
  function watch() {
    if (Atomics.compareExchange(cell, 0, ${State.silent}, ${State.sampling}) === ${State.silent}) {
      post('Runtime.evaluate', { expression: 'process.emit("${SAMPLE_EVENT}")' });
      Atomics.wait(cell, 0, ${State.sampling});
    }
    Atomics.compareExchange(cell, 0, ${State.responsive}, ${State.silent});
    if (Atomics.load(cell, 0) !== ${State.overdue}) return setTimeout(watch, ${SAMPLE_INTERVAL_MS});
    post('Runtime.terminateExecution');
    parentPort.postMessage('terminated');
  }
  watch();
`;

/** Runs a check, and ends the process with a `LimitError` if a call of the user's module exceeds `--handler-timeout`. */
export async function withLoopWatchdog<T>(
  { handlerTimeout = DEFAULT_HANDLER_TIMEOUT_SECONDS }: RunOptions,
  check: () => Promise<T>,
): Promise<T> {
  if (findUserModule() === undefined) return await check();
  const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const thread = new Worker(THREAD_SOURCE, { eval: true, execArgv: [], env: {}, workerData: cell });
  thread.unref();
  let sampledCall = countSystemCalls();
  let stalledMs = 0;

  const sample = (): void => {
    // Synod's own work, such as the growth of a large table, ends by itself. A breakpoint is no loop either.
    const place = findDebuggerUrl() === undefined ? locateRunningUserCode() : undefined;
    const isSameCall = place !== undefined && countSystemCalls() === sampledCall;
    stalledMs = isSameCall ? stalledMs + SAMPLE_INTERVAL_MS : 0;
    sampledCall = countSystemCalls();
    const isOverdue = stalledMs >= handlerTimeout * 1000;
    if (isOverdue) {
      clearInterval(heartbeat);
      thread.once('message', () => {
        throw new LimitError(
          `${place} has not returned after ${handlerTimeout} s, so the check ends without a verdict. If the function is slow and does not loop, raise --handler-timeout`,
        );
      });
      thread.ref();
    }
    Atomics.store(cell, 0, isOverdue ? State.overdue : State.silent);
    Atomics.notify(cell, 0);
  };
  const heartbeat = setInterval(() => {
    stalledMs = 0;
    Atomics.compareExchange(cell, 0, State.silent, State.responsive);
  }, SAMPLE_INTERVAL_MS / 2).unref();

  process.on(SAMPLE_EVENT, sample);
  try {
    return await check();
  } finally {
    clearInterval(heartbeat);
    void thread.terminate();
    process.off(SAMPLE_EVENT, sample);
  }
}
