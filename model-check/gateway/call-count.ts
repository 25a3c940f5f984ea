/** Counts the calls of all systems, so that a watchdog can tell one endless call from many slow ones. */

let callCount = 0;

export function noteSystemCall(): void {
  callCount = (callCount + 1) | 0;
}

export const countSystemCalls = (): number => callCount;
