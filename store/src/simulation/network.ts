import type { Scheduler } from '../key-value/node/scheduler.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import type { Chance } from './chance.ts';
import type { CountEffect } from './effects.ts';

/**
 * The simulated network. It delivers messages after a random delay, so they may arrive in any order. During
 * faults it also loses, duplicates and further delays messages, limits their bandwidth, or drops them at a partition. A *direction*
 * is an ordered pair of nodes, and a partition *cuts* some directions.
 */
export class Network {
  private readonly scheduler: Scheduler;
  private readonly chance: Chance;
  /** The text is null for a part of a message. */
  private readonly deliver: (from: NodeId, to: NodeId, text: string | null) => void;
  /** Counts, for the report, what has happened to a message (effects.ts). */
  private readonly count: CountEffect;
  /** The number of active partitions that cut each direction, keyed by "from to". Partitions may overlap. */
  private readonly cutCounts = new Map<string, number>();
  /** The highest sequence number that has arrived in each direction, used to count reordered messages. */
  private readonly highestArrived = new Map<string, number>();
  /** The probability that a message is lost. faults.ts sets it during a fault. */
  loss = 0;
  /** The probability that a message is duplicated. faults.ts sets it during a fault. */
  duplication = 0;
  /** The maximum extra delay of a message, in milliseconds. faults.ts sets it during a fault. */
  delay = 0;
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
  /** The number of messages sent so far. */
  sentCount = 0;

  constructor(
    scheduler: Scheduler,
    chance: Chance,
    deliver: (from: NodeId, to: NodeId, text: string | null) => void,
    count: CountEffect = () => {},
  ) {
    this.scheduler = scheduler;
    this.chance = chance;
    this.deliver = deliver;
    this.count = count;
  }

  send(from: NodeId, to: NodeId, text: string): void {
    const sequenceNumber = this.sentCount++;
    const transmissionMs = this.transmit(from, to, text);
    const copies = this.chance.happens(this.duplication) ? 2 : 1;
    if (copies > 1) this.count('duplicated');
    for (let copy = 0; copy < copies; copy++) {
      const latencyMs = transmissionMs + this.chance.between(0.2, 1.2) + this.chance.fraction() * this.delay;
      if (this.delay > 0 || transmissionMs > 0) this.count('delayed');
      if (this.chance.happens(this.loss)) this.count('lost');
      else this.scheduler.scheduleAfter(latencyMs, () => this.arrive(from, to, text, sequenceNumber));
    }
  }

  /** Adds (1) or removes (-1) one cut of the direction from `from` to `to`. */
  changeCutCount(from: NodeId, to: NodeId, delta: 1 | -1): void {
    const direction = `${from} ${to}`;
    this.cutCounts.set(direction, (this.cutCounts.get(direction) ?? 0) + delta);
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

  /** Ends all faults of the network. */
  heal(): void {
    this.cutCounts.clear();
    this.charsPerMsByDirection.clear();
    this.loss = this.duplication = this.delay = 0;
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

  isCut(from: NodeId, to: NodeId): boolean {
    return (this.cutCounts.get(`${from} ${to}`) ?? 0) > 0;
  }

  private arrive(from: NodeId, to: NodeId, text: string, sequenceNumber: number): void {
    if (this.isCut(from, to)) {
      this.count(this.isCut(to, from) ? 'cutOff' : 'cutOffOneWay');
      return;
    }
    const direction = `${from} ${to}`;
    const highest = this.highestArrived.get(direction) ?? 0;
    if (sequenceNumber < highest) this.count('overtaken');
    this.highestArrived.set(direction, Math.max(highest, sequenceNumber));
    this.deliver(from, to, text);
  }
}
