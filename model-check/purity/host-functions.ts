/** The functions of the host that a pure function must not call, and the stand-ins that notice their calls. */

import type { Warning } from '../system/warning.ts';
import { getNodeModule } from './node-module.ts';

/** `cloning` is no impurity. It is listed because it refuses the proxies by which the reads of a handler are observed. */
export type HostFeature = 'clock' | 'randomness' | 'crypto' | 'timers' | 'cloning';

export const IMPURITIES = [
  {
    feature: 'clock',
    name: 'reads-clock',
    use: 'reads the clock',
    advice: 'the checker has no time, so model a timeout as a step that may happen at any moment',
  },
  {
    feature: 'randomness',
    name: 'uses-randomness',
    use: 'calls Math.random',
    advice: 'call choose, which tries every alternative',
  },
  {
    feature: 'crypto',
    name: 'uses-randomness',
    use: 'takes random values from crypto',
    advice: 'call choose, which tries every alternative',
  },
] as const;

type Callable = (...args: unknown[]) => unknown;

/** A method or a getter of the host. */
export interface HostFunction {
  readonly owner: object;
  readonly name: string;
  readonly feature: HostFeature | 'console';
  /** Whether the function takes a time as its first argument, and reads the clock only without it. */
  readonly takesTime: boolean;
}

export const GLOBAL_TIMERS = ['setTimeout', 'setInterval', 'setImmediate'];

/** Lists the functions that this host has. A browser lacks those of Node, and Node can be built without `Temporal`. */
export function listHostFunctions(): HostFunction[] {
  const { crypto, performance, process, Event, File, Temporal } = globalThis;
  const nodeCrypto = getNodeModule('node:crypto');
  const list = (
    feature: HostFunction['feature'],
    owner: object | undefined,
    names: string,
    takesTime = false,
  ) =>
    names
      .split(' ')
      .flatMap((name) => (owner && isFunctionOf(owner, name) ? { owner, name, feature, takesTime } : []));
  return [
    list('randomness', Math, 'random'),
    list('crypto', crypto, 'getRandomValues randomUUID'),
    list('crypto', nodeCrypto, 'randomBytes randomFill randomFillSync randomInt randomUUID'),
    list('clock', nodeCrypto, 'randomUUIDv7'),
    list('clock', Date, 'now'),
    list('clock', Date.prototype, 'constructor', /* takesTime */ true),
    list('clock', globalThis, 'Date', /* takesTime */ true),
    list('clock', Intl.DateTimeFormat.prototype, 'format formatToParts', /* takesTime */ true),
    list('clock', Temporal?.Now, 'instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO'),
    list('clock', performance, 'now mark measure eventLoopUtilization'),
    list('clock', Reflect.get(performance, 'nodeTiming'), 'duration'),
    list('clock', process?.hrtime, 'bigint'),
    list('clock', process, 'hrtime uptime cpuUsage threadCpuUsage resourceUsage'),
    list('clock', getNodeModule('node:os'), 'uptime cpus'),
    list('clock', Event?.prototype, 'timeStamp'),
    list('clock', File?.prototype, 'lastModified'),
    list('timers', globalThis, GLOBAL_TIMERS.join(' ')),
    list('timers', process, 'nextTick'),
    list('cloning', globalThis, 'structuredClone'),
    list('cloning', getNodeModule('node:v8'), 'serialize'),
    // The console of a test framework reads the clock for its own timestamps.
    list('console', console, 'log info debug warn error dir table trace time timeEnd timeLog'),
  ].flat();
}

/** A test may have removed a function, or have put in a fake whose inherited getter refuses the fake as `this`. */
function isFunctionOf(owner: object, name: string): boolean {
  try {
    return (
      typeof (Object.getOwnPropertyDescriptor(owner, name)?.get ?? Reflect.get(owner, name)) === 'function'
    );
  } catch {
    return false;
  }
}

/** Takes the place of a call of a host function. `callReal` makes the call. */
export type Interceptor = (
  host: HostFunction,
  args: unknown[],
  callReal: (args: unknown[]) => unknown,
) => unknown;

