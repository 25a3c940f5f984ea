import type { Chance } from './chance.ts';
import type { Scheduler } from './scheduler.ts';

export type NetworkEffect = 'lost' | 'duplicated' | 'delayed' | 'overtaken' | 'cutOff' | 'cutOffOneWay';

/** The link from one node to another. */
interface Direction {
  /** The number of partitions that cut this direction. Partitions may overlap. */
  cuts: number;
  /** The highest sequence number that has arrived, which shows whether a message was overtaken. */
  highestArrived: number;
}

/**
 * A simulated network. It delivers messages after a random delay, so they may arrive in any order. During faults it
 * also loses, duplicates and further delays messages, or drops them at a partition.
 */
export class Network<Message> {
  protected readonly scheduler: Scheduler;
  protected readonly deliver: (from: string, to: string, message: Message) => void;
  private readonly chance: Chance;
  private readonly count: (effect: NetworkEffect) => void;
  private readonly directions = new Map<string, Map<string, Direction>>();
  /** A message takes about this many milliseconds. */
  latency = 1;
  /** The probability that a message is lost. */
  loss = 0;
  /** The probability that a message is duplicated. */
  duplication = 0;
  /** The maximum extra delay of a message, in milliseconds. */
  delay = 0;
  /** The number of messages sent so far. */
  sentCount = 0;

  constructor(
    scheduler: Scheduler,
    chance: Chance,
    deliver: (from: string, to: string, message: Message) => void,
    count: (effect: NetworkEffect) => void = () => {},
  ) {
    this.scheduler = scheduler;
    this.chance = chance;
    this.deliver = deliver;
    this.count = count;
  }

  /** @param waitMs the time until the message leaves */
  send(from: string, to: string, message: Message, waitMs = 0): void {
    const { chance } = this;
    const sequenceNumber = this.sentCount++;
    const copies = chance.happens(this.duplication) ? 2 : 1;
    if (copies > 1) this.count('duplicated');
    for (let copy = 0; copy < copies; copy++) {
      const latencyMs = waitMs + this.latency * chance.between(0.2, 1.2) + chance.fraction() * this.delay;
      if (this.delay > 0 || waitMs > 0) this.count('delayed');
      if (chance.happens(this.loss)) this.count('lost');
      else this.scheduler.scheduleAfter(latencyMs, () => this.arrive(from, to, message, sequenceNumber));
    }
  }

  /** Cuts the directions between the given pairs of nodes. Returns a function that restores them. */
  cut(pairs: readonly (readonly [from: string, to: string])[]): () => void {
    const directions = pairs.map(([from, to]) => this.directionOf(from, to));
    for (const direction of directions) direction.cuts += 1;
    return () => {
      for (const direction of directions.splice(0)) direction.cuts -= 1;
    };
  }

  isCut(from: string, to: string): boolean {
    return this.directionOf(from, to).cuts > 0;
  }

  /** Ends all faults of the network. */
  heal(): void {
    for (const row of this.directions.values())
      for (const [to, direction] of row) row.set(to, { ...direction, cuts: 0 });
    this.loss = this.duplication = this.delay = 0;
  }

  private directionOf(from: string, to: string): Direction {
    const row = this.directions.getOrInsertComputed(from, () => new Map());
    return row.getOrInsertComputed(to, () => ({ cuts: 0, highestArrived: 0 }));
  }

  private arrive(from: string, to: string, message: Message, sequenceNumber: number): void {
    const direction = this.directionOf(from, to);
    if (direction.cuts > 0) {
      this.count(this.isCut(to, from) ? 'cutOff' : 'cutOffOneWay');
      return;
    }
    if (sequenceNumber < direction.highestArrived) this.count('overtaken');
    else direction.highestArrived = sequenceNumber;
    this.deliver(from, to, message);
  }
}
