/**
 * Replaces the clocks, the random numbers and the timers of this process, to find the functions that use them. Only
 * the process of a fresh realm may do that, never the user's.
 */

export type HostFeature = 'clock' | 'randomness' | 'timers';

/** A time by which any timeout has expired. */
const CLOCK_JUMP_MS = 100 * 365 * 24 * 60 * 60 * 1000;

export class HostTraps {
  /** The features that the running task has used, or null between tasks, when the features work as usual. */
  private used: Set<HostFeature> | null = null;
  private clockOffsetMs = 0;
  private fixedRandom: number | undefined;

  /** Install the traps before the user's module is loaded, because the module may keep references to the functions. */
  constructor() {
    const { now } = Date;
    const readClock = (real: number) => {
      this.used?.add('clock');
      return real + this.clockOffsetMs;
    };
    Date.now = () => readClock(now());
    globalThis.Date = new Proxy(Date, {
      construct: (target, args, newTarget) =>
        Reflect.construct(target, args.length > 0 ? args : [Date.now()], newTarget),
    });
    const sinceStart = performance.now.bind(performance);
    performance.now = () => readClock(sinceStart());

    const { random } = Math;
    Math.random = () => {
      this.used?.add('randomness');
      return this.fixedRandom ?? random();
    };

    this.trapTimer(globalThis, 'setTimeout', /* takesDelay */ true);
    this.trapTimer(globalThis, 'setInterval', /* takesDelay */ true);
    this.trapTimer(globalThis, 'setImmediate', /* takesDelay */ false);
    this.trapTimer(process, 'nextTick', /* takesDelay */ false);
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
  passesAtExtremes(feature: 'clock' | 'randomness', test: () => boolean): boolean {
    try {
      if (feature === 'clock') {
        this.clockOffsetMs = CLOCK_JUMP_MS;
        return this.watch(test).result;
      }
      return [0, 1 - Number.EPSILON].every((value) => {
        this.fixedRandom = value;
        return this.watch(test).result;
      });
    } finally {
      this.clockOffsetMs = 0;
      this.fixedRandom = undefined;
    }
  }

  private trapTimer(owner: object, name: string, takesDelay: boolean): void {
    const start = (real: () => unknown, [callback, ...rest]: unknown[]) => {
      if (!this.used) return real();
      this.used.add('timers');
      // The callback's own exceptions are no finding, since the sampled states need not occur together.
      Promise.resolve(rest.slice(takesDelay ? 1 : 0))
        .then((args) => (callback as (...args: unknown[]) => unknown)(...args))
        .catch(() => {});
      const timer = { ref: () => timer, unref: () => timer };
      return timer;
    };
    const trapped = new Proxy(Reflect.get(owner, name) as (...args: unknown[]) => unknown, {
      apply: (target, self, args) => start(() => Reflect.apply(target, self, args), args),
    });
    Reflect.set(owner, name, trapped);
  }
}
