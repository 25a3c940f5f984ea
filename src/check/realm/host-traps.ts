/**
 * Tampers with the clocks, the random numbers and the timers of this process, to find the functions that depend on
 * them. Only the process of a fresh realm may do that, never the user's.
 */
import { syncBuiltinESMExports } from 'node:module';
import {
  type HostFeature,
  type Interceptor,
  installStandIns,
  listHostFunctions,
} from '../../../model-check/internal.ts';

/** A time by which any timeout has expired. */
const CLOCK_JUMP_MS = 100 * 365 * 24 * 60 * 60 * 1000;

export class HostTraps {
  /** The features that the running task has used, or null between tasks, when the features work as usual. */
  private used: Set<HostFeature> | null = null;
  private hasClockJumped = false;
  private fixedRandom: number | undefined;

  /** Install the traps before the user's module is loaded, because the module may keep references to the functions. */
  constructor() {
    installStandIns(listHostFunctions(), this.intercept);
    // A module may import the functions by name, as in `import { hrtime } from 'node:process'`.
    syncBuiltinESMExports();
  }

  /** Runs a task, and returns its result and the features that it has used. Its timers fire as microtasks. */
  watch<T>(task: () => T): { readonly result: T; readonly used: ReadonlySet<HostFeature> } {
    const used = new Set<HostFeature>();
    this.used = used;
    try {
      return { result: task(), used };
    } finally {
      this.used = null;
    }
  }

  /** Returns whether a test also passes with extreme values of the clock or of the random numbers. */
  passesAtExtremes(feature: HostFeature, test: () => boolean): boolean {
    try {
      this.hasClockJumped = feature === 'clock';
      if (this.hasClockJumped) return this.watch(test).result;
      return [0, 1 - Number.EPSILON].every((value) => {
        this.fixedRandom = value;
        return this.watch(test).result;
      });
    } finally {
      this.hasClockJumped = false;
      this.fixedRandom = undefined;
    }
  }

  private readonly intercept: Interceptor = ({ feature, name, takesTime }, args, callReal) => {
    if (!this.used || feature === 'cloning') return callReal(args);
    if (feature === 'console') return undefined;
    this.used.add(feature);
    if (feature === 'timers') return fireAsMicrotask(args, name === 'setTimeout' || name === 'setInterval');
    if (feature === 'randomness') return this.fixedRandom ?? callReal(args);
    if (feature !== 'clock' || !this.hasClockJumped) return callReal(args);
    return takesTime ? callReal([Date.now()]) : moveForward(callReal(args));
  };
}

/** A clock of any other type is not moved, so a function that reads it gets the warning, or differs when it is repeated. */
function moveForward(time: unknown): unknown {
  if (typeof time === 'number') return time + CLOCK_JUMP_MS;
  if (typeof time === 'bigint') return time + BigInt(CLOCK_JUMP_MS) * 1_000_000n;
  // `process.hrtime` returns seconds and nanoseconds.
  if (Array.isArray(time)) return time.with(0, moveForward(time[0]));
  return (time as Partial<Temporal.Instant>).add?.({ milliseconds: CLOCK_JUMP_MS }) ?? time;
}

function fireAsMicrotask([callback, ...rest]: unknown[], takesDelay: boolean): object {
  // The callback's own exceptions are no finding, since the sampled states need not occur together.
  Promise.resolve(rest.slice(takesDelay ? 1 : 0))
    .then((args) => (callback as (...args: unknown[]) => unknown)(...args))
    .catch(() => {});
  const timer = { ref: () => timer, unref: () => timer };
  return timer;
}
