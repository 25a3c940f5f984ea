/**
 * Tells a design's functions that a test of purity is repeating a call. A design *reuses* the result of a handler in all
 * states that agree in the values that the handler has read, and the tests must get past that reuse. The gateway may be
 * separated from a design's functions by other wrappers, so both sides meet in this module.
 */

let repetition: 'none' | 'same keys' | 'reversed keys' = 'none';

export const mayReuse = (): boolean => repetition === 'none';

/** Returns whether the handlers must get the keys of their states in reverse order. */
export const mustReverseKeys = (): boolean => repetition === 'reversed keys';

/** Repeats a call of the system in such a way that it runs its handlers. */
export function withoutReuse<T>(call: () => T, reversesKeys: boolean): T {
  const outer = repetition;
  repetition = reversesKeys ? 'reversed keys' : 'same keys';
  try {
    return call();
  } finally {
    repetition = outer;
  }
}
