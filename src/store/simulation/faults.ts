import type { NodeId } from '../node/interfaces.ts';
import type { Scheduler } from '../node/scheduler.ts';
import type { Host } from './host.ts';
import type { Network } from './network.ts';
import type { Fault, Plan, Target } from './plan.ts';

/** The parts of a simulation that faults affect. */
interface FaultEnvironment {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  /** Adds an event to the trace. */
  note(what: string, ...of: readonly string[]): void;
}

/** Injects the planned faults until they are healed. */
export class Faults {
  private readonly environment: FaultEnvironment;
  healed = false;

  constructor(environment: FaultEnvironment) {
    this.environment = environment;
    for (const fault of environment.plan.faults)
      environment.scheduler.at(fault.at, () => this.healed || this.begin(fault));
  }

  /** Ends all faults, and starts all nodes. */
  heal(): void {
    this.healed = true;
    this.environment.note('heal');
    this.environment.network.heal();
    for (const host of this.environment.hosts.values()) {
      host.heal();
      host.start();
    }
  }

  private begin(fault: Fault): void {
    const { plan, network, scheduler } = this.environment;
    this.environment.note('fault', JSON.stringify(fault));
    const after = (call: () => void) => scheduler.at(fault.at + fault.lasts, () => this.healed || call());
    const during = <T, K extends keyof T>(part: T, field: K, faulty: T[K], normal: T[K]) => {
      part[field] = faulty;
      after(() => {
        part[field] = normal;
      });
    };
    const host = 'node' in fault ? this.host(fault.node) : null;
    switch (fault.type) {
      case 'crash':
        this.crash(fault);
        break;
      case 'pause':
        host!.pause(fault.at + fault.lasts);
        break;
      case 'partition':
        after(this.cut(fault));
        break;
      case 'loss':
      case 'duplication':
        during(network, fault.type, fault.rate, 0);
        break;
      case 'delay':
        during(network, 'delay', fault.most, 0);
        break;
      case 'disk-full':
        during(host!.disk, 'full', fault.fits, null);
        break;
      case 'slow-disk':
        during(host!.disk, 'latency', fault.sync, plan.sync);
        break;
      case 'drift':
        during(host!, 'rate', fault.rate, 1);
    }
  }

  private crash({ nodes, io, keeps, damages, lasts }: Extract<Fault, { type: 'crash' }>): void {
    const { scheduler } = this.environment;
    const hosts = nodes.map((node) => this.host(node));
    const [first] = hosts;
    first?.crashAt(io, () => {
      for (const host of hosts) host.crash(keeps);
      if (damages) first.disk.damage();
      scheduler.after(lasts, () => {
        for (const host of hosts) host.start();
      });
    });
  }

  /** Cuts the connections between the sides of a partition. Returns a function that restores them. */
  private cut({ side, spared, ways }: Extract<Fault, { type: 'partition' }>): () => void {
    const { network, hosts } = this.environment;
    const here = new Set(side.map((target) => this.host(target).id));
    const there = [...hosts.values()].filter(({ id }) => !here.has(id) && id !== spared);
    const cutting = (by: 1 | -1) => () => {
      for (const one of here)
        for (const other of there) {
          if (ways !== 'in') network.cut(one, other.id, by);
          if (ways !== 'out') network.cut(other.id, one, by);
          if (by === 1) other.loseSoon(one);
        }
    };
    cutting(1)();
    return cutting(-1);
  }

  private host(target: Target): Host {
    const { hosts } = this.environment;
    if (target !== 'leader') return hosts.get(target)!;
    const all = [...hosts.values()];
    return all.find(({ runtime }) => runtime?.status().leads) ?? all[0]!;
  }
}
