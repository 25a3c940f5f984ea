/** Remembers where a system was created, so that `assertHolds` can load the system's module in a fresh realm. */
import type { Labels } from './system.ts';

interface Origin {
  /** Has a stack trace that starts in the user's call of `system` or `design`. Engines other than V8 leave it out. */
  readonly site: { readonly stack?: string };
  /** The parameters that were passed to the function `with` of a design. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** The parameters and the variants of the design that has built the system. */
  readonly labels?: Labels;
  /** Whether a build of that design has changed some state, such as a cache that may ignore a parameter. */
  readonly hasStatefulBuild?: boolean;
}

/** The field is not enumerable, because a changed copy of a system is not what the module exports. */
const ORIGIN = Symbol.for('synod.origin');

/** Returns the place from which the running function `callee` was called. */
export function captureSite(callee: (...args: never[]) => unknown): Origin['site'] {
  const site = {};
  (Error as { captureStackTrace?(site: object, callee: unknown): void }).captureStackTrace?.(site, callee);
  return site;
}

export function setOrigin<T extends object>(system: T, origin: Origin): T {
  // A design may return a frozen system, which then keeps the origin that it has.
  Reflect.defineProperty(system, ORIGIN, { value: origin, configurable: true });
  return system;
}

export const findOrigin = (system: object): Origin | undefined => (system as { [ORIGIN]?: Origin })[ORIGIN];
