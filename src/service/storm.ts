/**
 * The first part of a run, in which clients work while faults strike. Each run has only some kinds of fault, and its
 * own rates (Groce et al., Swarm testing, 2012). No fault knows the protocol.
 */
import { Chance } from '../simulation/chance.ts';
import { type Client, Clients } from './clients.ts';
import { type Cluster, STREAMS } from './cluster.ts';
import { MAX_UNKNOWN_WRITES } from './judge.ts';
import type { Machine } from './machine.ts';
import { MAX_SERVERS, type Subject } from './options.ts';
import type { Setup } from './steps.ts';
import { World } from './world.ts';

const FAULTS = ['isolate', 'split', 'links', 'crash', 'restarts', 'pause', 'disk', 'members'] as const;
type Fault = (typeof FAULTS)[number];

/** The probabilities of the choices of a fault. */
const ODDS = { aimsAtReplier: 0.6, followsAtOnce: 0.6, holdsMessages: 0.3, cutsClients: 0.5, cutsLink: 0.35 };

/** All durations are multiples of the failover time. */
export interface Plan extends Setup {
  readonly kinds: readonly Fault[];
  readonly faults: number;
  /** The probability that a fault waits for replies, since it tests little in a cluster that is down. */
  readonly patience: number;
  /** The probabilities that a cut ends the earlier cuts, and that several kinds of fault strike together. */
  readonly healing: number;
  readonly together: number;
  readonly clients: number;
  /** How long a client waits between requests, and before its first retry. */
  readonly think: number;
  readonly retry: number;
  /** The probabilities that a client changes its server, and that a reply makes probes read at every server. */
  readonly roaming: number;
  readonly probing: number;
  readonly latency: number;
  readonly loss: number;
  readonly duplication: number;
  readonly rates: World['rates'];
}

export function drawPlan(
  subject: Subject,
  seed: number,
  failoverMs: number,
  canChangeMembers: boolean,
): Plan {
  const chance = new Chance(seed, STREAMS.plan);
  const drawRate = (max: number) => (chance.happens(0.5) ? 0 : chance.spanning(max / 30, max));
  const members = chance.oneOf(subject.servers);
  const kinds = FAULTS.filter((kind) => chance.happens(0.5) && (canChangeMembers || kind !== 'members'));
  return {
    seed,
    failoverMs,
    members,
    spares: kinds.includes('members') ? Math.min(MAX_SERVERS - members, chance.nextIntBelow(4)) : 0,
    kinds,
    faults: kinds.length === 0 ? 0 : Math.floor(chance.spanning(10, 40)),
    patience: chance.oneOf([0, 0.3, 0.6, 1]),
    healing: chance.oneOf([0, 0.5, 1]),
    together: chance.oneOf([0, 0.5, 1]),
    clients: subject.sessions ? 2 + chance.nextIntBelow(4) : 2,
    think: chance.spanning(0.03, 1),
    retry: chance.spanning(0.05, 0.5),
    roaming: chance.oneOf([0, 0.2, 1]),
    // Probes show stale reads, but make a run long.
    probing: chance.happens(0.5) ? 0 : chance.oneOf([0.1, 0.3, 1]),
    latency: chance.spanning(0.005, 0.08),
    loss: drawRate(0.3),
    duplication: drawRate(0.2),
    rates: {
      delays: drawRate(0.3),
      echoes: drawRate(0.3),
      slowSyncs: drawRate(0.5),
      lostReplies: drawRate(0.5),
    },
  };
}

export class Storm {
  private readonly plan: Plan;
  private readonly world: World;
  private readonly clients: Clients;
  private readonly machines: readonly Machine[];
  private readonly workers: readonly Client[];
  private readonly probes: { readonly client: Client; sentAt: number }[];
  private readonly restorers: (() => void)[] = [];

  constructor(cluster: Cluster, plan: Plan) {
    const world = new World(cluster);
    this.plan = plan;
    this.world = world;
    this.machines = [...cluster.machines.values()];
    this.clients = new Clients(world, world.toMs(plan.retry));
    this.workers = Array.from({ length: plan.clients }, () => this.clients.create(this.drawMachine().id));
    this.probes = this.machines.map(({ id }) => ({ client: this.clients.create(id), sentAt: 0 }));
    world.rates = plan.rates;
    world.timeUnitMs = plan.failoverMs;
    world.network.latency = world.toMs(plan.latency);
    world.network.loss = plan.loss;
    world.network.duplication = plan.duplication;
  }

