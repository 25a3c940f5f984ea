import { z } from 'zod';

/**
 * A *pulse* is the message by which a node learns what has reached a peer. Every node sends pulses to every peer, and
 * repeats the time of the last pulse that it has received. A connection keeps its messages in order, so that echo
 * shows that all earlier messages have arrived or are lost, and that the same holds for the peer's responses.
 */
export const Pulse = z.strictObject({
  type: z.literal('pulse'),
  /** The time on the sender's clock. */
  at: z.number(),
  /** The `at` of the last pulse from the recipient, or null if there was none. */
  echo: z.number().nullable(),
  /** For how long the sender may be silent, because it is about to handle much data. */
  busyMs: z.number().min(0),
});
export type Pulse = z.infer<typeof Pulse>;
