/**
 * The messages that transfer a snapshot, which may be far too large for one message. The sender offers it; the receiver
 * fetches one piece after processing the previous one. This provides flow control, and blocks neither node for long.
 */
import { z } from 'zod';
import { LogSnapshot } from '../../../../spec/log/message.ts';
import type { StoredMachine } from '../../../systems/store/machine.ts';

/** "There is a snapshot of the slots up to `last`", without its long parts. */
export const SnapshotOffer = LogSnapshot.omit({ machine: true, sessions: true }).extend({
  type: z.literal('snapshot-offer'),
});
export type SnapshotOffer = z.infer<typeof SnapshotOffer>;

const count = z.int().min(0);

/** "Send me that piece", the first being number 0. */
export const SnapshotFetch = z.strictObject({
  type: z.literal('snapshot-fetch'),
  last: count,
  piece: count,
  /** The last slot of the previous snapshot from there; 0 if there was none. If the sender still has it, only the difference is needed. */
  base: count,
});
export type SnapshotFetch = z.infer<typeof SnapshotFetch>;

/** Rows of the machine's state and sessions of clients that differ from the snapshot up to slot `base`; all of them, if that is 0. */
export const SnapshotPiece = z.strictObject({
  type: z.literal('snapshot-piece'),
  last: count,
  piece: count,
  base: count,
  rows: z.array(z.tuple([z.string(), z.string().nullable()])).readonly(),
  sessions: LogSnapshot.shape.sessions,
  /** Whether there are more pieces. */
  more: z.boolean(),
});
export type SnapshotPiece = z.infer<typeof SnapshotPiece>;

export type TransferMessage = SnapshotOffer | SnapshotFetch | SnapshotPiece;

export type Snapshot = z.infer<typeof LogSnapshot>;
/** The machine whose states are sent. */
export type SnapshotMachine = StoredMachine<Snapshot['machine']>;
