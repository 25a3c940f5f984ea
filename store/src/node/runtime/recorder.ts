/** Records the steps of a node as a trace for `synod trace check` (docs/traces.md). */
import { TRACE_FORMAT, type TraceHeader, type TraceLine } from '../../../../src/systems/trace-format.ts';
import { type RoleEvent, toTraceLine } from '../../../../src/systems/trace-record.ts';
import type { NodeId } from '../contracts/interfaces.ts';
import type { DurableState } from '../storage/rows.ts';
import { actorOf, clusterActors } from './actors.ts';
import type { Transition } from './observe.ts';
import { MAX_ELECTION_BACKOFFS, type Settings } from './settings.ts';

/**
 * Builds the header of a cluster's trace.
 *
 * @param nodes all nodes that may ever join
 * @param first the initial nodes
 */
export function traceHeader(
  nodes: readonly NodeId[],
  { window, changesAfter }: Pick<Settings, 'window' | 'changesAfter'>,
  first = nodes,
): TraceHeader {
  // The first argument names the local node, which does not matter here.
  const { acceptors, leaders, replicas } = clusterActors(nodes[0]!, nodes);
  const actorsOn = (id: NodeId) => ({
    acceptor: actorOf('a', id),
    leader: actorOf('p', id),
    replica: actorOf('r', id),
  });
  return {
    format: TRACE_FORMAT,
    system: 'multi-paxos',
    acceptors,
    leaders,
    replicas,
    nodes: Object.fromEntries(nodes.map((id) => [id, Object.values(actorsOn(id))])),
    first: first.map((id) => actorOf('a', id)),
    changesAfter,
    // Each replica passes its decisions to the leader role of its own node.
    announcesTo: Object.fromEntries(nodes.map((id) => [actorsOn(id).replica, [actorsOn(id).leader]])),
    nacks: true,
    // `told` means that the trace reports each completed write in a `persisted` line.
    writes: 'told',
    window,
    machine: 'store',
    election: { backOff: MAX_ELECTION_BACKOFFS },
    replies: true,
  };
}

/** Writes trace lines for the steps of a node's acceptor, leader and replica, and for completed writes. */
export class TraceRecorder {
  private readonly id: NodeId;
  private readonly write: (line: TraceLine) => void;
  /** The state that the last recorded write stored. */
  private lastWritten: DurableState | undefined;

  constructor(id: NodeId, write: (line: TraceLine) => void) {
    this.id = id;
    this.write = write;
  }

  /** Records a step, whose messages leave later, once it is on disk.  */
  recordStep({ actor, event, send }: Transition): void {
    this.write(toTraceLine(actor, event as RoleEvent, send));
  }

  /** Records a restart from the state on disk, which may be newer than the last recorded write. */
  recordRestart(stored: DurableState): void {
    this.recordWrite(stored);
    for (const prefix of ['a', 'p', 'r'] as const)
      this.write({ event: 'restarted', actor: actorOf(prefix, this.id) });
  }

  /**
   * Records a completed write, with one line for each role whose durable state has changed. An acceptor's or
   * leader's line has all durable fields, from which the trace checker finds the step whose state was
   * written. A replica's line has only the last applied and truncated slots, which determine the other
   * fields. If only another of the replica's fields has changed, its line is still written, because a
   * snapshot message may have waited for the write.
   */
  recordWrite(durable: DurableState): void {
    const { acceptor, leader, replica } = durable;
    const { applied, truncated } = replica;
    const lines = [
      ['a', 'acceptor', acceptor],
      ['p', 'leader', leader],
      ['r', 'replica', { applied, truncated }],
    ] as const;
    for (const [prefix, role, persisted] of lines) {
      const previous: Readonly<Record<string, unknown>> = { ...this.lastWritten?.[role] };
      if (Object.entries(durable[role]).every(([field, value]) => previous[field] === value)) continue;
      this.write({ event: 'persisted', actor: actorOf(prefix, this.id), persisted } as TraceLine);
    }
    this.lastWritten = durable;
  }
}
