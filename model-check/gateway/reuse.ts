/**
 * A design *reuses* the result of a handler in all states that agree in the values that the handler has read. The tests
 * of purity must get past that reuse, and need to repeat only a sample of the calls that have run no handler. The
 * gateway may be separated from a design's functions by other wrappers, so both sides meet in this module.
 */

/** Of this many calls that have run no handler, one counts towards the sample that is repeated. */
export const REUSES_PER_RECORDED_CALL = 128;

let reuseCount = 0;
let isRepeating = false;

/** Notes that the running call of the system has run no handler. */
export function noteReuse(): void {
  reuseCount = (reuseCount + 1) | 0;
}

export const countReuses = (): number => reuseCount;

export const mayReuse = (): boolean => !isRepeating;

/** Repeats a call of the system in such a way that it runs its handlers. */
export function withoutReuse<T>(call: () => T): T {
  const wasRepeating = isRepeating;
  isRepeating = true;
  try {
    return call();
  } finally {
    isRepeating = wasRepeating;
  }
}
