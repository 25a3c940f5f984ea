import type { AnyMessage } from '../../programs/local-state.ts';
import type { Self } from '../../programs/protocol.ts';
import { type ConformanceStopReason, describeConformanceStop } from '../../programs/stop-reason.ts';
import type { Cluster } from './cluster.ts';
import type { Player } from './step.ts';

/** Plays the actors that have a program. */
export interface Players {
  beginRun(cluster: Cluster): void;
  /** Returns an actor in its initial state. */
  createPlayer(command: string, self: Self): Player;
  /** Whether an actor must not get a message in its present state. */
  withholds?(message: AnyMessage, recipient: string): boolean;
  /**
   * Lets a signal arrive.
   *
   * @throws RunStopped if the check must stop
   */
  pause?(): Promise<void>;
}

/** Ends a run without a verdict. */
export class RunStopped extends Error {
  readonly reason: ConformanceStopReason;

  constructor(reason: ConformanceStopReason) {
    super(describeConformanceStop(reason));
    this.reason = reason;
  }
}

/** Returns the reason of a `RunStopped`, and throws any other error. */
export function toStopReason(error: unknown): ConformanceStopReason {
  if (error instanceof RunStopped) return error.reason;
  throw error;
}
