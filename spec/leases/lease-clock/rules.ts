/**
 * The lease clock: the single clock by which leases expire, and which survives restarts.
 *
 * If every node timed leases by itself (../expiry.ts), a restart would lose the elapsed time. Also, no node
 * could say how long a lease will last, because the next leader may have been counting for longer. So one
 * node at a time, the *timekeeper*, runs the clock. The time that a node's clock shows is its *reading*.
 *
 * - A leader becomes the timekeeper through a command in the log, which starts a new *epoch*. The clock
 *   continues from the last checkpoint. Commands of earlier timekeepers have no effect from then on.
 * - The timekeeper regularly writes a *checkpoint* to the log. A checkpoint holds the current reading and a
 *   *horizon*: a time that the reading will not pass until the timekeeper has applied a later checkpoint.
 * - A replica stores the current horizon with each new lease. The lease cannot have started after that
 *   horizon, so later timekeepers count from there. etcd checkpoints every lease separately; here one
 *   checkpoint covers all leases.
 * - Only the timekeeper reports how much time a lease has left. The report counts only if a later
 *   linearizable read finds the same epoch. A later timekeeper may let the lease last
 *   longer than reported, but never ends it sooner.
 *
 * The store runs these rules, and model.ts checks them.
 */
import { z } from 'zod';

const Milliseconds = z.int().min(0);

/**
 * The replicated part of the clock, which is its last checkpoint. Epoch 0 means that there is no timekeeper
 * yet.
 */
export const LeaseClock = z.strictObject({
  epoch: z.int().min(0),
  /** The timekeeper's reading when it proposed the checkpoint. */
  time: Milliseconds,
  /** The time that no reading may pass until a later checkpoint is applied. */
  horizon: Milliseconds,
});
export type LeaseClock = z.infer<typeof LeaseClock>;

export const INITIAL_LEASE_CLOCK: LeaseClock = { epoch: 0, time: 0, horizon: 0 };

/** The rules as replaceable functions, so that a mutant (mutants.ts) can change one of them. */
export interface LeaseClockRules {
  /** Applies the command by which a leader becomes the timekeeper. */
  readonly startEpoch: (clock: LeaseClock) => LeaseClock;
  /** Applies a checkpoint, which may have been delayed. */
  readonly applyCheckpoint: (clock: LeaseClock, checkpoint: LeaseClock) => LeaseClock;
  /**
   * Returns the start time that a replica stores with a new lease: the latest time at which it can have
   * started.
   */
  readonly latestStart: (clock: LeaseClock) => number;
  /** Returns whether a proposal to end leases, made in `epoch`, still takes effect. */
  readonly acceptsExpiry: (clock: LeaseClock, epoch: number) => boolean;
  /** Returns a node's reading after `elapsed` milliseconds have passed on the node's local clock. */
  readonly advance: (reading: number, elapsed: number, clock: LeaseClock) => number;
  /** Returns a node's reading after its replica's clock has changed from `before` to `after`. */
  readonly adjust: (reading: number, before: LeaseClock, after: LeaseClock) => number;
  /**
   * Returns whether a report of a lease's remaining time, made in `epoch`, is still valid when a later read
   * of the replicated state finds `readEpoch`.
   */
  readonly trustsReport: (epoch: number, readEpoch: number) => boolean;
}

export const leaseClockRules: LeaseClockRules = {
  startEpoch: (clock) => ({ ...clock, epoch: clock.epoch + 1 }),
  applyCheckpoint(clock, { epoch, time, horizon }) {
    if (epoch !== clock.epoch) return clock;
    return { epoch, time: Math.max(clock.time, time), horizon: Math.max(clock.horizon, horizon) };
  },
  latestStart: (clock) => clock.horizon,
  acceptsExpiry: (clock, epoch) => epoch === clock.epoch,
  advance: (reading, elapsed, clock) => Math.min(reading + elapsed, clock.horizon),
  adjust: (reading, before, after) =>
    after.epoch === before.epoch ? Math.max(reading, after.time) : after.time,
  trustsReport: (epoch, readEpoch) => epoch === readEpoch,
};