  /** @param maxSteps ends the storm early */
  async run(maxSteps = Infinity): Promise<void> {
    const { world, plan } = this;
    const { chance } = world;
    const isOver = () =>
      this.clients.unknownWrites > MAX_UNKNOWN_WRITES || world.cluster.steps.length >= maxSteps;
    for (const machine of this.machines) world.start(machine);
    for (const worker of this.workers) this.work(worker);
    for (let count = 0; count < plan.faults && !isOver(); count++) {
      const replies =
        world.replies + (chance.happens(plan.patience) ? Math.floor(chance.spanning(1, 12)) : 0);
      await world.runUntil(() => world.replies >= replies || isOver(), world.toMs(4));
      await world.runUntil(
        isOver,
        chance.happens(ODDS.followsAtOnce) ? 0 : world.toMs(chance.spanning(0.01, 2)),
      );
      const kinds = chance.happens(plan.together)
        ? plan.kinds.filter(() => chance.happens(0.5))
        : [chance.oneOf(plan.kinds)];
      for (const kind of kinds) if (!world.cluster.hasEnded) this.inflict(kind);
    }
    await world.runUntil(isOver, world.toMs(3));
  }

  private work(client: Client): void {
    const { world, plan } = this;
    if (world.chance.happens(plan.roaming)) client.server = this.drawMachine().id;
    this.clients.call(client, this.clients.drawInput(), () => {
      world.after(world.toMs(plan.think) * world.chance.fraction(), () => this.work(client));
      if (world.chance.happens(plan.probing)) this.probe();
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

  private inflict(fault: Fault): void {
    const { world } = this;
    const { chance, cluster } = world;
    // The server that has replied last is probably the leader.
    const victim = chance.happens(ODDS.aimsAtReplier)
      ? cluster.machines.get(world.latestReplier)!
      : this.drawMachine();
    const ms = world.toMs(chance.spanning(0.5, 8));
    const side = this.machines.filter(() => chance.happens(0.5)).map(({ id }) => id);
    switch (fault) {
      case 'isolate': {
        const way = chance.oneOf(['both', 'both', 'out', 'in']);
        this.cut(
          ms,
          (from, to) => (way !== 'in' && from === victim.id) || (way !== 'out' && to === victim.id),
        );
        break;
      }
      case 'split':
        this.cut(ms, (from, to) => side.includes(from) !== side.includes(to));
        break;
      case 'links':
        this.cut(ms, () => chance.happens(ODDS.cutsLink));
        break;
      case 'crash':
        this.restart(victim, chance.oneOf([0, ms]));
        break;
      case 'restarts':
        for (const id of side) this.restart(cluster.machines.get(id)!, 0);
        break;
      case 'pause':
        victim.pause(world.now + ms);
        break;
      case 'disk':
        world.diskHangsUntil.set(victim, world.now + ms);
        break;
      case 'members':
        if (cluster.subject.servers.includes(side.length)) this.clients.changeMembers(side);
    }
  }

  private restart(machine: Machine, downMs: number): void {
    this.world.crash(machine);
    this.world.start(machine, downMs);
  }

  /** A cut either drops the messages of its links, or holds them until it ends. */
  private cut(ms: number, isCut: (from: string, to: string) => boolean): void {
    const { world } = this;
    if (world.chance.happens(this.plan.healing)) {
      for (const restore of this.restorers.splice(0)) restore();
      world.heldUntil.clear();
    }
    const servers = this.machines.map(({ id }) => id);
    const clients = world.chance.happens(ODDS.cutsClients) ? this.workers.map(({ name }) => name) : [];
    const pairs = [...servers, ...clients].flatMap((from) =>
      servers.filter((to) => to !== from && isCut(from, to)).map((to) => [from, to] as const),
    );
    if (world.chance.happens(ODDS.holdsMessages)) {
      for (const pair of pairs) world.heldUntil.set(pair.join(' '), world.now + ms);
      return;
    }
    const restore = world.network.cut(pairs);
    this.restorers.push(restore);
    world.after(ms, restore);
  }

  private drawMachine(): Machine {
    return this.world.chance.oneOf(this.machines);
  }
}
