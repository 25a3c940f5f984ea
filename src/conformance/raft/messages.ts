/** The fields of Figure 2 in the messages and logs of external servers. Parsing drops all other fields. */
import { z } from 'zod';
import type { Log } from '../../../spec/raft/log.ts';
import type { RaftServerState } from '../programs/protocol.ts';

const common = { from: z.string(), to: z.array(z.string()).readonly(), term: z.int() };

const StandardEntry = z.object({ term: z.int(), command: z.unknown() });

export const StandardMessage = z.discriminatedUnion('type', [
  z.object({ type: z.literal('request-vote'), ...common, lastIndex: z.int(), lastTerm: z.int() }),
  z.object({ type: z.literal('vote'), ...common, granted: z.boolean().default(true) }),
  z.object({
    type: z.literal('append'),
    ...common,
    prevIndex: z.int(),
    prevTerm: z.int(),
    entries: z.array(StandardEntry),
    commit: z.int(),
  }),
  z.object({ type: z.literal('appended'), ...common, success: z.boolean(), index: z.int() }),
]);
export type StandardMessage = z.infer<typeof StandardMessage>;

/** The messages that have these fields. */
export const standard = (messages: readonly unknown[]): StandardMessage[] =>
  messages.flatMap((message) => StandardMessage.safeParse(message).data ?? []);

/**
 * Whether Figure 2 determines the message. Implementations may differ in when a leader sends what, and in whether a server
 * refuses or stays silent.
 */
export const isBinding = (message: StandardMessage) =>
  message.type === 'request-vote' ||
  (message.type === 'vote' && message.granted) ||
  (message.type === 'appended' && message.success);

/** For the functions of the specification, which do not read commands. */
export const logOf = ({ log }: RaftServerState): Log =>
  log.map(({ term, command }) => ({ term, command: command as string }));
