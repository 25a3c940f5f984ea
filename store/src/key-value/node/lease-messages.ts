/** The messages with which a node asks the timekeeper how much time leases have left. */
import { z } from 'zod';

const count = z.int().min(0);

/** Asks for the time left on the leases of some keys. The report repeats the `id`. */
export const LeaseQuery = z.strictObject({
  type: z.literal('lease-query'),
  id: count,
  keys: z.array(z.string()).readonly(),
});
export type LeaseQuery = z.infer<typeof LeaseQuery>;

/** The timekeeper's response to a query. It omits keys without a lease. */
export const LeaseReport = z.strictObject({
  type: z.literal('lease-report'),
  id: count,
  /** The epoch in which the report was made. Each new timekeeper starts a new epoch. */
  epoch: count,
  /** The identifying number of each lease, and the milliseconds that the lease has left. */
  leases: z.array(z.strictObject({ number: count, left: count })).readonly(),
});
export type LeaseReport = z.infer<typeof LeaseReport>;

export type LeaseMessage = LeaseQuery | LeaseReport;

declare module '../../node/contracts/interfaces.ts' {
  interface ServiceMessages {
    lease: LeaseMessage;
  }
}
