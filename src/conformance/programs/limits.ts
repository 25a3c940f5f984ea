/** The limits of a whole check of programs, and of each call. */
import type { CheckOptions, StopReason, Warning } from '../../../model-check/internal.ts';
import type { ChildProgram, StderrListener } from './child.ts';

export interface ExternalCheckOptions extends CheckOptions {
  /**
   * How many transitions of a stateful program are repeated after an alternative path to their local state.
   * If there are more candidates, an evenly spaced sample is taken.
   */
  readonly maxAlternativePaths?: number;
  /** The `performance.now()` from which the reported time and the time limit are counted. */
  readonly since?: number;
}

/**
 * Tracks the time limit and interrupts of a whole check: starting the programs, the search, and the
 * repetition.
 */
export interface CheckLimits {
  readonly elapsedSeconds: () => number;
  /** Returns the reason why the check must stop, or null if it may continue. */
  readonly getStopReason: () => StopReason | null;
  /** Names the limit that has ended a search or walks. They stop a little before the time limit. */
  readonly explainEarlyStop: () => StopReason;
}

export function createCheckLimits({
  since = performance.now(),
  signal,
  timeLimit,
}: Pick<ExternalCheckOptions, 'since' | 'signal' | 'timeLimit'>): CheckLimits {
  const elapsedSeconds = () => (performance.now() - since) / 1000;
  const getStopReason = (): StopReason | null => {
    if (signal?.aborted) return { kind: 'interrupt' };
    if (timeLimit !== undefined && elapsedSeconds() > timeLimit)
      return { kind: 'time-limit', seconds: timeLimit };
    return null;
  };
  const explainEarlyStop = (): StopReason =>
    signal?.aborted || timeLimit === undefined
      ? { kind: 'interrupt' }
      : { kind: 'time-limit', seconds: timeLimit };
  return { elapsedSeconds, getStopReason, explainEarlyStop };
}

/** Shows what a running check is doing. */
export interface Status {
  beginStage(name: string): void;
  /** May be called for every call of a program. */
  update(activity: string): void;
}

/** The limits that apply to the calls of all programs, and who hears of their troubles. */
export interface CallOptions {
  /** The time limit for each response, in seconds. */
  readonly timeout: number;
  /** The maximum number of events on one path of an actor whose program does not report its state. */
  readonly maxDeliveries: number;
  /** The option that has set all commands, if that is not the option of each role. Errors name this option. */
  readonly flag?: string | undefined;
  readonly status?: Status | undefined;
  readonly onStderr?: StderrListener;
  /** Plays the roles of Paxos in this process. A command is then only a name for the report. */
  readonly createTransport?: (purpose: {
    readonly isWalked: boolean;
  }) => Pick<ChildProgram, 'exchange' | 'stop'>;
  /** Makes the function that plays one whole server in this process. A command is then only a name for the report. */
  readonly createServer?: () => (call: never) => unknown;
  /** Gets each exception of such a function. */
  readonly onException?: (error: unknown) => void;
  /** Gets a warning as soon as it is found, if the check goes on. It may get a warning more than once. */
  readonly onWarning?: (warning: Warning) => void;
}

/** The defaults of `--timeout`, in seconds, and of `--max-deliveries`. */
export const DEFAULT_CALL_LIMITS = { timeout: 10, maxDeliveries: 4 } as const;
