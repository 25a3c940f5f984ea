/** The sending side of a snapshot transfer. */
import type { NodeId, RowChange } from '../../contracts/interfaces.ts';
import type {
  Snapshot,
  SnapshotFetch,
  SnapshotMachine,
  SnapshotOffer,
  SnapshotPiece,
} from '../../contracts/snapshot-messages.ts';

/** The fixed cost of processing a row, expressed as the number of bytes that take as long to process. */
const ROW_OVERHEAD_BYTES = 100;

/** A peer's snapshots are dropped after this many truncations of the log without a fetch from the peer. */
const MAX_IDLE_TRUNCATIONS = 8;

type Session = Snapshot['sessions'][string];

/** A snapshot that is being sent to a peer. The pieces are built on demand. */
class OutgoingTransfer {
  readonly snapshot: Snapshot;
  /** The snapshot that the peer already has, or null if the peer needs everything. */
  private readonly base: Snapshot | null;
  /** The sessions and rows that are not yet in a piece. */
  private readonly entries: Iterator<RowChange | readonly [client: string, session: Session]>;
  /** The latest piece, kept in case the peer requests it again. */
  private lastPiece: SnapshotPiece | undefined;

  constructor(machine: SnapshotMachine, snapshot: Snapshot, base: Snapshot | null) {
    this.snapshot = snapshot;
    this.base = base;
    this.entries = changedEntries(machine, snapshot, base);
  }

  get isDone(): boolean {
    return this.lastPiece?.more === false;
  }

  /** Returns the next piece, or the latest piece again. Returns undefined for any other index. */
  getPiece(index: number, targetBytes: number): SnapshotPiece | undefined {
    const nextIndex = this.lastPiece ? this.lastPiece.piece + 1 : 0;
    if (index === nextIndex && !this.isDone) this.lastPiece = this.buildPiece(index, targetBytes);
    return this.lastPiece?.piece === index ? this.lastPiece : undefined;
  }

  private buildPiece(piece: number, targetBytes: number): SnapshotPiece {
    const rows: [string, string | null][] = [];
    const sessions: Record<string, Session> = {};
    let more = true;
    for (let bytes = 0; more && bytes < targetBytes; bytes += ROW_OVERHEAD_BYTES) {
      const { value: entry, done } = this.entries.next();
      if (done) more = false;
      else {
        const [key, value] = entry;
        // A session is an object, whereas the value of a row is a string or null.
        if (value !== null && typeof value === 'object') sessions[key] = value;
        else rows.push([key, value]);
        bytes += key.length + (typeof value === 'string' ? value : (value?.reply ?? '')).length;
      }
    }
    const { last } = this.snapshot;
    return { type: 'snapshot-piece', last, piece, base: this.base?.last ?? 0, rows, sessions, more };
  }
}

/** Yields the sessions and then the rows in which `snapshot` differs from `base`. */
function* changedEntries(machine: SnapshotMachine, snapshot: Snapshot, base: Snapshot | null) {
  for (const [client, session] of Object.entries(snapshot.sessions))
    if (session !== base?.sessions[client]) yield [client, session] as const;
  yield* machine.changes(base ? base.machine : machine.initial, snapshot.machine);
}

/** The snapshots that the sender keeps for one peer. */
interface PeerSnapshots {
  /** The snapshot that was offered last. */
  offered: Snapshot;
  transfer?: OutgoingTransfer;
  /**
   * The last snapshot that was sent completely. For the next snapshot, the peer needs only the difference.
   */
  base?: Snapshot;
  /** The number of truncations of the log since the peer's last fetch. */
  idleTruncations: number;
}

/**
 * Offers snapshots to peers, and serves their pieces.
 *
 * A snapshot is not a copy of the state, because states are immutable and share their common parts. Keeping a
 * snapshot costs only the memory of the values that are overwritten in the meantime.
 */
export class SnapshotSender {
  private readonly machine: SnapshotMachine;
  private readonly peers = new Map<NodeId, PeerSnapshots>();

  constructor(machine: SnapshotMachine) {
    this.machine = machine;
  }

  /** Keeps a snapshot for a peer to fetch, and returns the offer to send to the peer. */
  offer(to: NodeId, snapshot: Snapshot): SnapshotOffer {
    this.peers.set(to, { idleTruncations: 0, ...this.peers.get(to), offered: snapshot });
    const { machine, sessions, ...header } = snapshot;
    return { ...header, type: 'snapshot-offer' };
  }

  /** Returns the piece that a peer requests, or undefined if the piece is no longer available. */
  getPiece(to: NodeId, { last, piece, base }: SnapshotFetch, targetBytes: number): SnapshotPiece | undefined {
    const peer = this.peers.get(to);
    if (!peer) return undefined;
    peer.idleTruncations = 0;
    if (piece === 0) this.startTransfer(peer, last, base);
    return peer.transfer?.snapshot.last === last ? peer.transfer.getPiece(piece, targetBytes) : undefined;
  }

  /**
   * Counts a truncation of the local log, and forgets the peers that have stopped fetching. On a slow link, a busy log
   * is truncated many times while one piece is being delivered, so those truncations do not count.
   */
  noteTruncation(isDeliveringTo: (peer: NodeId) => boolean): void {
    for (const [to, peer] of this.peers)
      if (!isDeliveringTo(to) && ++peer.idleTruncations > MAX_IDLE_TRUNCATIONS) this.peers.delete(to);
  }

  /**
   * Starts to send the snapshot that ends at slot `last`, as a difference if both nodes have the same base.
   */
  private startTransfer(peer: PeerSnapshots, last: number, baseSlot: number): void {
    const { transfer, offered } = peer;
    if (transfer?.isDone) peer.base = transfer.snapshot;
    const snapshot = [offered, transfer?.snapshot].find((candidate) => candidate?.last === last);
    const base = peer.base?.last === baseSlot ? peer.base : null;
    if (snapshot) peer.transfer = new OutgoingTransfer(this.machine, snapshot, base);
  }
}
