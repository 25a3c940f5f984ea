/**
 * Keys that expire, for locks and sessions. Replicas must not consult their own clocks to decide whether a
 * key still exists, because they would disagree. Instead, a key with a *lease* exists until a command in the
 * log ends the lease, and time enters the log as a value in that command:
 *
 * - Each node notes the time on its own clock when its replica applies a lease.
 * - When the leader's clock shows that a lease is over, the leader proposes to end it, stating the lease's
 *   number and the elapsed time.
 * - Every replica removes the key if the key still has that lease, and the elapsed time is at least its duration.
 *
 * A replica applies a lease only after the client has sent the request. So the key exists for at least the
 * lease's duration, measured from the request on a clock that runs at the same rate, whichever node leads and
 * however late messages are. A restarted leader starts counting later, which only makes the lease last
 * longer. The clocks of two nodes need not agree; only their rates matter.
 */
import { z } from 'zod';

/** A duration in milliseconds. */
const Duration = z.int().min(1);

/**
 * A lease on a key, which `lasts` for a duration. Every lease gets a new `number`, even if it replaces
 * another lease. The numbers increase, so they serve as fencing tokens.
 */
export const Lease = z.strictObject({ number: z.int().min(1), lasts: Duration });
export type Lease = z.infer<typeof Lease>;

/**
 * A proposal to end the lease with this `number`. `passed` is the time on the leader's clock since the
 * leader's replica applied the lease.
 */
export const LeaseEnd = z.strictObject({ key: z.string(), number: z.int().min(1), passed: Duration });
export type LeaseEnd = z.infer<typeof LeaseEnd>;

/**
 * Returns whether a proposal ends a key's current lease. A late proposal does not, because the key has
 * another lease by then, or none.
 */
export function endsLease({ number, passed }: Omit<LeaseEnd, 'key'>, lease: Lease | undefined): boolean {
  return lease !== undefined && lease.number === number && passed >= lease.lasts;
}
