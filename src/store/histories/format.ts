/** The published format of histories: the invocations and responses of clients, as JSON Lines, in real-time order. */
import { z } from 'zod';

/** The default number of configurations to explore: about a gigabyte of them. */
export const BUDGET = 5_000_000;

/** A key, a value or a name. Numbers and booleans are converted to strings. */
const Text = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const key = { key: Text };

const OneKey = z.discriminatedUnion('op', [
  z.object({ op: z.literal('get'), ...key }),
  z.object({ op: z.literal('set'), ...key, value: Text, if: z.enum(['absent', 'present']).optional() }),
  z.object({ op: z.literal('delete'), ...key }),
  z.object({ op: z.literal('compare-and-set'), ...key, expected: Text.nullable(), value: Text }),
  z.object({ op: z.literal('increment'), ...key, by: z.int() }),
]);

/** A write of a key that expires. */
const Expiring = {
  /** Milliseconds, by the `time` of lines, after which the key may expire. */
  ttl: z.int().min(0).optional(),
  /** The line of the command; the checker fills it in. */
  lease: z.int().optional(),
};

/** The commands of the specification's key-value machine, plus append, locks and expiry. */
export const HistoryCommand = z.discriminatedUnion('op', [
  OneKey.options[0],
  OneKey.options[1].extend(Expiring),
  OneKey.options[2],
  OneKey.options[3],
  OneKey.options[4],
  z.object({ op: z.literal('all'), operations: z.array(OneKey).readonly() }),
  z.object({ op: z.literal('append'), ...key, value: Text }),
  z.object({ op: z.literal('acquire'), ...key }),
  z.object({ op: z.literal('release'), ...key }),
  /** The key expires if it was last written by the command of the line `lease`. */
  z.object({ op: z.literal('expire'), ...key, lease: z.int() }),
]);
export type HistoryCommand = z.infer<typeof HistoryCommand>;

export const HistoryReply = z.union([
  z.object({ value: Text.nullable() }),
  z.object({ values: z.array(Text.nullable()).readonly() }),
  z.object({
    refused: z.enum(['exists', 'absent', 'differs', 'not a number', 'not a command', 'held', 'not held']),
  }),
  /** It was executed; its reply is unknown. */
  z.object({ done: z.literal(true) }),
]);
export type HistoryReply = z.infer<typeof HistoryReply>;

const moment = {
  /** The client. It has at most one operation in progress. */
  client: Text.refine((name) => name !== '', { error: 'expected the name of a client' }),
  /** A timestamp, in milliseconds if it is a number. Real-time order comes from the order of the lines, not from timestamps. */
  time: z.unknown().optional(),
};

/** A line of a history. Unknown fields are ignored. */
export const HistoryLine = z.discriminatedUnion('type', [
  z.object({ type: z.literal('invoke'), ...moment, command: HistoryCommand }),
  z.object({ type: z.literal('return'), ...moment, reply: HistoryReply.default({ done: true }) }),
  /** It was refused: it has had no effect, and never will. */
  z.object({ type: z.literal('fail'), ...moment }),
  /** The client gave up, or lost the connection: it may take effect at any later time, or never. */
  z.object({ type: z.literal('unknown'), ...moment }),
]);
export type HistoryLine = z.infer<typeof HistoryLine>;

/** An operation of a history. */
export interface Operation {
  readonly client: string;
  readonly command: HistoryCommand;
  /** The line numbers, from 1, of its invocation and its response; `returned` is null if the outcome is unknown. */
  readonly invoked: number;
  readonly returned: number | null;
  /** The response; null if the outcome is unknown. */
  readonly reply: HistoryReply | null;
  /** The timestamps of its invocation and its response. */
  readonly times?: readonly [unknown, unknown];
}

/** The result of a check. */
export const HistoryReport = z.strictObject({
  verdict: z.enum(['holds', 'violated', 'incomplete']),
  /** The number of operations checked, without the failed ones. `unknown` of them have no response. */
  operations: z.int().min(0),
  unknown: z.int().min(0),
  failed: z.int().min(0),
  clients: z.int().min(0),
  /** The number of partitions with disjoint keys. Each is checked separately. */
  parts: z.int().min(0),
  /** The number of configurations explored. A configuration is a set of linearized operations and a state. */
  configurations: z.int().min(0),
  /** The initial values of keys, if any. */
  initial: z.array(z.tuple([z.string(), z.string()])).optional(),
  violation: z
    .strictObject({
      /** The line of the response that ends the non-linearizable prefix. */
      line: z.int().min(1),
      /** Whether every shorter prefix is linearizable; false if the budget ran out before that was known. */
      shortest: z.boolean(),
      client: z.string(),
      command: HistoryCommand,
      reply: HistoryReply,
      /** Responses that would have been linearizable there. */
      fitting: z.array(HistoryReply).readonly(),
      /** Whether `fitting` is complete. */
      all: z.boolean(),
      /** A write that was reported as failed, but whose value was read: the lines of its invocation and its failure. */
      failedWrite: z.strictObject({ invoked: z.int().min(1), reported: z.int().min(1) }).optional(),
      /** The keys of the partition. */
      keys: z.array(z.string()).readonly(),
      /** The longest partial linearization, as the invocation lines of its operations. */
      order: z.array(z.int().min(1)).readonly(),
    })
    .nullable(),
});
export type HistoryReport = z.infer<typeof HistoryReport>;
export type Violation = NonNullable<HistoryReport['violation']>;
