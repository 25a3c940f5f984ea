/** The messages by which a node asks the timekeeper how much time leases have left. They need protocol 4. */
import { z } from 'zod';

const count = z.int().min(0);

export const LeaseQuery = z.strictObject({
  type: z.literal('lease-query'),
  id: count,
  keys: z.array(z.string()).readonly(),
});
export type LeaseQuery = z.infer<typeof LeaseQuery>;

/** The response to a query. It omits keys without a lease. */
export const LeaseReport = z.strictObject({
  type: z.literal('lease-report'),
  id: count,
  epoch: count,
  leases: z.array(z.strictObject({ number: count, left: count })).readonly(),
});
export type LeaseReport = z.infer<typeof LeaseReport>;

export type LeaseMessage = LeaseQuery | LeaseReport;
