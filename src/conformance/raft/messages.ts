/**
 * The standard form of Raft's messages. External servers choose their own message format, but the checker can
 * interpret a message that has the fields of Figure 2 of the Raft paper under the names given here. Parsing
 * drops all other fields. See docs/server-reference.md.
 */
import { z } from 'zod';
import type { Log } from '../../../spec/raft/log.ts';
import type { RaftServerState } from '../programs/server-state.ts';

const commonFields = { from: z.string(), to: z.array(z.string()).readonly(), term: z.int() };

const StandardEntry = z.object({ term: z.int(), command: z.unknown() });

/**
 * The requests and results of the paper's two RPCs: RequestVote (`request-vote`, `vote`) and AppendEntries
 * (`append`, `appended`), with the *standard* fields of Figure 2. A server *confirms* an append by sending a
 * successful `appended`, whose `index` is the last confirmed index of its log. `install-snapshot` is the
 * request of Figure 13.
 */
export const StandardMessage = z.discriminatedUnion('type', [
  z.object({ type: z.literal('request-vote'), ...commonFields, lastIndex: z.int(), lastTerm: z.int() }),
  z.object({ type: z.literal('vote'), ...commonFields, granted: z.boolean().default(true) }),
  z.object({
    type: z.literal('append'),
    ...commonFields,
    prevIndex: z.int(),
    prevTerm: z.int(),
    entries: z.array(StandardEntry),
    commit: z.int(),
  }),
  z.object({ type: z.literal('appended'), ...commonFields, success: z.boolean(), index: z.int() }),
  z.object({ type: z.literal('install-snapshot'), ...commonFields, lastIndex: z.int(), lastTerm: z.int() }),
]);
export type StandardMessage = z.infer<typeof StandardMessage>;

/** Converts messages to the standard form, and leaves out any message that lacks the standard fields. */
export const parseStandardMessages = (messages: readonly unknown[]): StandardMessage[] =>
  messages.flatMap((message) => StandardMessage.safeParse(message).data ?? []);

/**
 * Returns whether Figure 2 prescribes the message exactly, so that it can be compared across implementations.
 * Appends and refusals are not prescribed: implementations may differ in what a leader sends at which time,
 * and in whether a server refuses a request or stays silent.
 */
export const isPrescribedMessage = (message: StandardMessage): boolean =>
  message.type === 'request-vote' ||
  (message.type === 'vote' && message.granted) ||
  (message.type === 'appended' && message.success);

/**
 * Returns the log of an external server as the type that the functions in spec/raft/ take. A command may be
 * any JSON value, but the cast to a string is safe because those functions never read commands.
 */
export const toSpecLog = ({ log }: RaftServerState): Log =>
  log.map(({ term, command }) => ({ term, command: command as string }));
