/**
 * The messages that transfer a snapshot, which may be far too large for one message. The sender offers the
 * snapshot, and the receiver fetches each piece after it has processed the previous piece. This provides flow
 * control, and blocks neither node for long. A snapshot is identified by `last`, the last slot that it
 * covers.
 */
import { z } from 'zod';
import { LogSnapshot } from '../../../../spec/multi-paxos/message.ts';
import type { StoredMachine } from './stored-machine.ts';

/**
 * Announces a snapshot. The offer has all fields of `LogSnapshot`, the message that carries a whole snapshot,
 * except the large ones.
 */
export const SnapshotOffer = LogSnapshot.omit({ machine: true, sessions: true }).extend({
  type: z.literal('snapshot-offer'),
});
export type SnapshotOffer = z.infer<typeof SnapshotOffer>;

const count = z.int().min(0);

/** Requests one piece of a snapshot. `piece` is the index of the piece, starting from 0. */
export const SnapshotFetch = z.strictObject({
  type: z.literal('snapshot-fetch'),
  last: count,
  piece: count,
  /**
   * The last slot of the previous snapshot that the receiver got from this sender, or 0 if there is none. If
   * the sender still has that snapshot, it sends only the difference.
   */
  base: count,
});
export type SnapshotFetch = z.infer<typeof SnapshotFetch>;

/**
 * One *piece* of a snapshot: some of the state machine's rows and of the replica's sessions. If both nodes
 * still have the previous snapshot that they exchanged, the *base*, the pieces hold only the difference.
 * `base` is the last slot of that snapshot, or 0 if the pieces hold everything.
 */
export const SnapshotPiece = z.strictObject({
  type: z.literal('snapshot-piece'),
  last: count,
  piece: count,
  base: count,
  /** The key and the value of each row. A null value deletes the row. */
  rows: z.array(z.tuple([z.string(), z.string().nullable()])).readonly(),
  sessions: LogSnapshot.shape.sessions,
  /** Whether there are more pieces. */
  more: z.boolean(),
});
export type SnapshotPiece = z.infer<typeof SnapshotPiece>;

export type TransferMessage = SnapshotOffer | SnapshotFetch | SnapshotPiece;

export type Snapshot = z.infer<typeof LogSnapshot>;
/** The state machine whose states the snapshots hold. */
export type SnapshotMachine = StoredMachine<Snapshot['machine']>;
