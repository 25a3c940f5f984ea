import type { StopReason } from '../report/stop-reason.ts';

/** The limits of a check. */
export interface LimitOptions {
  /** Stops the check once it has found more than this number of distinct states. */
  readonly maxStates?: number;
  /** Stops the check after this number of seconds. */
  readonly timeLimit?: number;
  /**
   * The moment from which `timeLimit` counts, as a value of `performance.now()`. By default, the time of the
   * call.
   */
  readonly since?: number;
  /**
   * Stops the check before its memory use exceeds this number of bytes. Memory use is measured by
   * `peakMemory` if that is given, and otherwise as the size of the tables that grow with the number of
   * states.
   */
  readonly maxMemory?: number;
  /** Stops the check when the signal is aborted. */
  readonly signal?: AbortSignal;
  /**
   * Returns the peak memory use of the process in bytes. By default, the size of the tables that grow with
   * the number of states is used instead.
   */
  readonly peakMemory?: () => number;
}

/** The fraction of the time limit and of the memory limit that the search leaves for the phases after it. */
export const RESERVED_FRACTION = 0.1;
/** The upper bound on the time that the search leaves for later phases. */
const MAX_RESERVE_SECONDS = 10;
/**
 * How long the test for purity, which repeats calls of the system's functions, may continue after an
 * interrupt. The time is short because a user is waiting.
 */
const INTERRUPT_GRACE_MS = 500;
/**
 * A *slice* is the states that are expanded between two tests of the state limit. A slice has at least this
 * many states, unless the state limit is small.
 */
const MIN_SLICE_STATES = 1 << 10;
/** The most states that a caller expands at once, before it tests the time and memory limits. */
export const MAX_BATCH_STATES = 1 << 16;

/**
 * Decides when a check must stop. The limits cover all three phases of a check: the search, the *replay*,
 * which repeats the calls of the system's functions to test that they are pure, and the search for a
 * counterexample.
 */
export class Limits {
  private readonly options: LimitOptions;
  private readonly startedAt: number;
  private interruptedAt: number | undefined;

  constructor(options: LimitOptions) {
    this.options = options;
    this.startedAt = options.since ?? performance.now();
  }

  /**
   * Returns how many states to expand before the state limit is tested again: 1/64 of the states found so
   * far, or of the states that the state limit still allows if these are fewer. The result is never below a
   * minimum slice size.
   */
  nextSliceSize(stateCount: number): number {
    const { maxStates = Infinity } = this.options;
    const minSlice = Math.min(MIN_SLICE_STATES, 1 + Math.floor(maxStates / 64));
    return Math.max(minSlice, Math.floor(Math.min(stateCount, maxStates - stateCount) / 64));
  }

  /**
   * Returns why the search must stop, or null. The search stops early enough to leave time and memory for the
   * later phases (see `RESERVED_FRACTION`).
   */
  reasonToStopSearch(stateCount: number, bytes: number): StopReason | null {
    const { maxStates, timeLimit = 0, signal } = this.options;
    if (signal?.aborted) return { kind: 'interrupt' };
    if (maxStates !== undefined && stateCount > maxStates) return { kind: 'state-limit', maxStates };
    return this.findExceededLimit(
      bytes,
      Math.min(RESERVED_FRACTION * timeLimit, MAX_RESERVE_SECONDS),
      RESERVED_FRACTION,
    );
  }

  /** Returns why the replay of calls must stop, or null. */
  reasonToStopReplay(bytes: number): StopReason | null {
    const now = performance.now();
    if (this.options.signal?.aborted) this.interruptedAt ??= now;
    const isGraceOver = now - (this.interruptedAt ?? now) > INTERRUPT_GRACE_MS;
    return isGraceOver ? { kind: 'interrupt' } : this.reasonToStopCheck(bytes);
  }

  /** Returns why the whole check must stop, or null. Only the full time and memory limits count. */
  reasonToStopCheck(bytes: number): StopReason | null {
    return this.findExceededLimit(bytes, /* reservedSeconds */ 0, /* reservedMemoryFraction */ 0);
  }

  private findExceededLimit(
    bytes: number,
    reservedSeconds: number,
    reservedMemoryFraction: number,
  ): StopReason | null {
    const { timeLimit, maxMemory, peakMemory } = this.options;
    if (timeLimit !== undefined && (performance.now() - this.startedAt) / 1000 > timeLimit - reservedSeconds)
      return { kind: 'time-limit', seconds: timeLimit };
    if (maxMemory !== undefined && (peakMemory?.() ?? bytes) > (1 - reservedMemoryFraction) * maxMemory)
      return { kind: 'memory-limit', bytes: maxMemory };
    return null;
  }
}
