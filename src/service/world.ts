/** Drives a cluster in simulated time: messages travel, timers fire, and disks sync. Faults set the public fields. */
import { Chance } from '../simulation/chance.ts';
import { Network } from '../simulation/network.ts';
import { type Cluster, type Driver, STREAMS } from './cluster.ts';
import { type Machine, settle, type Timer } from './machine.ts';
import type { Event, EventOf, Step } from './steps.ts';

export const MAX_STEPS_PER_RUN = 1_000_000;

/** These durations are multiples of `timeUnitMs`. Each is drawn from its range. */
const DURATIONS = {
  sync: [0.002, 0.02],
  slowSync: [0.03, 1],
  lateMessage: [0.05, 5],
  echo: [0.01, 5],
} as const;
const HEALTHY_LATENCY_MS = 0.5;

type Packet = EventOf<'receive' | 'request'>;

const senderOf = (packet: Packet): string => (packet.type === 'receive' ? packet.from : packet.client);

export class World implements Driver {
  readonly cluster: Cluster;
  readonly chance: Chance;
  readonly network: Network<Packet>;
  /** The probabilities that a message is very late, that it brings back an old message, that a sync is slow, and that a reply is lost. */
  rates = { delays: 0, echoes: 0, slowSyncs: 0, lostReplies: 0 };
  /** A storm sets this to the failover time. A healthy disk is fast, however long a failover takes. */
  timeUnitMs = 100;
  /** The times until which links hold their messages back, and until which disks hang. */
  readonly heldUntil = new Map<string, number>();
  readonly diskHangsUntil = new Map<Machine, number>();
  /** The number of replies that clients have heard, and the server that gave the latest. */
  replies = 0;
  latestReplier: string;
  /** Is called when the client of an operation hears from a server. */
  readonly listeners = new Map<number, (server: string) => void>();
  private readonly delivered = new Map<string, Packet[]>();
  /** The incarnations whose disks are busy. */
  private readonly syncing = new Map<Machine, number>();

  /** Takes the cluster over, with the timers and syncs that its earlier steps have left. */
  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.chance = new Chance(cluster.setup.seed, STREAMS.events);
    this.latestReplier = cluster.change.members[0]!;
    const deliver = (from: string, to: string, packet: Packet) => {
      if (this.rates.echoes > 0) this.delivered.getOrInsert(`${from} ${to}`, []).push(packet);
      this.enter(cluster.machines.get(to)!, packet);
    };
    this.network = new Network(cluster.scheduler, new Chance(cluster.setup.seed, STREAMS.network), deliver);
    this.network.latency = HEALTHY_LATENCY_MS;
    cluster.driver = this;
    for (const machine of cluster.machines.values()) {
      for (const timer of machine.timers) this.onTimer(machine, timer);
      this.onSync(machine);
    }
  }

  get now(): number {
    return this.cluster.scheduler.now;
  }

  toMs(failovers: number): number {
    return failovers * this.cluster.setup.failoverMs;
  }

  after(ms: number, action: () => void): void {
    this.cluster.scheduler.scheduleAfter(ms, action);
  }

  send(to: string, packet: Packet): void {
    const { chance, rates } = this;
    const from = senderOf(packet);
    const heldMs = this.heldUntil.size === 0 ? 0 : (this.heldUntil.get(`${from} ${to}`) ?? 0) - this.now;
    const lateMs = chance.happens(rates.delays) ? this.draw('lateMessage') : 0;
    this.network.send(from, to, packet, Math.max(0, heldMs) + lateMs);
    if (!chance.happens(rates.echoes)) return;
    // An old copy was already past any cut. In the other direction, it looks like a response to the new message.
    const [source, target] = chance.happens(0.5) ? [from, to] : [to, from];
    const echo = chance.pick(this.delivered.get(`${source} ${target}`) ?? []);
    if (echo) this.after(this.draw('echo'), () => this.enter(this.cluster.machines.get(target)!, echo));
  }

  onTimer(machine: Machine, timer: Timer): void {
    this.cluster.scheduler.scheduleAt(timer.dueAt, () => {
      if (machine.timers.has(timer)) this.enter(machine, timer);
    });
  }

  /** The calls of `sync` that arrive while the disk is busy complete together afterwards. */
  onSync(machine: Machine): void {
    const { incarnation, syncs } = machine;
    if (syncs.length === 0 || this.syncing.get(machine) === incarnation) return;
    this.syncing.set(machine, incarnation);
    const event = { type: 'sync', cause: syncs.at(-1)!.cause } as const;
    const hangMs = Math.max(0, (this.diskHangsUntil.get(machine) ?? 0) - this.now);
    const ms = hangMs + this.draw(this.chance.happens(this.rates.slowSyncs) ? 'slowSync' : 'sync');
    this.after(ms, () => machine.isAlive(incarnation) && this.enter(machine, event));
  }

  passesReply(operation: number, { server }: Step): boolean {
    // A lost reply of a service without sessions would only hide an outcome from the judge.
    if (this.cluster.subject.sessions && this.chance.happens(this.rates.lostReplies)) return false;
    this.listeners.get(operation)?.(server);
    return true;
  }

  /** Lets a running server take a step, after any pause. A paused server then takes its steps in any order. */
  enter(machine: Machine, event: Event): void {
    const { cluster } = this;
    const take = () => {
      if (event.type === 'timer' && !machine.timers.has(event as Timer)) return;
      if (event.type === 'request' && !(machine.server && cluster.canRequest(event))) return;
      if (event.type === 'members' && event.change < cluster.change.id) return;
      cluster.take(machine, event);
      if (event.type !== 'sync') return;
      this.syncing.delete(machine);
      this.onSync(machine);
    };
    machine.runWhenAwake(machine.incarnation, take, () => this.chance.fraction());
  }

  /** Starts a machine that is down, in a step of its own. */
  start(machine: Machine, ms = 0): void {
    this.after(ms, () => machine.isUp || this.cluster.take(machine, { type: 'start' }));
  }

  crash(machine: Machine): void {
    const keeps = this.chance.oneOf([0, 0, 1, this.chance.fraction(), this.chance.fraction()]);
    if (machine.isUp) this.cluster.take(machine, { type: 'crash', keeps });
  }

  /** Runs until `isDone` holds, and returns false if the time is up before that. Also stops at a violation. */
  async runUntil(isDone: () => boolean, ms: number): Promise<boolean> {
    const { cluster } = this;
    let isLate = false;
    this.after(ms, () => {
      isLate = true;
    });
    while (!cluster.hasEnded && !isDone()) {
      if (isLate) return false;
      const stepCount = cluster.steps.length;
      cluster.scheduler.runNext();
      if (cluster.steps.length > stepCount) await settle();
      cluster.isTooLong = stepCount + cluster.scheduler.size > MAX_STEPS_PER_RUN;
    }
    return true;
  }

  async wait(ms: number): Promise<void> {
    await this.runUntil(() => false, ms);
  }

  private draw(duration: keyof typeof DURATIONS): number {
    const [min, max] = DURATIONS[duration];
    return this.timeUnitMs * this.chance.spanning(min, max);
  }
}
