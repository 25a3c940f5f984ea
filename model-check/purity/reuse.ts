/**
 * A check may *reuse* the result of a design's function in all states that agree in the values which the function has
 * read. The function then runs too seldom for repeated calls to expose it, so reuse is allowed only while there is no
 * cause of impurity. The search is separated from a design's functions by wrappers, so both sides meet in this module.
 */
import type { HiddenState } from './hidden-state.ts';
import { HostWatch, stopHostWatches } from './host-functions.ts';

let current: Reuse | undefined;
let repetition: 'none' | 'same keys' | 'reversed keys' = 'none';

/** Returns the reuse of the search that is calling the system, if it has one. */
export const findCurrentReuse = (): Reuse | undefined =>
  repetition === 'none' && current?.isAllowed ? current : undefined;

export const isRepeating = (): boolean => repetition !== 'none';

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

/** Runs a task in which the handlers of a design run on drafts, whatever their tries have. */
export const withoutTries = <T>(task: () => T): T => withCurrent(undefined, task);

function withCurrent<T>(reuse: Reuse | undefined, task: () => T): T {
  const outer = current;
  current = reuse;
  try {
    return task();
  } finally {
    current = outer;
  }
}

/** Call this function after a search has been terminated, which skips its `finally` blocks. */
export function forgetCurrentReuse(): void {
  current = undefined;
  repetition = 'none';
  stopHostWatches();
}

/** Ends a search whose results are void. The check then starts again without reuse. */
export class ReuseRefuted extends Error {}

/** The reuse of one check. */
export class Reuse {
  isAllowed: boolean;
  /** In the general search, a handler gets a trie only after this many runs. */
  runsBeforeReuse = 0;
  readonly hostWatch = new HostWatch(/* mutesConsole */ false);
  private readonly hiddenState: HiddenState | undefined;
  private hasBegun = false;

  /** @param hiddenState undefined for Synod's own searches, whose functions are known to be pure */
  constructor(hiddenState?: HiddenState) {
    this.hiddenState = hiddenState;
    this.isAllowed = !hiddenState?.suspicion && !hiddenState?.hasCloner;
  }

  /**
   * Announces that results will be reused, and returns false if that is not allowed.
   *
   * @param isFirstCall whether no function has been called since the hidden state was recorded
   */
  begin(isFirstCall = false): boolean {
    if (!this.hasBegun && !isFirstCall && this.hiddenState?.compare() !== undefined) this.isAllowed = false;
    this.hasBegun ||= this.isAllowed;
    return this.isAllowed;
  }

  /** Returns whether results have been reused although there is a cause of impurity. Returns true at most once. */
  hasBeenInVain(): boolean {
    if (!this.hasBegun || (this.isAllowed && this.hiddenState?.compare() === undefined)) return false;
    this.isAllowed = false;
    this.hasBegun = false;
    return true;
  }

  /** @throws ReuseRefuted if the hidden state has changed */
  confirm(): void {
    if (this.hiddenState?.compare() !== undefined) this.refute();
  }

  refute(): never {
    this.isAllowed = false;
    throw new ReuseRefuted('a result has been reused, although its function may not be pure');
  }

  /** Ends the reuse because the function at `place` has just called the host. */
  refuteForHostCall(place: string): never {
    this.hostWatch.blame(() => place);
    this.refute();
  }

  /** Runs a synchronous part of a search. */
  during<T>(task: () => T): T {
    try {
      return withCurrent(this, task);
    } finally {
      this.hostWatch.stop();
    }
  }
}
