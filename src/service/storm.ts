/** The first part of a run, in which clients work while faults strike. */
import { type Client, Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { Faults } from './faults.ts';
import { MAX_UNKNOWN_WRITES } from './judge.ts';
import type { Machine } from './machine.ts';
import { MIN_FAULTS, type Plan } from './plan.ts';
import { Observer, type Sign } from './signs.ts';
import type { Event } from './steps.ts';
import { World } from './world.ts';

/** An aimed fault waits for a sign, but at most for so many replies. Without a sign, it strikes at the reply. */
const AIMS: readonly { readonly sign?: Sign; readonly replies: number }[] = [
  { replies: 1 },
  { replies: 1 },
  { sign: 'takeover', replies: 1 },
  { sign: 'takeover', replies: 1 },
  { sign: 'rare', replies: 6 },
  { sign: 'rewrite', replies: 6 },
  { sign: 'write', replies: 6 },
];
/** The probabilities that a fault lets a sign pass, that it hits the server of the sign, and that a restart after a sign keeps all writes. */
const ODDS = { skipsSign: 0.5, hitsSignaller: 0.5, keepsWrites: 0.7 };
/** More restarts between two faults would only keep the cluster down. */
const MAX_RESTARTS_AFTER_SIGNS = 4;
/** A visit causes steps, which may lead to further visits, so their number between two faults needs a limit too. */
const MAX_VISITS = 16;
/** Late steps find fewer bugs than a new run does, so a storm with this many steps ends once it has had `MIN_FAULTS`. */
const LONG_STORM_STEPS = 2000;

export class Storm {
  private readonly plan: Plan;
  private readonly maxSteps: number;
  private readonly world: World;
  private readonly clients: Clients;
  private readonly faults: Faults;
  private readonly observer = new Observer();
  private readonly servers: readonly string[];
  private readonly workers: readonly Client[];
  private readonly probes: { readonly client: Client; sentAt: number }[];
  private readonly visitor: { readonly client: Client; restsUntil: number };
  private restartsSinceFault = 0;
  private visitsSinceFault = 0;
  /** The sign for which the next fault waits, and the server that has given it. */
  private aim: { readonly sign?: Sign | undefined; signaller?: Machine } = {};

  /** @param maxSteps ends the storm early */
  constructor(cluster: Cluster, plan: Plan, maxSteps = Infinity) {
    const world = new World(cluster);
    const clients = new Clients(world, world.toMs(plan.retry));
    this.plan = plan;
    this.maxSteps = maxSteps;
    this.world = world;
    this.clients = clients;
    this.servers = [...cluster.machines.keys()];
    this.workers = Array.from({ length: plan.clients }, () =>
      clients.create(world.chance.oneOf(this.servers)),
    );
    this.probes = this.servers.map((id) => ({ client: clients.create(id), sentAt: 0 }));
    this.visitor = { client: clients.create(this.servers[0]!), restsUntil: 0 };
    const names = this.workers.map(({ name }) => name);
    this.faults = new Faults(world, plan, clients, names);
    world.rates = plan.rates;
    world.syncMs = world.toMs(plan.sync);
    world.network.latency = world.toMs(plan.latency);
    world.network.loss = plan.loss;
    world.network.duplication = plan.duplication;
    // V8 puts a function literal that is assigned to a field into the old generation, where it would keep the whole run alive.
    world.afterStep = this.react.bind(this);
  }

  async run(): Promise<void> {
    const { world, plan } = this;
    const { chance, cluster } = world;
    const lastStep = cluster.steps.length + LONG_STORM_STEPS;
    for (const machine of cluster.machines.values()) world.start(machine);
    for (const worker of this.workers) this.work(worker);
    for (let count = 0; count < plan.faults && !this.isOver; count++) {
      if (count >= MIN_FAULTS && cluster.steps.length > lastStep) break;
      if (chance.happens(plan.patience)) await this.wait(4, Math.floor(chance.spanning(1, 12)));
      if (chance.happens(plan.resting)) await this.wait(chance.spanning(0.01, 2));
      const target = chance.happens(plan.aiming) ? await this.takeAim() : undefined;
      const drawn = plan.kinds.filter(() => chance.happens(0.5));
      const kinds = chance.happens(plan.together) && drawn.length > 0 ? drawn : [chance.oneOf(plan.kinds)];
      for (const kind of kinds) if (!cluster.hasEnded) this.faults.inflict(kind, target);
      this.restartsSinceFault = 0;
      this.visitsSinceFault = 0;
    }
    await this.wait(3);
  }

  private get isOver(): boolean {
    return (
      this.clients.unknownWrites > MAX_UNKNOWN_WRITES || this.world.cluster.steps.length >= this.maxSteps
    );
  }

  /** Runs for at most so many failover times and replies, and until the awaited sign. */
  private async wait(failovers: number, replies = Infinity): Promise<void> {
    const { world, aim } = this;
    const lastReply = world.replies + replies;
    const isDone = () => aim.signaller !== undefined || world.replies >= lastReply || this.isOver;
    await world.runUntil(isDone, world.toMs(failovers));
  }

  /** Waits for a telling moment, and returns the server that the fault must hit, if any. */
  private async takeAim(): Promise<Machine | undefined> {
    const { chance } = this.world;
    const { sign, replies } = chance.oneOf(AIMS);
    this.aim = { sign };
    await this.wait(3, replies);
    const { signaller } = this.aim;
    this.aim = {};
    return sign === 'takeover' || chance.happens(ODDS.hitsSignaller) ? signaller : undefined;
  }

  private react(machine: Machine, event: Event, sentCount: number): void {
    const { world, plan, aim } = this;
    const { chance } = world;
    const signs = this.observer.observe(machine, event, sentCount);
    if (signs.length === 0) return;
    if (plan.echoesAtStart && signs.includes('start')) world.echoEveryKind(machine);
    const maySkip = aim.sign !== 'takeover';
    if (aim.sign && signs.includes(aim.sign) && !(maySkip && chance.happens(ODDS.skipsSign)))
      aim.signaller = machine;
    const hasActed = signs.includes('send') || signs.includes('write');
    if (plan.hasVisitor && hasActed && signs.includes('rare') && event.type !== 'request')
      this.visit(machine.id);
    if (plan.sparesReplier && machine.id === world.latestReplier) return;
    if (this.restartsSinceFault >= MAX_RESTARTS_AFTER_SIGNS) return;
    if (plan.hasFlakyServer && machine.id !== this.faults.flakyServer) return;
    if (!(plan.restartSign && signs.includes(plan.restartSign) && chance.happens(plan.restartRate))) return;
    this.restartsSinceFault += 1;
    world.restart(machine, !plan.hasFlakyServer && chance.happens(ODDS.keepsWrites) ? { keeps: 1 } : {});
  }

  private work(client: Client): void {
    const { world, plan, clients } = this;
    if (world.chance.happens(plan.roaming)) client.server = world.chance.oneOf(this.servers);
    clients.call(client, (plan.isReadOnly && clients.drawRead()) || clients.drawInput(), () => {
      world.after(world.toMs(plan.think) * world.chance.fraction(), () => this.work(client));
      if (world.chance.happens(plan.probing)) this.probe();
    });
  }

  /** A rare step may have made the server the leader. Its first write then makes the old leader's state stale. */
  private visit(server: string): void {
    const { world, visitor, clients } = this;
    const { client } = visitor;
    if (world.now < visitor.restsUntil || this.visitsSinceFault >= MAX_VISITS) return;
    this.visitsSinceFault += 1;
    client.server = server;
    if (client.open) world.send(server, client.open);
    else
      clients.send(client, clients.drawWrite(), (isRefused) => {
        if (isRefused) return;
        visitor.restsUntil = world.now + world.toMs(0.3);
        this.probe();
      });
  }

  /** A probe never repeats its read, because only a recent request can show that a reply is stale. */
  private probe(): void {
    const { world } = this;
    const read = this.clients.drawRead();
    for (const probe of this.probes) {
      if (read === undefined || (probe.client.open && world.now < probe.sentAt + world.toMs(0.5))) continue;
      probe.sentAt = world.now;
      this.clients.send(probe.client, read);
    }
  }
}
