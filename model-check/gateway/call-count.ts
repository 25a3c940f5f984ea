/** Counts the calls of all systems, so that a watchdog can tell one endless call from many slow ones. */

/** A design may come from another copy of this package, whose calls must count too. */
const CALL_COUNTER = Symbol.for('synod.callCounter');
const host = globalThis as { [CALL_COUNTER]?: { count: number } };
host[CALL_COUNTER] ??= { count: 0 };
const counter = host[CALL_COUNTER];

export function noteSystemCall(): void {
  counter.count = (counter.count + 1) | 0;
}

export const countSystemCalls = (): number => counter.count;
