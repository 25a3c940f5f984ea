import { z } from 'zod';

/** A *probe* measures the speed of a link in both directions: its recipient sends the padding back at once. */
export const Probe = z.strictObject({
  type: z.literal('probe'),
  /** The time at which the request was sent, on its sender's clock. */
  at: z.number(),
  isResponse: z.boolean(),
  /** Whether the clients of the requesting node are waiting while the log stands still. */
  isStalled: z.boolean(),
  padding: z.string(),
});
export type Probe = z.infer<typeof Probe>;
