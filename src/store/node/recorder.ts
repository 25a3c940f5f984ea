/** Records the steps of a node as a trace for `synod trace check` (docs/traces.md). */
import { TRACE_FORMAT, type TraceHeader, type TraceLine } from '../../systems/trace-format.ts';
import { lineOf, type RoleEvent } from '../../systems/trace-record.ts';
import type { Durable } from '../storage/rows.ts';
import { actorOf, clusterActors } from './actors.ts';
import type { NodeId } from './interfaces.ts';
import type { Transition } from './observe.ts';
import { BACK_OFF, type Settings } from './settings.ts';

/** The header of the trace of a cluster: all nodes that may ever join, and the initial ones. */
export function traceHeader(
  nodes: readonly NodeId[],
  { window, changesAfter }: Pick<Settings, 'window' | 'changesAfter'>,
  first = nodes,
): TraceHeader {
  const { acceptors, leaders, replicas } = clusterActors(nodes[0] as NodeId, nodes);
  const of = (id: NodeId) => ({ a: actorOf('a', id), p: actorOf('p', id), r: actorOf('r', id) });
  return {
    format: TRACE_FORMAT,
    system: 'multi-paxos',
    acceptors,
    leaders,
    replicas,
    nodes: Object.fromEntries(nodes.map((id) => [id, Object.values(of(id))])),
    first: first.map((id) => actorOf('a', id)),
    changesAfter,
    announcesTo: Object.fromEntries(nodes.map((id) => [of(id).r, [of(id).p]])),
    nacks: true,
    writes: 'told',
    window,
    machine: 'store',
    election: { backOff: BACK_OFF },
    replies: true,
  };
}

/** Writes a line for each step of the roles of a node, and for each completed write. */
export class Recorder {
  private readonly id: NodeId;
  private readonly write: (line: TraceLine) => void;
  private last: Durable | undefined;

  constructor(id: NodeId, write: (line: TraceLine) => void) {
    this.id = id;
    this.write = write;
  }

  /** Records a step. Its messages leave later, when it is on disk. Clients are no actors of a trace. */
  step({ actor, role, event, send }: Transition): void {
    if (role !== 'client') this.write(lineOf(actor, event as RoleEvent, send));
  }

  /** Records a restart from the state on disk, which may be newer than the last recorded write. */
  restarted(stored: Durable): void {
    this.wrote(stored);
    for (const kind of ['a', 'p', 'r'] as const)
      this.write({ event: 'restarted', actor: actorOf(kind, this.id) });
  }

  /**
   * Records a write. For an acceptor it records all fields, which identify the step; for a replica only the last applied
   * and truncated slots, which determine the others. Every write is recorded, since a snapshot may have waited for it.
   */
  wrote(durable: Durable): void {
    const { acceptor, leader, replica } = durable;
    const { applied, truncated } = replica;
    const parts = { a: acceptor, p: leader, r: { applied, truncated } } as const;
    for (const [kind, part] of [
      ['a', 'acceptor'],
      ['p', 'leader'],
      ['r', 'replica'],
    ] as const) {
      const known: Readonly<Record<string, unknown>> = { ...this.last?.[part] };
      if (Object.entries(durable[part]).every(([field, value]) => known[field] === value)) continue;
      this.write({ event: 'persisted', actor: actorOf(kind, this.id), persisted: parts[kind] } as TraceLine);
    }
    this.last = durable;
  }
}
