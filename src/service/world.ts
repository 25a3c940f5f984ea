/** Drives a cluster in simulated time: messages travel, timers fire, and disks sync. Faults set the public fields. */
import { Chance } from '../simulation/chance.ts';
import { Network } from '../simulation/network.ts';
import { type Cluster, type Driver, STREAMS } from './cluster.ts';
import { type Machine, settle, type Timer } from './machine.ts';
import { findKind } from './signs.ts';
import type { Event, EventOf, Step } from './steps.ts';

export const MAX_STEPS_PER_RUN = 1_000_000;

/** These durations are multiples of the failover time. Each is drawn from its range. */
const DURATIONS = {
  slowSync: [0.03, 1],
  lateMessage: [0.05, 5],
  echo: [0.01, 5],
} as const;
const HEALTHY_LATENCY_MS = 0.5;
const HEALTHY_SYNC_MS = 2;
/** Each kind of message draws one of these for the whole run. */
const FATES = ['late', 'late', 'lost', 'fine', 'fine', 'fine', 'fine', 'fine'] as const;

const NO_RATES = {
  /** A message is very late. */
  delays: 0,
  /** A message meets the fate of its kind. */
  unluckyKinds: 0,
  /** A message brings back an old message. */
  echoes: 0,
  slowSyncs: 0,
  lostReplies: 0,
};
/** The probabilities of the faults that may strike at any time. */
export type Rates = Readonly<typeof NO_RATES>;

type Packet = EventOf<'receive' | 'request'>;

const senderOf = (packet: Packet): string => (packet.type === 'receive' ? packet.from : packet.client);

export class World implements Driver {
  readonly cluster: Cluster;
  readonly chance: Chance;
  readonly network: Network<Packet>;
  rates: Rates = NO_RATES;
  /** The longest time of a sync that is not slow. */
  syncMs = HEALTHY_SYNC_MS;
  /** Is called after each step, with the number of messages that the step has sent. */
  afterStep: ((machine: Machine, event: Event, sentCount: number) => void) | undefined;
  /** The times until which links hold their messages back, and until which disks hang. */
  readonly heldUntil = new Map<string, number>();
  readonly diskHangsUntil = new Map<Machine, number>();
  /** The number of replies that reach clients, and the server that gave the latest. */
  replies = 0;
  latestReplier: string;
  /** Is called when the client of an operation hears from a server. */
  readonly listeners = new Map<number, (server: string) => void>();
  /** The packets that were sent, by receiver, sender and kind. Echoes draw a kind first, so rare kinds return too. */
  private readonly sent = new Map<string, Map<string, Map<number, Packet[]>>>();
  private readonly fates = new Map<number, (typeof FATES)[number]>();
  private sentCount = 0;
  /** The incarnations whose disks are busy. */
  private readonly syncing = new Map<Machine, number>();

  /** Takes the cluster over, with the timers and syncs that its earlier steps have left. */
  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.chance = new Chance(cluster.setup.seed, STREAMS.events);
    this.latestReplier = cluster.change.members[0]!;
    const deliver = (_: string, to: string, packet: Packet) => this.enter(cluster.machines.get(to)!, packet);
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
    const kind = packet.type === 'receive' ? findKind(packet.message) : 0;
    const isUnlucky = packet.type === 'receive' && chance.happens(rates.unluckyKinds);
    const fate = isUnlucky ? this.fates.getOrInsertComputed(kind, () => chance.oneOf(FATES)) : 'fine';
    const lateMs = fate === 'late' || chance.happens(rates.delays) ? this.draw('lateMessage') : 0;
    if (fate !== 'lost') this.network.send(from, to, packet, Math.max(0, heldMs) + lateMs);
    this.sentCount += 1;
    if (rates !== NO_RATES)
      this.listSent(from, to)
        .getOrInsertComputed(kind, () => [])
        .push(packet);
    if (!chance.happens(rates.echoes)) return;
    // An old copy was already past any cut. In the other direction, it looks like a response to the new message.
    const [source, target] = chance.happens(0.5) ? [from, to] : [to, from];
    const packets = chance.pick([...this.listSent(source, target).values()]);
    if (packets) this.echo(target, packets, this.draw('echo'));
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
    const isSlow = this.chance.happens(this.rates.slowSyncs);
    const ms = hangMs + (isSlow ? this.draw('slowSync') : this.syncMs * this.chance.spanning(0.1, 1));
    this.after(ms, () => machine.isAlive(incarnation) && this.enter(machine, event));
  }

  passesReply(operation: number, { server }: Step, isRefusal: boolean): boolean {
    // A lost reply of a service without sessions would only hide an outcome from the judge.
    if (this.cluster.subject.sessions && this.chance.happens(this.rates.lostReplies)) return false;
    if (!isRefusal) {
      this.replies += 1;
      this.latestReplier = server;
    }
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

  /** Soon delivers an old message again for most senders and kinds. */
  echoEveryKind({ id }: Machine): void {
    const { chance, cluster, network } = this;
    for (const packets of cluster.machines.keys().flatMap((from) => this.listSent(from, id).values()))
      if (chance.happens(0.7)) this.echo(id, packets, network.latency * chance.spanning(0.01, 1));
  }

  /** @param keeps the fraction of the unsynced writes that survives */
  crash(machine: Machine, keeps?: number): void {
    keeps ??= this.chance.oneOf([0, 0, 1, this.chance.fraction(), this.chance.fraction()]);
    if (machine.isUp) this.cluster.take(machine, { type: 'crash', keeps });
  }

  restart(machine: Machine, { downMs, keeps }: { downMs?: number; keeps?: number } = {}): void {
    this.crash(machine, keeps);
    this.start(machine, downMs);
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
      this.sentCount = 0;
      cluster.scheduler.runNext();
      const step = cluster.steps[stepCount];
      if (step) await settle();
      if (step && !cluster.hasEnded)
        this.afterStep?.(cluster.machines.get(step.server)!, step.event, this.sentCount);
      cluster.isTooLong = stepCount + cluster.scheduler.size > MAX_STEPS_PER_RUN;
    }
    return true;
  }

  async wait(ms: number): Promise<void> {
    await this.runUntil(() => false, ms);
  }

  private draw(duration: keyof typeof DURATIONS): number {
    const [min, max] = DURATIONS[duration];
    return this.toMs(this.chance.spanning(min, max));
  }

  /** Delivers one of the packets again. Recent ones are the most likely. */
  private echo(to: string, packets: readonly Packet[], ms: number): void {
    const packet = packets.at(-Math.floor(this.chance.spanning(1, packets.length + 1)))!;
    this.after(ms, () => this.enter(this.cluster.machines.get(to)!, packet));
  }

  private listSent(from: string, to: string): Map<number, Packet[]> {
    return this.sent.getOrInsertComputed(to, () => new Map()).getOrInsertComputed(from, () => new Map());
  }
}
