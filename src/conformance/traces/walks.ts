/** Traces of random walks of the checker: runs of our roles, or of mutants, within bounds. */

import { recordedWalks, type WalkedStep } from '../../../model-check/internal.ts';
import { announcesTo } from '../../../spec/configuration.ts';
import {
  type ActorId,
  logTopologyOf,
  MultiPaxosConfiguration,
  PaxosConfiguration,
  topologyOf,
} from '../../../spec/index.ts';
import { announcesTo as logAnnouncesTo } from '../../../spec/log/contexts.ts';
import type { AnySystem } from '../../systems/registry.ts';
import {
  learnersOf,
  proposersOf,
  TRACE_FORMAT,
  TraceHeader,
  type TraceLine,
} from '../../systems/trace-format.ts';
import { lineOf, type RoleEvent } from '../../systems/trace-record.ts';
import type { AnyMessage } from './participants.ts';

type Step = WalkedStep<object, AnyMessage, { readonly type: string }>;

/** The header of the traces of a configuration. */
function headerOf(system: 'paxos' | 'multi-paxos', configuration: unknown): TraceHeader {
  const format = TRACE_FORMAT;
  if (system === 'paxos') {
    const bounds = PaxosConfiguration.parse(configuration);
    const topology = topologyOf(bounds);
    const { acceptors, proposers, learners, quorums } = topology;
    return TraceHeader.parse({
      ...{ format, system, acceptors, proposers, learners, quorums, nacks: bounds.nacks },
      ...recipientsOf(topology, (id) => announcesTo(topology, id)),
    });
  }
  const bounds = MultiPaxosConfiguration.parse(configuration);
  const topology = logTopologyOf(bounds);
  const { acceptors, leaders, replicas, quorums, election, window, clients } = topology;
  return TraceHeader.parse({
    ...{ format, system, acceptors, leaders, replicas, quorums, window, nacks: bounds.nacks },
    ...recipientsOf(topology, (id) => logAnnouncesTo(topology, id)),
    ...(election === undefined ? {} : { election: { backOff: 0 } }),
    machine: 'journal',
    replies: clients.length > 0,
  });
}

/** The recipients of votes, and the recipients of their decisions. */
function recipientsOf(
  { voteRecipients: tells }: { readonly voteRecipients: readonly ActorId[] },
  informed: (id: ActorId) => readonly ActorId[],
) {
  const all = tells.map((id) => [id, informed(id)] as const);
  return { tells, announcesTo: all.some(([, ids]) => ids.length > 0) ? Object.fromEntries(all) : {} };
}

/** The traces of numbered walks through a system, which may be a mutant of that configuration. */
export function walkTraces(
  name: 'paxos' | 'multi-paxos',
  configuration: unknown,
  system: AnySystem,
  seed = 1,
) {
  const header = headerOf(name, configuration);
  const walked = recordedWalks<object, AnyMessage, { readonly type: string }>(system, seed);
  // Clients are not among the actors of a trace.
  const actors = new Set([...header.acceptors, ...proposersOf(header), ...learnersOf(header)]);
  const linesOf = ({ step: { actor, event, after }, added }: Step): TraceLine[] => {
    if (!actors.has(actor)) return [];
    if (event.type === 'crash') return [lineOf(actor, { type: 'restart' }, [], after.state)];
    return [lineOf(actor, event as RoleEvent, added)];
  };
  return { header, trace: (walk: number, steps: number) => walked(walk, steps).flat().flatMap(linesOf) };
}
