import { z } from 'zod';

const milliseconds = z.int().min(1).max(3_600_000);
const count = z.int().min(1).max(1_000_000);
const bytes = z
  .int()
  .min(1)
  .max(1 << 30);

/** The maximum number of failed elections that each lengthen the time-out. */
export const BACK_OFF = 4;

/** The maximum number of messages of one kind that wait for their role. */
export const PARKED = 1024;

/** The number of slots until a change of the members is in force, by default. */
export const CHANGES_AFTER = 64;

/** The times and limits of a node. Times are in milliseconds, sizes in bytes. */
export const Settings = z.strictObject({
  /** The interval between heartbeats of a leader. */
  heartbeat: milliseconds.default(50),
  /**
   * The election time-out: after this time without a heartbeat, and a random time of up to the same length, a server begins a ballot of its
   * own; after each failed attempt it waits twice as long.
   */
  election: milliseconds.default(500),
  /**
   * After this time without progress, a leader requests votes again, and a replica requests missing decisions.
   */
  resend: milliseconds.default(250),
  /** The time-out of a client's request. */
  timeout: milliseconds.default(5000),
  /** The time after which a request is repeated. */
  retry: milliseconds.default(500),
  /** The paper's alpha. */
  window: count.default(64),
  /** The number of slots until a change of the members is in force: at least the window, the same on all nodes, and permanent. */
  changesAfter: count.default(CHANGES_AFTER),
  /** The maximum number of command batches that a node has in progress, and likewise of read batches. */
  sessions: z.int().min(1).max(64).default(4),
  /** Commands of clients in one slot, or in one confirmed read. */
  batchCommands: count.default(512),
  batchBytes: bytes.default(256 * 1024),
  /** Commands of clients that wait for a batch, at most; further ones are refused. */
  queueCommands: count.default(20_000),
  queueBytes: bytes.default(32 * 1024 * 1024),
  /** The memory of all client connections, for incomplete requests and unread replies. If it is exceeded, the connection that has held much for longest ends. */
  clientBytes: bytes.default(256 * 1024 * 1024),
  /** The number of applied slots at which the log is truncated. */
  keptSlots: count.default(1000),
});
export type Settings = z.infer<typeof Settings>;
