/**
 * Records random walks of the model checker as traces, for `synod trace record`. A walk is a run of Synod's
 * own roles, or of a mutant, within the bounds of a configuration.
 */

import { createWalkRecorder, type WalkedStep } from '../../model-check/internal.ts';
import {
  type ActorId,
  logTopologyOf,
  MultiPaxosConfiguration,
  PaxosConfiguration,
  topologyOf,
} from '../../spec/index.ts';
import { announcesTo } from '../../spec/model/configuration.ts';
import { recipientsOfDecisionsFrom as logAnnouncesTo } from '../../spec/multi-paxos/model/contexts.ts';
import type { AnySystem } from '../systems/registry.ts';
import {
  learnersOf,
  proposersOf,
  TRACE_FORMAT,
  TraceHeader,
  type TraceLine,
} from '../systems/trace-format.ts';
import { type RoleEvent, toTraceLine } from '../systems/trace-record.ts';
import type { AnyMessage } from './participants.ts';

type RecordedStep = WalkedStep<object, AnyMessage, { readonly type: string }>;

/** Returns the trace header that declares the actors and settings of a configuration. */
function createHeader(system: 'paxos' | 'multi-paxos', configuration: unknown): TraceHeader {
  const format = TRACE_FORMAT;
  if (system === 'paxos') {
    const parsedConfiguration = PaxosConfiguration.parse(configuration);
    const topology = topologyOf(parsedConfiguration);
    const { acceptors, proposers, learners, quorums } = topology;
    return TraceHeader.parse({
      format,
      system,
      acceptors,
      proposers,
      learners,
      quorums,
      nacks: parsedConfiguration.nacks,
      ...createRecipientFields(topology, (id) => announcesTo(topology, id)),
    });
  }

  const parsedConfiguration = MultiPaxosConfiguration.parse(configuration);
  const topology = logTopologyOf(parsedConfiguration);
  const { acceptors, leaders, replicas, quorums, election, window, clients } = topology;
  return TraceHeader.parse({
    format,
    system,
    acceptors,
    leaders,
    replicas,
    quorums,
    window,
    nacks: parsedConfiguration.nacks,
    ...createRecipientFields(topology, (id) => logAnnouncesTo(topology, id)),
    // The checker does not model how long a time-out is, so leaders never lengthen it (`backOff`).
    ...(election === undefined ? {} : { election: { backOff: 0 } }),
    // The state machine of the checked replicas is `journal` (unrelated to the store's journal), whose state
    // is the string of all applied writes.
    machine: 'journal',
    replies: clients.length > 0,
  });
}

/**
 * Returns two fields of the header. `tells` lists the learners or replicas that receive votes. `announcesTo`
 * has the actors to which each of them sends its decisions, and is empty if none of them sends any.
 */
function createRecipientFields(
  { voteRecipients }: { readonly voteRecipients: readonly ActorId[] },
  decisionRecipientsOf: (id: ActorId) => readonly ActorId[],
) {
  const announcements = voteRecipients.map((id) => [id, decisionRecipientsOf(id)] as const);
  return {
    tells: voteRecipients,
    announcesTo: announcements.some(([, ids]) => ids.length > 0) ? Object.fromEntries(announcements) : {},
  };
}

/**
 * Returns the trace header for a configuration, and a function `trace` that takes a random walk and returns
 * its lines. The same seed and walk index always give the same walk.
 *
 * @param system the system to walk through, which was built from `configuration` and may be a mutant
 */
export function createTraceRecorder(
  systemName: 'paxos' | 'multi-paxos',
  configuration: unknown,
  system: AnySystem,
  seed = 1,
) {
  const header = createHeader(systemName, configuration);
  const takeWalk = createWalkRecorder<object, AnyMessage, { readonly type: string }>(system, seed);

  // Clients are not among the actors of a trace.
  const actors = new Set([...header.acceptors, ...proposersOf(header), ...learnersOf(header)]);
  // A line lists only the messages that its actor has not sent before (`newMessages`).
  const toTraceLines = ({
    step: { actor, event, after },
    newMessages: sentMessages,
  }: RecordedStep): TraceLine[] => {
    if (!actors.has(actor)) return [];
    // The checker's crash includes the restart, so it is recorded as a restart with the state after it.
    if (event.type === 'crash') return [toTraceLine(actor, { type: 'restart' }, /* sent */ [], after.state)];
    return [toTraceLine(actor, event as RoleEvent, sentMessages)];
  };
  return {
    header,
    trace: (walkIndex: number, maxSteps: number) =>
      takeWalk(walkIndex, maxSteps).flat().flatMap(toTraceLines),
  };
}
