/**
 * The wait of a node that gives its snapshot only as a last resort. A peer that is behind asks all nodes at random, so
 * this node ignores the peer until the peer has been asking for a good while without progress. The sender decides,
 * because a receiver of an earlier release takes any snapshot.
 */
import type { Clock, NodeId } from '../../contracts/interfaces.ts';

/** The durations are multiples of the interval between a peer's requests. The wait is 15 s by default. */
const WAIT_INTERVALS = 60;
/** No more of a gap between two requests counts as waiting, because a peer does not ask while another node helps it. */
const MAX_COUNTED_GAP_INTERVALS = 12;
/** After this gap, a peer's requests belong to a new attempt to catch up. */
const EXPIRY_INTERVALS = 240;
/** Faster requests do not make an absent node return any sooner. */
const MIN_INTERVAL_MS = 250;

interface Wait {
  /** The last slot that the peer had applied when the wait began. */
  readonly applied: number;
  waitedMs: number;
  requestedAt: number;
}

export class SnapshotWithholding {
  private readonly intervalMs: number;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly waits = new Map<NodeId, Wait>();

  constructor(requestIntervalMs: number, clock: Pick<Clock, 'now'>) {
    this.intervalMs = Math.max(requestIntervalMs, MIN_INTERVAL_MS);
    this.clock = clock;
  }

  hasWaitedEnough(peer: NodeId): boolean {
    return (this.waits.get(peer)?.waitedMs ?? 0) >= WAIT_INTERVALS * this.intervalMs;
  }

  /** Time without a majority does not count, because the peer could serve nobody even if it were up to date. */
  noteRequest(peer: NodeId, applied: number, doesMajorityRun: boolean): void {
    const now = this.clock.now();
    const wait = this.waits.get(peer);
    const hasExpired = !wait || now - wait.requestedAt > EXPIRY_INTERVALS * this.intervalMs;
    // After the wait, the progress comes from this node. Under load, the peer then needs further snapshots at once.
    const hasGotOtherHelp = applied !== wait?.applied && !this.hasWaitedEnough(peer);
    if (hasExpired || hasGotOtherHelp) {
      this.waits.set(peer, { applied, waitedMs: 0, requestedAt: now });
      return;
    }
    const countedMs = Math.min(now - wait.requestedAt, MAX_COUNTED_GAP_INTERVALS * this.intervalMs);
    if (doesMajorityRun) wait.waitedMs += countedMs;
    wait.requestedAt = now;
  }

  /** Keeps a peer's wait from expiring during a long transfer from this node. */
  noteFetch(peer: NodeId): void {
    const wait = this.waits.get(peer);
    if (wait) wait.requestedAt = this.clock.now();
  }
}
