/**
 * Ends a check in which one call of the user's code does not return. Such a call blocks the event loop, so neither the
 * time limit nor Ctrl-C could end the check. A second thread looks into the main thread through the inspector.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { isAbsolute, relative } from 'node:path';
import { setInterval } from 'node:timers';
import { isMainThread, Worker } from 'node:worker_threads';
import {
  countSystemCalls,
  forgetCurrentReuse,
  forgetRunningHandler,
  TIMED_CALLS,
  yieldToEventLoop,
} from '../../model-check/internal.ts';
import { isOfLibrary, isOfOwnLibrary, isOwn, listFrames, nameFunction } from './frames.ts';
import { LimitError } from './input-error.ts';

const DEFAULT_TIMEOUT_SECONDS = 10;
const SAMPLE_INTERVAL_MS = 250;
/** Each copy of this package has a watchdog of its own. */
const SAMPLE_EVENT = `synod:watchdog-sample:${import.meta.url}`;

/** The values of the cell that the threads share. The main thread sets `responsive` whenever its event loop turns. */
const State = { responsive: 0, silent: 1, sampling: 2, overdue: 3, idle: 4 } as const;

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
      post('Runtime.evaluate', { expression: ${JSON.stringify(`process.emit(${JSON.stringify(SAMPLE_EVENT)})`)} });
      Atomics.wait(cell, 0, ${State.sampling});
    }
    Atomics.compareExchange(cell, 0, ${State.responsive}, ${State.silent});
    if (Atomics.compareExchange(cell, 0, ${State.overdue}, ${State.responsive}) === ${State.overdue}) {
      post('Runtime.terminateExecution');
      parentPort.postMessage('terminated');
    }
    setTimeout(watch, ${SAMPLE_INTERVAL_MS});
  }
  watch();
`;

export interface LoopLimit {
  /** The time limit for one call. The default is `DEFAULT_TIMEOUT_SECONDS`. */
  readonly seconds?: number | undefined;
  /** The option that raises the limit, if the caller has one. */
  readonly option?: string;
}

interface WatchedCheck extends LoopLimit {
  reject(error: LimitError): void;
  /** Is set once a call has exceeded the limit. */
  error?: LimitError;
}

const runningCheck = new AsyncLocalStorage<WatchedCheck>();
let watchdog: Watchdog | undefined;

/**
 * If the user's code has looped after an `await`, the termination has ended only that code. A check that does not await
 * such code must therefore call this function before each call.
 *
 * @throws LimitError if the running check has been abandoned
 */
export function throwIfAbandoned(): void {
  const error = runningCheck.getStore()?.error;
  if (error) throw error;
}

/**
 * Runs a check, and rejects with a `LimitError` if one call of the user's code exceeds the limit. The check is then
 * abandoned in the middle of that call.
 */
export function withLoopWatchdog<T>(limit: LoopLimit, check: () => Promise<T>): Promise<T> {
  // The inspector connects a thread only to the main thread, and Node's permission model forbids that.
  if (!isMainThread || !process.features.inspector || process.permission) return check();
  watchdog ??= new Watchdog();
  return watchdog.watch(limit, check);
}

/** A thread takes longer to start than a small check does, so all checks of a process share one watchdog. */
class Watchdog {
  private readonly cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  private readonly thread = new Worker(THREAD_SOURCE, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: this.cell,
  });
  private checkCount = 0;
  private sampledCall = countSystemCalls();
  private stalledMs = 0;

  constructor() {
    this.thread.unref();
    process.on(SAMPLE_EVENT, this.sample);
    subscribe(`tracing:${TIMED_CALLS}:start`, () => this.pause());
    subscribe(`tracing:${TIMED_CALLS}:end`, () => this.resume());
    setInterval(() => {
      this.stalledMs = 0;
      Atomics.compareExchange(this.cell, 0, State.silent, State.responsive);
    }, SAMPLE_INTERVAL_MS / 2).unref();
  }

  async watch<T>(limit: LoopLimit, check: () => Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.checkCount += 1;
    this.resume();
    // A termination ends the whole stack and drops the pending promise jobs, so the check starts in a task of its own.
    runningCheck.run({ ...limit, reject }, () => yieldToEventLoop().then(check).then(resolve, reject));
    try {
      return await promise;
    } finally {
      this.checkCount -= 1;
      if (this.checkCount === 0) this.setState(State.idle);
    }
  }

  /** A timeout of `node:vm` that expires during a sample would end the sample instead of the loop. */
  private pause(): void {
    const { cell } = this;
    for (let state = Atomics.load(cell, 0); state !== State.idle; state = Atomics.load(cell, 0)) {
      // A sample that is already on its way runs during the wait.
      if (state === State.sampling || state === State.overdue)
        Atomics.wait(cell, 0, state, SAMPLE_INTERVAL_MS);
      else Atomics.compareExchange(cell, 0, state, State.idle);
    }
  }

  private resume(): void {
    if (this.checkCount > 0) Atomics.compareExchange(this.cell, 0, State.idle, State.responsive);
  }

  private setState(state: number): void {
    Atomics.store(this.cell, 0, state);
    Atomics.notify(this.cell, 0);
  }

  /** Runs on top of the stack of whatever code is blocking the main thread. */
  private readonly sample = (): void => {
    const check = runningCheck.getStore();
    // Synod's own work, such as the growth of a large table, ends by itself. A breakpoint is no loop either.
    const place =
      check && process.getBuiltinModule('node:inspector').url() === undefined
        ? locateRunningUserCode(this.sample)
        : undefined;
    const isSameCall = place !== undefined && countSystemCalls() === this.sampledCall;
    this.stalledMs = isSameCall ? this.stalledMs + SAMPLE_INTERVAL_MS : 0;
    this.sampledCall = countSystemCalls();
    const { seconds = DEFAULT_TIMEOUT_SECONDS, option } = check ?? {};
    const isOverdue = isSameCall && this.stalledMs >= seconds * 1000;
    if (check && isOverdue) {
      const advice = option ? `. If the function is slow and does not loop, raise ${option}` : '';
      const message = `${place} has not returned after ${seconds} s, so the check ends without a verdict${advice}`;
      const error = new LimitError(message);
      check.error = error;
      this.thread.once('message', () => {
        this.thread.unref();
        forgetRunningHandler();
        forgetCurrentReuse();
        check.reject(error);
      });
      this.thread.ref();
    }
    if (this.checkCount > 0) this.setState(isOverdue ? State.overdue : State.silent);
  };
}

/**
 * Names the user's function that Synod has called, or returns undefined if none is running.
 *
 * @param sampler the function that has interrupted the running code
 */
function locateRunningUserCode(sampler: () => void): string | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const here = new Error();
  Error.captureStackTrace(here, sampler);
  const frames = listFrames(here).filter((frame) => isAbsolute(frame.file) && !isOfOwnLibrary(frame));
  Error.stackTraceLimit = stackTraceLimit;
  // The frames outside Synod's outermost one await the check. After an `await` of the user's, Synod has no frame.
  const called = frames.slice(0, Math.max(1, frames.findLastIndex(isOwn))).filter((frame) => !isOwn(frame));
  const frame = called.findLast((each) => !isOfLibrary(each)) ?? called.at(-1);
  return frame && `${relative('.', frame.file)}: line ${frame.line}: ${nameFunction(frame) ?? 'a function'}`;
}