/** Replaces the host functions by stand-ins, and returns a function that restores the originals. */
export function installStandIns(hosts: readonly HostFunction[], intercept: Interceptor): () => void {
  const originals = hosts.map(({ owner, name }) => Object.getOwnPropertyDescriptor(owner, name));
  for (const [index, host] of hosts.entries()) {
    const { owner, name, takesTime } = host;
    const { get } = originals[index] ?? {};
    const wrap = (real: Callable) => createStandIn(host, real, intercept);
    // The getter of `format` returns the function that reads the clock.
    const getWrapped = function (this: unknown) {
      return wrap(get!.call(this));
    };
    const descriptor = get
      ? { get: takesTime ? getWrapped : wrap(get) }
      : { value: wrap(Reflect.get(owner, name)), writable: true };
    Reflect.defineProperty(owner, name, { ...descriptor, configurable: true });
  }
  return () => {
    for (const [index, { owner, name }] of hosts.entries()) {
      const original = originals[index];
      if (original) Reflect.defineProperty(owner, name, original);
      else Reflect.deleteProperty(owner, name);
    }
  };
}

function createStandIn(host: HostFunction, real: Callable, intercept: Interceptor): Callable {
  const route: Interceptor = (_, args, callReal) =>
    host.takesTime && args[0] !== undefined ? callReal(args) : intercept(host, args, callReal);
  return new Proxy(real, {
    apply: (_, self, args) =>
      // Without `new`, `Date` ignores its arguments, and returns the present time as a text.
      real.prototype === Date.prototype
        ? route(host, [], (passed) => String(Reflect.construct(real, passed)))
        : route(host, args, (passed) => Reflect.apply(real, self, passed)),
    construct: (_, args, newTarget) =>
      route(host, args, (passed) => Reflect.construct(real, passed, newTarget)) as object,
  });
}

const startedWatches = new Set<HostWatch>();

export function stopHostWatches(): void {
  for (const watch of [...startedWatches].reverse()) watch.stop();
}

/** Notes which features are used while its stand-ins are installed. The stand-ins give the real results. */
export class HostWatch {
  readonly used = new Set<HostFeature>();
  /** One warning of each name, about the first function that has been blamed. */
  readonly warnings: Warning[] = [];
  private readonly mutesConsole: boolean;
  private hosts: readonly HostFunction[] | undefined;
  private restore: (() => void) | undefined;
  private isInsideHost = false;

  constructor(mutesConsole: boolean) {
    this.mutesConsole = mutesConsole;
  }

  forgetUses(): void {
    if (this.used.size > 0) this.used.clear();
  }

  /** Warns that a function has used the features that have been noted since `forgetUses`. */
  blame(describeFunction: () => string): void {
    for (const { feature, name, use, advice } of IMPURITIES)
      if (this.used.has(feature) && !this.warnings.some((warning) => warning.name === name))
        this.warnings.push({ name, text: `${describeFunction()}: the function ${use}; ${advice}` });
  }

  /** Call `stop` before the current synchronous task ends, so that no other code of the user sees a stand-in. */
  start(): void {
    if (this.restore) return;
    // A timer outlives its call, so the timers of the user's process are never replaced.
    this.hosts ??= listHostFunctions().filter(({ feature }) => feature !== 'timers');
    this.restore = installStandIns(this.hosts, this.intercept);
    startedWatches.add(this);
  }

  stop(): void {
    this.restore?.();
    this.restore = undefined;
    startedWatches.delete(this);
  }

  private readonly intercept: Interceptor = ({ feature }, args, callReal) => {
    if (feature === 'console' && this.mutesConsole) return undefined;
    if (this.isInsideHost) return callReal(args);
    if (feature !== 'console' && feature !== 'cloning') this.used.add(feature);
    this.isInsideHost = feature !== 'cloning';
    try {
      return callReal(args);
    } catch (error) {
      if (feature === 'cloning') this.used.add(feature);
      throw error;
    } finally {
      this.isInsideHost = false;
    }
  };
}
