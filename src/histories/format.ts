/**
 * The published formats of histories and of the reports on them (see docs/histories.md). A history lists the
 * invocations and replies of clients as JSON Lines, in real-time order.
 */
import { z } from 'zod';

/** The default limit on the search configurations that a check explores. This many take about a gigabyte. */
export const DEFAULT_MAX_CONFIGURATIONS = 5_000_000;

/** A key, a value or a name. Numbers and booleans are converted to strings. */
const Text = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const keyField = { key: Text };

const SingleKeyCommand = z.discriminatedUnion('op', [
  z.object({ op: z.literal('get'), ...keyField }),
  z.object({ op: z.literal('set'), ...keyField, value: Text, if: z.enum(['absent', 'present']).optional() }),
  z.object({ op: z.literal('delete'), ...keyField }),
  z.object({ op: z.literal('compare-and-set'), ...keyField, expected: Text.nullable(), value: Text }),
  z.object({ op: z.literal('increment'), ...keyField, by: z.int() }),
]);

/** The fields that make a `set` expire. */
const expiryFields = {
  /** The milliseconds after which the key may expire, measured by the `time` of the lines. */
  ttl: z.int().min(0).optional(),
  /** Identifies this write for its expiry: the line of its invocation. The checker fills it in. */
  lease: z.int().optional(),
};

/** The commands of the specification's key-value machine, plus append, locks and expiry. */
export const HistoryCommand = z.discriminatedUnion('op', [
  // The options are `get`, `set`, `delete`, `compare-and-set` and `increment`, in this order.
  SingleKeyCommand.options[0],
  SingleKeyCommand.options[1].extend(expiryFields),
  SingleKeyCommand.options[2],
  SingleKeyCommand.options[3],
  SingleKeyCommand.options[4],
  /** Executes several commands atomically. */
  z.object({ op: z.literal('all'), operations: z.array(SingleKeyCommand).readonly() }),
  z.object({ op: z.literal('append'), ...keyField, value: Text }),
  z.object({ op: z.literal('acquire'), ...keyField }),
  z.object({ op: z.literal('release'), ...keyField }),
  /** Removes the key if its current lease is `lease`, the line of the write that set the TTL. */
  z.object({ op: z.literal('expire'), ...keyField, lease: z.int() }),
]);
export type HistoryCommand = z.infer<typeof HistoryCommand>;

/** A reply: one value (null for an absent key), the values of an `all` command, a refusal, or `done`. */
export const HistoryReply = z.union([
  z.object({ value: Text.nullable() }),
  z.object({ values: z.array(Text.nullable()).readonly() }),
  z.object({
    refused: z.enum(['exists', 'absent', 'differs', 'not a number', 'not a command', 'held', 'not held']),
  }),
  /** The command was executed and not refused, but its result is unknown. */
  z.object({ done: z.literal(true) }),
]);
export type HistoryReply = z.infer<typeof HistoryReply>;

const commonLineFields = {
  /** The name of the client. A client has at most one operation in progress. */
  client: Text.refine((name) => name !== '', { error: 'expected the name of a client' }),
  /**
   * A timestamp, in milliseconds if it is a number. Real-time order comes from the order of the lines, not
   * from timestamps.
   */
  time: z.unknown().optional(),
};

/** A line of a history. An unknown field is refused, unless the user lists it as harmless. */
export const HistoryLine = z.discriminatedUnion('type', [
  z.object({ type: z.literal('invoke'), ...commonLineFields, command: HistoryCommand }),
  z.object({ type: z.literal('return'), ...commonLineFields, reply: HistoryReply.default({ done: true }) }),
  /** The operation failed: it has had no effect, and never will. */
  z.object({ type: z.literal('fail'), ...commonLineFields }),
  /** The client gave up or lost the connection: the operation may take effect at any later time, or never. */
  z.object({ type: z.literal('unknown'), ...commonLineFields }),
]);
export type HistoryLine = z.infer<typeof HistoryLine>;

/** An operation of a history: an invocation together with its reply. */
export interface Operation {
  readonly client: string;
  readonly command: HistoryCommand;
  /** The line number of the invocation, from 1. */
  readonly invoked: number;
  /** The line number of the reply; null if the outcome is unknown. */
  readonly returned: number | null;
  /** The reply; null if the outcome is unknown. */
  readonly reply: HistoryReply | null;
  /** The timestamps of the invocation and of the reply, as the history has them. */
  readonly times?: readonly [unknown, unknown];
}

/** The result of a check. */
export const HistoryReport = z.strictObject({
  verdict: z.enum(['holds', 'violated', 'incomplete']),
  /** Present if the verdict is `incomplete` because no reply depends on the state of the store. */
  vacuous: z.literal(true).optional(),
  /** The number of operations checked, which excludes the failed operations. */
  operations: z.int().min(0),
  /** The number of checked operations that have no reply. */
  unknown: z.int().min(0),
  /** The number of operations that ended with a `fail` line, and so had no effect. */
  failed: z.int().min(0),
  clients: z.int().min(0),
  /** The number of partitions with disjoint keys. Each is checked separately. */
  parts: z.int().min(0),
  /** The number of search configurations explored. */
  configurations: z.int().min(0),
  /** The initial values of a few keys, if any key has one. */
  initial: z.array(z.tuple([z.string(), z.string()])).optional(),
  /** The number of keys that have an initial value. */
  initialKeys: z.int().min(1).optional(),
  /** Present if the initial values are guesses, in which case the verdict is never `holds`. */
  guessed: z.literal(true).optional(),
  violation: z
    .strictObject({
      /** The line of the reply that ends the non-linearizable prefix of the history. */
      line: z.int().min(1),
      /**
       * Whether every shorter prefix is linearizable; false if the search reached its limit before that was
       * known.
       */
      shortest: z.boolean(),
      /** The client that got the reply on `line`. */
      client: z.string(),
      /** The command to which that reply belongs. */
      command: HistoryCommand,
      /** The reply on `line`, which no order of the operations explains. */
      reply: HistoryReply,
      /** Valid replies: each would have made the prefix linearizable in place of `reply`. */
      fitting: z.array(HistoryReply).readonly(),
      /** Whether `fitting` lists every valid reply. */
      all: z.boolean(),
      /**
       * A write that was reported as failed, but whose value was read: the lines of its invocation and its
       * failure.
       */
      failedWrite: z.strictObject({ invoked: z.int().min(1), reported: z.int().min(1) }).optional(),
      /** The keys of the partition that contains the violation. */
      keys: z.array(z.string()).readonly(),
      /** An order that explains the replies before `line`, as the invocation lines of its operations. */
      order: z.array(z.int().min(1)).readonly(),
    })
    .nullable(),
});
export type HistoryReport = z.infer<typeof HistoryReport>;
export type Violation = NonNullable<HistoryReport['violation']>;
