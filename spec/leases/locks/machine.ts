/**
 * A lock as a state machine. It models what the store does with one key for `SET lock value NX PX`,
 * `SET lock value IFEQ value PX` and `DELEX lock IFEQ value`.
 */
import { z } from 'zod';
import { endsLease, Lease, LeaseEnd } from '../expiry.ts';

/** The state of the lock. */
export const Lock = z.strictObject({
  /** The number of the last lease that was granted, or 0. Lease numbers are never reused. */
  granted: z.int().min(0),
  /** The value that the holder wrote (`by`) and the holder's lease, or null if the lock is free. */
  held: z.strictObject({ by: z.string(), lease: Lease }).nullable(),
});
export type Lock = z.infer<typeof Lock>;

/** A command. `by` is the value that identifies the holder, and `lasts` is the duration of the lease. */
export const LockCommand = z.discriminatedUnion('op', [
  /** Takes the lock if it is free. */
  z.strictObject({ op: z.literal('acquire'), by: z.string(), lasts: z.int().min(1) }),
  /** Replaces the lease with a new one, if the lock still has the value `by`. */
  z.strictObject({ op: z.literal('renew'), by: z.string(), lasts: z.int().min(1) }),
  /** Frees the lock, if it still has the value `by`. */
  z.strictObject({ op: z.literal('release'), by: z.string() }),
  /** Ends a lease that has expired. A leader proposes this command. */
  z.strictObject({ op: z.literal('end'), ...LeaseEnd.omit({ key: true }).shape }),
]);
export type LockCommand = z.infer<typeof LockCommand>;

/**
 * Executes a command. `token` is the number of the lease that the command grants, or null if it grants none.
 */
export function execute(lock: Lock, command: LockCommand): { lock: Lock; token: number | null } {
  const { held, granted } = lock;
  switch (command.op) {
    case 'acquire':
    case 'renew': {
      const { by, lasts } = command;
      if (command.op === 'acquire' ? held !== null : held?.by !== by) return { lock, token: null };
      const number = granted + 1;
      return { lock: { granted: number, held: { by, lease: { number, lasts } } }, token: number };
    }
    case 'release':
      return { lock: held?.by === command.by ? { granted, held: null } : lock, token: null };
    case 'end':
      return { lock: endsLease(command, held?.lease) ? { granted, held: null } : lock, token: null };
  }
}
