/** Guards around a user's handlers. A module may be JavaScript, or run without a type check. */
import { canonical } from '../system/canonical.ts';
import type { Envelope } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';

/** A writable copy without shared parts: `structuredClone` would keep one array in two fields, so that a write changes both. */
export const draftOf = <T>(value: T): T => JSON.parse(canonical(value));

/** A message in its envelope. That replaces the envelope of a forwarded message, but must not overwrite the user's own fields. */
export function addressed<M>(message: M, from: string, to: readonly string[]): M & Envelope {
  const own = message as Partial<Envelope>;
  const isForwarded = Array.isArray(own.to) && own.to.includes(from);
  if (!isForwarded && (own.to !== undefined || (own.from ?? from) !== from))
    throw new TypeError(
      `it sends ${canonical(message)}: expected no fields "from" and "to", which the network sets`,
    );
  return { ...draftOf(message), from, to: [...to].sort() };
}

/** Whatever a handler does after its first `await` would be lost. */
export function refuseAsync(result: unknown): void {
  if (result instanceof Promise)
    throw new TypeError('it returns a promise: expected a function without async');
}

/** @param unknown the fields other than the expected ones */
export function refuseUnknown(name: string, unknown: object, expected: string): void {
  const [field] = Object.keys(unknown);
  if (field !== undefined) throw new SystemError(`${name}: it has a field "${field}": expected ${expected}`);
}

/** Handlers change a state in place, which they cannot do with a number or a string. */
export function refuseInitials(name: string, initials: readonly unknown[]): void {
  if (initials.length === 0) throw new SystemError(`${name}: initials: []: expected at least one state`);
  for (const state of initials)
    if (typeof state !== 'object' || state === null)
      throw new SystemError(
        `${name}: state: ${JSON.stringify(state)}: expected an object, such as { value: 0 }`,
      );
}
