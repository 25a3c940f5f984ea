/** Records random walks through the specification of Raft, or through a mutant, as traces (see plain.ts). */
import { createWalkRecorder, type LocalStep } from '../../../model-check/internal.ts';
import { RaftConfiguration } from '../../../spec/index.ts';
import type { RaftMessage } from '../../../spec/raft/message.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import type { ServerEvent, ServerState } from '../../../spec/raft/states.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { TRACE_FORMAT } from '../../systems/trace-format.ts';
import type { Message } from './facts.ts';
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
    ...(event.type === 'receive' && {
      message: toTraceMessages(event.message).find(({ to }) => to === actor),
    }),
    state: { role, term, vote, log: log.length, commit },
    sent: sent.flatMap(toTraceMessages),
  });
}

/**
 * Converts a message of the specification to one trace message for each recipient. Messages to and from
 * clients are not traced.
 */
function toTraceMessages(message: RaftMessage): Message[] {
  switch (message.type) {
    case 'vote':
      // The specification sends a vote only if it is granted.
      return message.to.map((to) => ({ ...message, to, granted: true }));
    case 'append':
      return message.to.map((to) => ({ ...message, to, entries: message.entries.length }));
    case 'request-vote':
    case 'appended':
      return message.to.map((to) => ({ ...message, to }));
    default:
      return [];
  }
}
