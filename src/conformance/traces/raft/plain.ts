/** The format for any implementation: a header with the servers, then one line for each step, with the state after it. */
import { z } from 'zod';
import { ActorId } from '../../../../spec/index.ts';
import { TRACE_FORMAT } from '../../../systems/trace-format.ts';
import { type Entry, type Fact, Message, ReportedState } from './facts.ts';

/** The first line of a trace of Raft. */
export const RaftTraceHeader = z
  .strictObject({
    format: z.literal(TRACE_FORMAT),
    system: z.literal('raft'),
    servers: z.array(ActorId).min(1, { error: 'expected the names of the servers' }).readonly(),
  })
  .refine(({ servers }) => new Set(servers).size === servers.length, {
    path: ['servers'],
    error: 'expected each server to have a name of its own',
  });
export type RaftTraceHeader = z.infer<typeof RaftTraceHeader>;

const step = {
  actor: ActorId,
  /** Orders the lines of several files; in one file their order counts. */
  time: z.number().optional(),
  /** After the step, and on disk. */
  state: ReportedState,
  /** The messages that leave after the step. */
  sent: z.array(Message).readonly().default([]),
};

/** Any other line of a trace of Raft. */
export const RaftTraceLine = z.discriminatedUnion('event', [
  z.strictObject({ event: z.literal('received'), ...step, message: Message }),
  /** After a crash. */
  z.strictObject({ event: z.literal('restarted'), ...step }),
  /** Anything else: a time-out, a client's command, a heartbeat. */
  z.strictObject({ event: z.literal('stepped'), ...step }),
]);
export type RaftTraceLine = z.infer<typeof RaftTraceLine>;

/** The facts of a line. */
export function entryOf(line: RaftTraceLine): Entry {
  const { actor, event, time, state, sent } = line;
  const message = (type: 'receive' | 'send', each: Message): Fact => ({
    type,
    message: each,
    text: JSON.stringify(each),
  });
  const facts: Fact[] = [{ type: 'state', state }, ...sent.map((each) => message('send', each))];
  if (event === 'received') facts.unshift(message('receive', line.message));
  if (event === 'restarted') facts.unshift({ type: 'start', hasEntries: true });
  return { actor, time, facts };
}
