import type { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import type { Host } from './host.ts';
import type { Network } from './network.ts';
import type { OlderDisks } from './older-disks.ts';
import type { Fault, FaultTarget, SimulationPlan } from './plan.ts';

/** The parts of a simulation that faults affect. */
interface FaultEnvironment {
  readonly plan: SimulationPlan;
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  readonly olderDisks: OlderDisks;
  /**
   * Adds an event to the simulation's digest, the hash of all events that shows whether two runs are equal.
   */
  recordEvent(kind: string, ...details: readonly string[]): void;
}

/** Starts and ends each fault of a plan at its planned time, until `heal` is called. */
export class FaultInjector {
  private readonly environment: FaultEnvironment;
  /** Whether `heal` has been called. From then on no planned fault starts. */
  isHealed = false;

  constructor(environment: FaultEnvironment) {
    this.environment = environment;
    for (const fault of environment.plan.faults)
      environment.scheduler.scheduleAt(fault.at, () => this.isHealed || this.inject(fault));
  }

  /** Ends all faults and starts the nodes that are down, except those with a damaged disk. */
  heal(): void {
    this.isHealed = true;
    this.environment.recordEvent('heal');
    this.environment.network.heal();
    for (const host of this.environment.hosts.values()) {
      host.heal();
      host.start();
    }
  }

  /** Starts a fault and schedules its end. */
  private inject(fault: Fault): void {
    const { plan, network, scheduler } = this.environment;
    this.environment.recordEvent('fault', JSON.stringify(fault));
    const atFaultEnd = (action: () => void) =>
      scheduler.scheduleAt(fault.at + fault.lasts, () => this.isHealed || action());
    // Sets `component[field]` to `faulty` now, and to `normal` when the fault ends.
    const setDuringFault = <T, K extends keyof T>(component: T, field: K, faulty: T[K], normal: T[K]) => {
      component[field] = faulty;
      atFaultEnd(() => {
        component[field] = normal;
      });
    };

    const host = 'node' in fault ? this.resolveTarget(fault.node) : null;
    switch (fault.type) {
      case 'crash':
        this.crash(fault);
        break;
      case 'older-disk':
        atFaultEnd(this.environment.olderDisks.copyDisk(host!));
        break;
      case 'pause':
        host!.pause(fault.at + fault.lasts);
        break;
      case 'partition':
        atFaultEnd(this.startPartition(fault));
        break;
      case 'loss':
      case 'duplication':
        setDuringFault(network, fault.type, fault.rate, 0);
        break;
      case 'delay': {
        const { most: maxExtraDelayMs } = fault;
        setDuringFault(network, 'delay', maxExtraDelayMs, 0);
        break;
      }
      case 'slow-links':
        setDuringFault(network, 'charsPerMs', fault.charsPerMs, Number.POSITIVE_INFINITY);
        break;
      case 'disk-full': {
        const { fits: storedFraction } = fault;
        setDuringFault(host!.disk, 'full', storedFraction, null);
        break;
      }
      case 'slow-disk': {
        const { sync: syncMs } = fault;
        setDuringFault(host!.disk, 'latency', syncMs, plan.syncMs);
        break;
      }
      case 'drift':
        setDuringFault(host!, 'rate', fault.rate, 1);
    }
  }

  /** Crashes the nodes of a fault, and restarts them later. Nothing happens if the first node is down. */
  private crash({ nodes, io, keeps, damages, lasts }: Extract<Fault, { type: 'crash' }>): void {
    const { scheduler } = this.environment;
    const hosts = nodes.map((node) => this.resolveTarget(node));
    const [first] = hosts;
    first?.crashAtIo(io, () => {
      for (const host of hosts) host.crash(keeps);
      if (damages) first.disk.damage();
      scheduler.scheduleAfter(lasts, () => {
        for (const host of hosts) host.start();
      });
    });
  }

  /** Starts a partition. Returns a function that restores the connections. */
  private startPartition({ side, spared, ways }: Extract<Fault, { type: 'partition' }>): () => void {
    const { network, hosts } = this.environment;
    const sideIds = new Set(side.map((target) => this.resolveTarget(target).id));
    const otherHosts = [...hosts.values()].filter(({ id }) => !sideIds.has(id) && id !== spared);
    const pairs: [from: NodeId, to: NodeId][] = [];
    for (const sideId of sideIds)
      for (const otherHost of otherHosts) {
        if (ways !== 'in') pairs.push([sideId, otherHost.id]);
        if (ways !== 'out') pairs.push([otherHost.id, sideId]);
        otherHost.notifyPeerLostSoon(sideId);
      }
    return network.cut(pairs);
  }

  /**
   * Returns the host that a fault targets. If no node believes that it leads, the target `leader` means the
   * first node.
   */
  private resolveTarget(target: FaultTarget): Host {
    const { hosts } = this.environment;
    if (target !== 'leader') return hosts.get(target)!;
    const allHosts = [...hosts.values()];
    return allHosts.find(({ runtime }) => runtime?.status().leads) ?? allHosts[0]!;
  }
}
