import type { NodeId } from '../../contracts/interfaces.ts';
import type {
  Snapshot,
  SnapshotFetch,
  SnapshotMachine,
  SnapshotOffer,
  SnapshotPiece,
} from '../../contracts/snapshot-messages.ts';

/** A snapshot that is being received from a peer. */
interface IncomingTransfer {
  readonly from: NodeId;
  readonly offer: SnapshotOffer;
  /** The request for the next piece. */
  fetch: SnapshotFetch;
  /**
   * The last slot of the snapshot to which the pieces are applied, or 0 if they start from an empty state.
   */
  base: number;
  /**
   * The result of applying the pieces received so far: the state of the state machine, and the last reply to
   * each client of the log.
   */
  content: Pick<Snapshot, 'machine' | 'sessions'>;
}

/**
 * The last received snapshot is dropped after this many truncations of the log, because it keeps all values
 * in memory that have been overwritten since.
 */
const MAX_BASE_AGE_TRUNCATIONS = 8;

/**
 * Fetches snapshots from peers, one at a time, and assembles them. A snapshot is identified by `last`, the
 * last slot it covers.
 */
export class SnapshotReceiver {
  private readonly machine: SnapshotMachine;
  private transfer: IncomingTransfer | null = null;
  /**
   * The last complete snapshot, kept as the base for the next transfer from the same peer. `age` counts the
   * truncations of the log since the snapshot arrived.
   */
  private lastReceived: { readonly from: NodeId; readonly snapshot: Snapshot; age: number } | null = null;

  constructor(machine: SnapshotMachine) {
    this.machine = machine;
  }

  /** The request for the next piece and the peer to send it to, or null if no transfer is in progress. */
  get pendingFetch(): Pick<IncomingTransfer, 'from' | 'fetch'> | null {
    return this.transfer;
  }

  /** Starts the transfer of an offered snapshot. The caller must then send `pendingFetch`. */
  start(from: NodeId, offer: SnapshotOffer): void {
    const { lastReceived, machine } = this;
    const base = lastReceived?.from === from ? lastReceived.snapshot.last : 0;
    const fetch: SnapshotFetch = { type: 'snapshot-fetch', last: offer.last, piece: 0, base };
    this.transfer = { from, offer, fetch, base: 0, content: { machine: machine.initial, sessions: {} } };
  }

  /** Aborts the transfer. */
  abort(): void {
    this.transfer = null;
  }

  /** Counts a truncation of the local log, and drops the last received snapshot if it has become too old. */
  noteTruncation(): void {
    if (this.lastReceived && ++this.lastReceived.age > MAX_BASE_AGE_TRUNCATIONS) this.lastReceived = null;
  }

  /**
   * Applies a piece if it is the expected one, and ignores it otherwise. Returns the snapshot once complete.
   */
  addPiece(from: NodeId, { last, piece, base, rows, sessions, more }: SnapshotPiece): Snapshot | undefined {
    const { transfer, lastReceived } = this;
    const { fetch } = transfer ?? {};
    if (!transfer || transfer.from !== from || fetch?.last !== last || fetch.piece !== piece)
      return undefined;

    // The first piece shows whether the sender sends a difference or the whole snapshot.
    if (piece === 0 && base > 0) {
      if (base !== fetch.base || !lastReceived) return undefined;
      transfer.base = base;
      transfer.content = lastReceived.snapshot;
    }
    if (base !== transfer.base) return undefined;

    const { content, offer } = transfer;
    transfer.content = {
      machine: this.machine.withChanges(content.machine, rows),
      sessions: { ...content.sessions, ...sessions },
    };
    transfer.fetch = { ...fetch, piece: piece + 1 };
    if (more) return undefined;

    this.transfer = null;
    const snapshot: Snapshot = { ...offer, type: 'snapshot', ...transfer.content };
    this.lastReceived = { from, snapshot, age: 0 };

    return snapshot;
  }
}
