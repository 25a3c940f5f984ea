/**
 * Synod's own format for Raft traces, which any implementation can write (see docs/traces.md): a header that
 * names the servers, and then one line for each step, with the server's state after the step.
 */
import { z } from 'zod';
import { ActorId } from '../../../spec/index.ts';
import { Index } from '../../../spec/raft/log.ts';
import { TRACE_FORMAT } from '../../systems/trace-format.ts';
import { type Fact, type FactLine, Message, ReportedState } from './facts.ts';

/** The first line of a Raft trace. */
export const RaftTraceHeader = z
  .strictObject({
    format: z.literal(TRACE_FORMAT),
    system: z.literal('raft'),
    servers: z.array(ActorId).min(1, { error: 'expected the names of the servers' }).readonly(),
  })
  .refine(({ servers }) => new Set(servers).size === servers.length, {
    path: ['servers'],
    error: 'expected distinct server names',
  });
export type RaftTraceHeader = z.infer<typeof RaftTraceHeader>;

/** Returns the schema of a message as a line may write it, given the schema of its field `to`. */
function createMessageSchema<To extends z.ZodType>(to: To) {
  const [requestVote, vote, append, appended] = Message.options;
  const entries = z.int({ error: 'expected the number of entries' }).min(0);
  return z.discriminatedUnion('type', [
    requestVote.extend({ to }),
    vote.extend({ to }),
    append.extend({ to, entries }),
    appended.extend({ to, index: Index.optional() }).refine(hasIndexIfNeeded, {
      path: ['index'],
      error: 'expected the index up to which the log matches, since success is true',
    }),
  ]);
}

const hasIndexIfNeeded = (response: object): boolean =>
  !('success' in response && response.success) || 'index' in response;

const Recipients = z.union([ActorId, z.array(ActorId).readonly()]);
const SentMessage = createMessageSchema(Recipients);
const ReceivedMessage = createMessageSchema(Recipients.optional());

const stepFields = {
  actor: ActorId,
  /** The time by which the lines of several files are merged. Within one file only the line order counts. */
  time: z.number().optional(),
  /** The server's state after the step, which must already be on disk. */
  state: ReportedState,
  /** The messages that the server sends after the step. */
  sent: z.array(SentMessage).readonly().default([]),
};

/** A line of a Raft trace after the header, in which each message has one recipient. */
export type RaftTraceLine = {
  actor: string;
  time?: number | undefined;
  state: z.infer<typeof ReportedState>;
  sent: readonly Message[];
} & ({ event: 'received'; message: Message } | { event: 'restarted' } | { event: 'stepped' });

export const RaftTraceLine = z
  .discriminatedUnion('event', [
    z.strictObject({ event: z.literal('received'), ...stepFields, message: ReceivedMessage }),
    /** The server restarts after a crash. */
    z.strictObject({ event: z.literal('restarted'), ...stepFields }),
    /** Any other step, such as a timeout, a client's command or a heartbeat. */
    z.strictObject({ event: z.literal('stepped'), ...stepFields }),
  ])
  .transform((line): RaftTraceLine => {
    const sent = line.sent.flatMap((message) => [message.to].flat().map((to) => addressTo(to, message)));
    if (line.event !== 'received') return { ...line, sent };
    const recipients = [line.message.to ?? []].flat();
    // A message for other servers keeps one of them as its recipient, so that the rules refuse the receipt.
    const to = recipients.find((name) => name === line.actor) ?? recipients[0] ?? line.actor;
    return { ...line, sent, message: addressTo(to, line.message) };
  });

/** Returns the copy of a message for one recipient. Its JSON identifies it, so the order of fields is fixed. */
function addressTo(to: string, { type, from, to: _, ...fields }: z.infer<typeof ReceivedMessage>): Message {
  const message = { type, from, to, ...fields } as Message;
  if (message.type === 'appended') message.index ??= 0;
  return message;
}

/**
 * Converts a line to its facts. The restart or the received message comes first, then the state, then the
 * sends.
 */
export function toFactLine(line: RaftTraceLine): FactLine {
  const { actor, event, time, state, sent } = line;
  const toFact = (type: 'receive' | 'send', message: Message): Fact => ({
    type,
    message,
    text: JSON.stringify(message),
  });
  const facts: Fact[] = [{ type: 'state', state }, ...sent.map((message) => toFact('send', message))];
  if (event === 'received') facts.unshift(toFact('receive', line.message));
  // This format has no snapshots, so a restarted server might always have log entries that no snapshot covers
  // (`hasEntries`).
  if (event === 'restarted') facts.unshift({ type: 'start', hasEntries: true });
  return { actor, time, facts };
}
