/**
 * Lets SIGINT and SIGTERM end a check while a function of the user's module loops. A listener in the main thread would
 * never run, so a second thread listens too, and interrupts the main thread through the inspector.
 */
import { writeSync } from 'node:fs';
import { constants } from 'node:os';
import { Worker } from 'node:worker_threads';
import { killAllPrograms } from '../conformance/processes.ts';
import { renderWithoutColors } from '../report/terminal.ts';
import type { RunOptions } from './run-options.ts';
import { findUserModule, locateRunningUserCode } from './user-code.ts';

/** How long a check has to notice a signal by itself, which lets it print a report. */
const GRACE_MS = 2000;
/** A batch of slow handlers looks like a loop, and ending that batch would lose the work since the last checkpoint. */
const CHECKPOINT_GRACE_MS = 60_000;
const START_TIMEOUT_MS = 5000;
const OVERDUE_EVENT = 'synod:signal-overdue';

/**
 * No public API does this job: `process.on` gives a worker no signals, and `breakOnSigint` of `node:vm` covers neither
 * SIGTERM nor asynchronous code. Removing the check's listeners during a loop would lose a signal that has already come.
 * If Node lacks the internal module or the inspector, the thread fails before it listens. The check then runs without a
 * watchdog, and notices a signal only between two calls of the user's code.
 */
const THREAD_SOURCE = `
  const { parentPort, workerData: { hasStarted, graceMs } } = require('node:worker_threads');
  try {
    const { Session } = require('node:inspector');
    const { startListeningIfSignal, stopListeningIfSignal } = require('internal/process/signal');
    process.on('newListener', startListeningIfSignal).on('removeListener', stopListeningIfSignal);
    const remind = (signal) => {
      const session = new Session();
      session.connectToMainThread();
      session.post('Runtime.evaluate', { expression: 'process.emit("${OVERDUE_EVENT}", "' + signal + '")' });
      session.disconnect();
    };
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => setInterval(remind, graceMs, signal));
    parentPort.on('message', (signal) => process.kill(process.pid, signal));
  } finally {
    Atomics.store(hasStarted, 0, 1);
    Atomics.notify(hasStarted, 0);
  }
`;

/** Returns undefined if Node refuses the thread or its flag, since a check must not fail for want of a watchdog. */
function startThread(graceMs: number): Worker | undefined {
  const hasStarted = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  try {
    const thread = new Worker(THREAD_SOURCE, {
      eval: true,
      execArgv: ['--expose-internals'],
      env: {},
      workerData: { hasStarted, graceMs },
    });
    thread.on('error', () => {}).unref();
    Atomics.wait(hasStarted, 0, 0, START_TIMEOUT_MS);
    return thread;
  } catch {
    return undefined;
  }
}

/**
 * Returns the function that stops the watchdog.
 *
 * @param noticed is aborted when the check has noticed the signal
 */
export function startLoopWatchdog(noticed: AbortSignal, { checkpoint, resume }: RunOptions): () => void {
  if (findUserModule() === undefined) return () => {};
  const thread = startThread(checkpoint || resume ? CHECKPOINT_GRACE_MS : GRACE_MS);
  if (thread === undefined) return () => {};
  const onOverdue = (signal: NodeJS.Signals) => {
    // Synod's own work, such as the growth of a large table, ends by itself.
    const place = noticed.aborted ? undefined : locateRunningUserCode();
    if (place === undefined) return;
    const text = `synod: ${place} is still running, and may be in an endless loop; ${signal} ends the check without a verdict`;
    writeSync(process.stderr.fd, `\n${renderWithoutColors(text)}\n`);
    killAllPrograms();
    // On Windows, a process that raises a signal ends with status 1, which would mean "violated".
    if (process.platform === 'win32')
      process.removeAllListeners('exit').exit(128 + constants.signals[signal]);
    process.removeAllListeners(signal);
    // If this thread raised the signal, Node would print that it waits for a debugger.
    thread.postMessage(signal);
  };
  process.on(OVERDUE_EVENT, onOverdue);
  return () => {
    process.off(OVERDUE_EVENT, onOverdue);
    void thread.terminate();
  };
}
