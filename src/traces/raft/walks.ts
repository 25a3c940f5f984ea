/** Records random walks through the specification of Raft, or through a mutant, as traces (see plain.ts). */
import { createWalkRecorder, type LocalStep } from '../../../model-check/internal.ts';
import { RaftConfiguration } from '../../../spec/index.ts';
import type { RaftMessage } from '../../../spec/raft/message.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import type { ServerEvent, ServerState } from '../../../spec/raft/states.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { TRACE_FORMAT } from '../../systems/trace-format.ts';
import { RaftTraceHeader, RaftTraceLine } from './plain.ts';

type ServerStep = LocalStep<ServerState, RaftMessage, ServerEvent | { readonly type: 'crash' }>;

/**
 * Returns the trace header for a system in the given configuration, and a function `trace` that returns the
 * lines of the random walk with a given index.
 */
export function createRaftWalkRecorder(configuration: unknown, system: AnySystem, seed = 1) {
  const { servers } = raftTopologyOf(RaftConfiguration.parse(configuration));
  const recordWalk = createWalkRecorder<ServerState, RaftMessage, ServerStep['event']>(system, seed);
  return {
    header: RaftTraceHeader.parse({ format: TRACE_FORMAT, system: 'raft', servers }),
    trace: (walkIndex: number, maxSteps: number) =>
      recordWalk(walkIndex, maxSteps)
        .flat()
        .map(({ step, newMessages }) => toTraceLine(step as ServerStep, newMessages)),
  };
}

/** Converts a server's step, and the messages that it sends, to a line of a trace. */
function toTraceLine({ actor, event, after }: ServerStep, sent: readonly RaftMessage[]): RaftTraceLine {
  const { role, term, vote, log, commit } = after.state;
  // The checker's crash includes the restart.
  const traceEvents = { crash: 'restarted', receive: 'received' } as const;
  return RaftTraceLine.parse({
    event: event.type in traceEvents ? traceEvents[event.type as keyof typeof traceEvents] : 'stepped',
    actor,
    ...(event.type === 'receive' && { message: toTraceMessage(event.message) }),
    state: { role, term, vote, log: log.length, commit },
    sent: sent.flatMap((message) => toTraceMessage(message) ?? []),
  });
}

/** Converts a message of the specification to the form in a trace. Messages to and from clients are not traced. */
function toTraceMessage(message: RaftMessage): object | undefined {
  // The specification sends a vote only if it is granted.
  if (message.type === 'vote') return { ...message, granted: true };
  if (message.type === 'append') return { ...message, entries: message.entries.length };
  return message.type === 'request-vote' || message.type === 'appended' ? message : undefined;
}
