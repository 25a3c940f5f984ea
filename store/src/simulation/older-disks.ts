/** Restarts nodes from older copies of their disks, and carries the marks with which the nodes must notice that. */
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import type { Chance } from '../../../src/simulation/chance.ts';
import type { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import { nodeOf } from '../node/runtime/actors.ts';
import type { Transition } from '../node/runtime/observe.ts';
import type { Host } from './host.ts';
import type { Network } from './network.ts';

/** The peers connect in a random order, so the first to connect may know nothing. */
const MAX_CONNECT_MS = 30;

interface OlderDiskParts {
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  readonly chance: Chance;
}

export class OlderDisks {
  private readonly parts: OlderDiskParts;
  /** The highest slot in which a node has counted the vote of another node since its start, by "node voter". */
  private readonly seenSlots = new Map<string, number>();

  constructor(parts: OlderDiskParts) {
    this.parts = parts;
  }

  /** Gives a node that has just started the marks of the peers that it reaches, as the handshakes of real nodes do. */
  connect(id: NodeId): void {
    const { hosts, scheduler, chance } = this.parts;
    const host = hosts.get(id)!;
    const { exchange } = host;
    for (const voter of hosts.keys()) this.seenSlots.delete(`${id} ${voter}`);
    for (const peer of hosts.values()) {
      if (peer === host || !this.areLinked(id, peer.id)) continue;
      const marks = peer.exchange?.getMarks();
      scheduler.scheduleAfter(chance.between(1, MAX_CONNECT_MS), () =>
        host.callNode(() => (marks ? exchange?.onMarks(peer.id, marks) : exchange?.onUnreachable(peer.id))),
      );
    }
  }

  /** Notes the votes that a replica counts, independently of the node's own marks. */
  observe({ actor, event }: Transition): void {
    const { message } = event as { message?: LogMessage };
    if (message?.type !== 'accepted') return;
    const key = `${nodeOf(actor)} ${nodeOf(message.from)}`;
    this.seenSlots.set(key, Math.max(message.slot, this.seenSlots.get(key) ?? 0));
  }

  /** Copies the disk of a node. Returns a function that restarts the node from the copy, if a peer can notice that. */
  copyDisk(host: Host): () => void {
    const putBack = host.disk.takeSnapshot();
    const { accepted = [], truncated = Number.POSITIVE_INFINITY } = host.runtime?.states().acceptor ?? {};
    const lastSlot = accepted.at(-1)?.slot ?? truncated;
    return () => {
      const isWitness = (peer: Host) => (this.seenSlots.get(`${peer.id} ${host.id}`) ?? 0) > lastSlot;
      const peers = [...this.parts.hosts.values()].filter(
        ({ id, runtime }) => id !== host.id && runtime && this.areLinked(host.id, id),
      );
      if (host.isDiskRefused || !peers.some(isWitness)) return;
      host.crash(/* keptFraction */ 0);
      putBack();
      host.hasOlderDisk = true;
      host.start();
    };
  }

  private areLinked(first: NodeId, second: NodeId): boolean {
    const { network } = this.parts;
    return !network.isCut(first, second) && !network.isCut(second, first);
  }
}
