/** The faults that a storm inflicts. None of them knows the protocol. */
import type { Chance } from '../simulation/chance.ts';
import type { Clients } from './clients.ts';
import type { Machine } from './machine.ts';
import type { Fault, Plan } from './plan.ts';
import type { World } from './world.ts';

/** The probabilities of the choices of a fault. */
const ODDS = { aimsAtReplier: 0.7, holdsMessages: 0.3, cutsClients: 0.5, cutsLink: 0.35 };

type IsCut = (from: string, to: string) => boolean;

export class Faults {
  private readonly world: World;
  private readonly chance: Chance;
  private readonly plan: Plan;
  private readonly clients: Clients;
  private readonly cuttableClients: readonly string[];
  private readonly machines: readonly Machine[];
  private readonly restorers: (() => void)[] = [];
  private changes = 0;

  constructor(world: World, plan: Plan, clients: Clients, cuttableClients: readonly string[]) {
    this.world = world;
    this.chance = world.chance;
    this.plan = plan;
    this.clients = clients;
    this.cuttableClients = cuttableClients;
    this.machines = [...world.cluster.machines.values()];
  }

  get flakyServer(): string | undefined {
    return this.plan.hasFlakyServer ? this.world.cluster.change.members.at(-1) : undefined;
  }

  /** @param target the server to hit. By default, it is often the one that has replied last, and so probably leads. */
  inflict(fault: Fault, target?: Machine): void {
    const { world, chance } = this;
    const { machines, subject } = world.cluster;
    const victim =
      target ??
      (chance.happens(ODDS.aimsAtReplier) ? machines.get(world.latestReplier)! : chance.oneOf(this.machines));
    const ms = world.toMs(chance.spanning(0.5, 8));
    const side = this.machines.filter(() => chance.happens(0.5)).map(({ id }) => id);
    switch (fault) {
      case 'quorum':
        this.leaveBareQuorum(victim, 2 * ms);
        break;
      case 'isolate': {
        const way = chance.oneOf(['both', 'both', 'out', 'in']);
        this.disturb(
          ms,
          (from, to) => (way !== 'in' && from === victim.id) || (way !== 'out' && to === victim.id),
        );
        break;
      }
      case 'split':
        this.disturb(ms, (from, to) => side.includes(from) !== side.includes(to));
        break;
      case 'links':
        this.disturb(ms, () => chance.happens(ODDS.cutsLink));
        break;
      case 'crash':
        world.restart(victim, { downMs: chance.oneOf([0, ms]) });
        break;
      case 'restarts':
        for (const id of side) world.restart(machines.get(id)!);
        break;
      case 'pause':
        victim.pause(world.now + ms);
        break;
      case 'disk':
        world.diskHangsUntil.set(victim, world.now + ms);
        break;
      case 'members':
        if (!subject.servers.includes(side.length) || this.changes >= this.plan.maxChanges) break;
        this.changes += 1;
        this.clients.changeMembers(side);
    }
  }

  /**
   * Leaves just a majority without the victim. Two such majorities may share only one server, so whatever that server
   * forgets is lost.
   */
  private leaveBareQuorum(victim: Machine, ms: number): void {
    const { world, chance, plan } = this;
    const { members } = world.cluster.change;
    const order = [...new Set([victim.id, ...chance.shuffle(members)])];
    const minority = order.slice(0, Math.max(1, (members.length - 1) >> 1));
    const bridge = chance.happens(plan.bridging) ? (this.flakyServer ?? order.at(-1)) : undefined;
    this.heal();
    const isCut: IsCut = (from, to) =>
      from !== bridge && to !== bridge && minority.includes(from) !== minority.includes(to);
    this.cut(ms, this.listLinks(isCut));
    for (const machine of this.machines) {
      const losesPower = bridge ? machine.id === bridge : chance.happens(plan.outage);
      // If the leader restarts too, both sides campaign at about the same time, and both need the bridge's vote.
      const startsDuel = bridge !== undefined && plan.hasFlakyServer;
      if (startsDuel || (losesPower && !minority.includes(machine.id))) world.restart(machine, { keeps: 0 });
    }
  }

  /** Either drops the messages of the links, or holds them back for a time. */
  private disturb(ms: number, isCut: IsCut): void {
    const { world, chance } = this;
    if (chance.happens(this.plan.healing)) this.heal();
    const links = this.listLinks(isCut, chance.happens(ODDS.cutsClients) ? this.cuttableClients : []);
    if (!chance.happens(ODDS.holdsMessages)) this.cut(ms, links);
    else for (const link of links) world.heldUntil.set(link.join(' '), world.now + ms);
  }

  private listLinks(isCut: IsCut, clients: readonly string[] = []): [from: string, to: string][] {
    const servers = this.machines.map(({ id }) => id);
    return [...servers, ...clients].flatMap((from) =>
      servers.filter((to) => to !== from && isCut(from, to)).map((to): [string, string] => [from, to]),
    );
  }

  private cut(ms: number, links: readonly [from: string, to: string][]): void {
    const restore = this.world.network.cut(links);
    this.restorers.push(restore);
    this.world.after(ms, restore);
  }

  private heal(): void {
    for (const restore of this.restorers.splice(0)) restore();
    this.world.heldUntil.clear();
  }
}
