import { Network as LossyNetwork } from '../../../src/simulation/network.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';

/**
 * The simulated network, with a limited bandwidth in each *direction*, which is an ordered pair of nodes. A message is
 * a text, and null stands for a part of a long message.
 */
export class Network extends LossyNetwork<string | null> {
  /** The bandwidth of each direction. faults.ts lowers it during a fault. */
  charsPerMs = Number.POSITIVE_INFINITY;
  /** The directions that have a bandwidth of their own. */
  private readonly charsPerMsByDirection = new Map<string, number>();
  /** A long message arrives in parts of this size. */
  partChars = 16 * 1024;
  /** The characters that were ever queued for each direction. */
  private readonly queuedChars = new Map<string, number>();
  /** The time at which each direction has carried everything that is queued for it. */
  private readonly idleAt = new Map<string, number>();

  override send(from: NodeId, to: NodeId, text: string): void {
    super.send(from, to, text, this.transmit(from, to, text));
  }

  limitBandwidth(from: NodeId, to: NodeId, charsPerMs: number): void {
    this.charsPerMsByDirection.set(`${from} ${to}`, charsPerMs);
  }

  /** Returns the characters that a node has queued for a peer, plus the characters that have come from that peer. */
  countTraffic(node: NodeId, peer: NodeId): number {
    const [outgoing, incoming] = [`${node} ${peer}`, `${peer} ${node}`];
    const total = (this.queuedChars.get(outgoing) ?? 0) + (this.queuedChars.get(incoming) ?? 0);
    const charsPerMs = this.bandwidthOf(incoming);
    if (charsPerMs === Number.POSITIVE_INFINITY) return total;
    return total - charsPerMs * Math.max(0, (this.idleAt.get(incoming) ?? 0) - this.scheduler.now);
  }

  override heal(): void {
    super.heal();
    this.charsPerMsByDirection.clear();
    this.charsPerMs = Number.POSITIVE_INFINITY;
  }

  /** Queues a text behind the earlier texts of its direction, and returns the time until its end has left. */
  private transmit(from: NodeId, to: NodeId, { length }: string): number {
    const { scheduler, partChars } = this;
    const direction = `${from} ${to}`;
    this.queuedChars.set(direction, (this.queuedChars.get(direction) ?? 0) + length);
    const charsPerMs = this.bandwidthOf(direction);
    if (charsPerMs === Number.POSITIVE_INFINITY) return 0;
    const startsAt = Math.max(scheduler.now, this.idleAt.get(direction) ?? 0);
    for (let sent = partChars; sent < length; sent += partChars)
      scheduler.scheduleAt(
        startsAt + sent / charsPerMs,
        () => this.isCut(from, to) || this.deliver(from, to, null),
      );
    this.idleAt.set(direction, startsAt + length / charsPerMs);
    return startsAt + length / charsPerMs - scheduler.now;
  }

  private bandwidthOf(direction: string): number {
    return this.charsPerMsByDirection.get(direction) ?? this.charsPerMs;
  }
}
