/**
 * Describes what a Raft trace cannot show. The logs of the servers may have been copied at any time, or not
 * at all, so a refusal may be due to lines that are missing. Such a refusal names the missing lines as its
 * `bound`, which makes the verdict `incomplete`.
 */
import type { Fact, Message } from './facts.ts';
import type { Log } from './log.ts';
import type { SentMessage, Server } from './server.ts';

/** Returns what the verdict `holds` rests on. */
export const listAssumptions = (isOrderUncertain: boolean): string[] => [
  'entries with the same index and term are equal, since the trace has no commands',
  'state was on disk before it was confirmed; only a restart can show that it was not',
  ...(isOrderUncertain
    ? ['a message may have arrived later than its line says, since the order is uncertain']
    : []),
];

/** What the verdict `violated` rests on in a log of etcd's Raft library, whose events have no sequence numbers. */
export const NO_DROPPED_EVENTS = "the logger has dropped no event, as zap's sampling does under load";

/** Returns a message of a server without lines as if it had been sent, with any log that fits the message. */
export function assumeSent(message: Message, initialLog: Log): SentMessage {
  const { term } = message;
  const index = message.type === 'append' ? message.prevIndex + message.entries : 0;
  const log = index === 0 ? initialLog : { ...initialLog, lastIndex: index, term, isTermUpperBound: true };
  return { message, lifetime: {}, term, vote: null, log, version: 0 };
}

/** Says whose log is missing, if a server may have learned its term from that server by an untraced message. */
export function describeMissingTermSource(
  server: Server,
  fact: Fact,
  servers: ReadonlyMap<string, Server>,
): string | undefined {
  if (server.isStarting || fact.type !== 'state' || !fact.state.hasUntracedTerm) return undefined;
  if (fact.state.term <= server.cluster.highestTerm) return undefined;
  const missing = server.configuration.flat().find((name) => !servers.has(name));
  return missing && `the log of ${missing} missing up to this line`;
}
