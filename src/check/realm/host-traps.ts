/**
 * Replaces the clocks, the random numbers and the timers of this process, to find the functions that use them. Only
 * the process of a fresh realm may do that, never the user's.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

export type HostFeature = 'clock' | 'randomness' | 'crypto' | 'timers';

/** A time by which any timeout has expired. */
const CLOCK_JUMP_MS = 100 * 365 * 24 * 60 * 60 * 1000;

export class HostTraps {
  /** The features that the running task has used, or null between tasks, when the features work as usual. */
  private used: Set<HostFeature> | null = null;
  private clockOffsetMs = 0;
  private fixedRandom: number | undefined;

  /** Install the traps before the user's module is loaded, because the module may keep references to the functions. */
  constructor() {
    this.trapClocks();

    const { random } = Math;
    Math.random = () => {
      this.used?.add('randomness');
      return this.fixedRandom ?? random();
    };

    // These values are not steered, so a function that takes them gets the warning, or differs when it is repeated.
    const noteCrypto = <T>(value: T): T => {
      this.used?.add('crypto');
      return value;
    };
    for (const name of ['randomBytes', 'randomFill', 'randomFillSync', 'randomInt', 'randomUUID'])
      wrapResult(crypto, name, noteCrypto);
    for (const name of ['getRandomValues', 'randomUUID']) wrapResult(crypto.webcrypto, name, noteCrypto);

    this.trapTimer(globalThis, 'setTimeout', /* takesDelay */ true);
    this.trapTimer(globalThis, 'setInterval', /* takesDelay */ true);
    this.trapTimer(globalThis, 'setImmediate', /* takesDelay */ false);
    this.trapTimer(process, 'nextTick', /* takesDelay */ false);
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
  passesAtExtremes(feature: Exclude<HostFeature, 'timers'>, test: () => boolean): boolean {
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

  private trapClocks(): void {
    const { now } = Date;
    const readOffsetMs = () => {
      this.used?.add('clock');
      return this.clockOffsetMs;
    };
    Date.now = () => now() + readOffsetMs();
    globalThis.Date = new Proxy(Date, {
      apply: (target) => new target(Date.now()).toString(),
      construct: (target, args, newTarget) =>
        Reflect.construct(target, args.length > 0 ? args : [Date.now()], newTarget),
    });
    // Otherwise `new someDate.constructor()` would reach the real clock.
    Date.prototype.constructor = Date;

    const readOffsetSeconds = () => readOffsetMs() / 1000;
    wrapResult(performance, 'now', (ms: number) => ms + readOffsetMs());
    wrapResult(process, 'uptime', (seconds: number) => seconds + readOffsetSeconds());
    wrapResult(os, 'uptime', (seconds: number) => seconds + readOffsetSeconds());
    wrapResult(process.hrtime, 'bigint', (ns: bigint) => ns + BigInt(readOffsetMs()) * 1_000_000n);
    wrapResult(process, 'hrtime', ([seconds = 0, ns = 0]: number[]) => [seconds + readOffsetSeconds(), ns]);

    // A format without a date formats the current time.
    const formats = Intl.DateTimeFormat.prototype;
    const { formatToParts } = formats;
    formats.formatToParts = function (date) {
      return formatToParts.call(this, date ?? Date.now());
    };
    const getFormat = Object.getOwnPropertyDescriptor(formats, 'format')!.get!;
    Object.defineProperty(formats, 'format', {
      get() {
        const format = getFormat.call(this);
        return (date: unknown) => format(date ?? Date.now());
      },
    });

    // Node can be built without Temporal.
    if (typeof Temporal !== 'undefined') {
      const { Now } = Temporal;
      const { instant, timeZoneId } = Now;
      Now.instant = () => instant().add({ milliseconds: readOffsetMs() });
      const zoned = (zone: Temporal.TimeZoneLike = timeZoneId()): Temporal.ZonedDateTime =>
        Now.instant().toZonedDateTimeISO(zone);
      Now.zonedDateTimeISO = zoned;
      Now.plainDateTimeISO = (zone) => zoned(zone).toPlainDateTime();
      Now.plainDateISO = (zone) => zoned(zone).toPlainDate();
      Now.plainTimeISO = (zone) => zoned(zone).toPlainTime();
    }

    // These clocks are not moved, so a function that reads them gets the warning, or differs when it is repeated.
    const noteRead = <T>(value: T) => {
      readOffsetMs();
      return value;
    };
    for (const name of ['cpuUsage', 'threadCpuUsage', 'resourceUsage']) wrapResult(process, name, noteRead);
    for (const name of ['mark', 'measure', 'eventLoopUtilization']) wrapResult(performance, name, noteRead);
    wrapResult(os, 'cpus', noteRead);
    wrapResult(crypto, 'randomUUIDv7', noteRead);
    for (const [owner, name] of [
      [Event.prototype, 'timeStamp'],
      [File.prototype, 'lastModified'],
      [performance.nodeTiming, 'duration'],
    ] as const) {
      const { get } = Object.getOwnPropertyDescriptor(owner, name)!;
      Object.defineProperty(owner, name, {
        get() {
          return noteRead(get!.call(this));
        },
      });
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

/** Passes the results of a method through `change`, if this version of Node has the method. */
function wrapResult<T>(owner: object, name: string, change: (result: T) => T): void {
  const method: ((...args: unknown[]) => T) | undefined = Reflect.get(owner, name);
  if (!method) return;
  const apply = (target: typeof method, _self: unknown, args: unknown[]) => change(target.apply(owner, args));
  Reflect.set(owner, name, new Proxy(method, { apply }));
}
