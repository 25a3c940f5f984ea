/**
 * Decides when an outvoted node (../../embedded/majority.ts) gives its snapshot to a peer that is behind. The peer asks
 * all nodes at random, so the outvoted node waits for another node to answer. It never waits forever, because the peer
 * could otherwise stay behind for good. The sender decides, so that peers of earlier releases are protected too.
 */
import { getOrAdd } from '../../../support/collections.ts';
import type { NodeId } from '../../ports/interfaces.ts';

/** The waits are measured in intervals between a peer's requests. A short wait leaves other nodes time to connect. */
const SHORT_WAIT_INTERVALS = 12;
/** A node that seems able to help may have no link to the peer, or may be outvoted without saying so. */
const LONG_WAIT_INTERVALS = 60;
/** Faster requests make nodes neither connect nor report their progress any sooner. */
const MIN_INTERVAL_MS = 250;

class Peer {
  applied = 0;
  isOutvoted = false;
  /** The time for which the peer has been requesting a snapshot without making progress. */
  waitedMs = 0;
  requestedAt: number | undefined;
  /** Under load, a peer needs further snapshots after the first, and would fall behind again if each had to wait. */
  servedUntil = Number.NEGATIVE_INFINITY;
}

export class SnapshotWithholding {
  private readonly intervalMs: number;
  private readonly peers = new Map<NodeId, Peer>();

  constructor(requestIntervalMs: number) {
    this.intervalMs = Math.max(requestIntervalMs, MIN_INTERVAL_MS);
  }

  /** Records what a peer has reported about itself. */
  notePeer(id: NodeId, applied: number, isOutvoted: boolean): void {
    const peer = this.peerOf(id);
    if (applied !== peer.applied) Object.assign(peer, { applied, waitedMs: 0, requestedAt: undefined });
    peer.isOutvoted = isOutvoted;
  }

  isOutvoted(id: NodeId): boolean {
    return this.peers.get(id)?.isOutvoted ?? false;
  }

  forgetPeers(isGone: (id: NodeId) => boolean): void {
    for (const id of this.peers.keys()) if (isGone(id)) this.peers.delete(id);
  }

  /** Counts a peer's request for a snapshot or a piece, and returns whether the peer has waited long enough. */
  admitRequest(id: NodeId, now: number): boolean {
    const peer = this.peerOf(id);
    const shortWaitMs = SHORT_WAIT_INTERVALS * this.intervalMs;
    // During a longer pause, the peer may have been fetching from another node.
    peer.waitedMs += Math.min(now - (peer.requestedAt ?? now), shortWaitMs);
    peer.requestedAt = now;

    const canOtherHelp = [...this.peers.values()].some(
      ({ applied, isOutvoted }) => applied > peer.applied && !isOutvoted,
    );
    const waitMs = canOtherHelp ? LONG_WAIT_INTERVALS * this.intervalMs : shortWaitMs;
    if (peer.waitedMs < waitMs && now > peer.servedUntil) return false;
    peer.servedUntil = now + shortWaitMs;
    return true;
  }

  private peerOf(id: NodeId): Peer {
    return getOrAdd(this.peers, id, () => new Peer());
  }
}
