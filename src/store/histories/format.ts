/** The published format of histories: the invocations and responses of clients, as JSON Lines, in real-time order. */
import { z } from 'zod';

/** The default number of configurations to explore: about a gigabyte of them. */
export const BUDGET = 5_000_000;

/** A key, a value or a name: a text, or what is written as one. */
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

/** The commands of the specification's key-value machine, and those of a text that grows and of a lock. */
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
  /** Who asks: it waits for the end of one operation before it invokes the next. */
  client: Text.refine((name) => name !== '', { error: 'expected the name of a client' }),
  /** When, for the picture: in milliseconds if it is a number. What came first is said by the order of the lines. */
  time: z.unknown().optional(),
};

/** A line of a history. Other names in it are ignored. */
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
  /** The lines, counted from 1, of its invocation and its answer; no line (null) where its outcome is unknown. */
  readonly invoked: number;
  readonly returned: number | null;
  /** The answer; null where the outcome is unknown. */
  readonly reply: HistoryReply | null;
  /** When it was invoked and when it was answered, as the lines have it. */
  readonly times?: readonly [unknown, unknown];
}

/** The result of a check. */
export const HistoryReport = z.strictObject({
  verdict: z.enum(['holds', 'violated', 'incomplete']),
  /** Operations that are checked; `unknown` of them had no answer. Those that failed are not among them. */
  operations: z.int().min(0),
  unknown: z.int().min(0),
  failed: z.int().min(0),
  clients: z.int().min(0),
  /** Parts of the history that have no key in common: each is explained by itself. */
  parts: z.int().min(0),
  /** The number of configurations explored: (set of operations that have taken effect, state). */
  configurations: z.int().min(0),
  /** What keys held from the beginning, if anything. */
  initial: z.array(z.tuple([z.string(), z.string()])).optional(),
  violation: z
    .strictObject({
      /** The line of the answer with which the part of the history ends that no order explains. */
      line: z.int().min(1),
      /** Whether no shorter part is without explanation; false where the search for a shorter one was cut short. */
      shortest: z.boolean(),
      client: z.string(),
      command: HistoryCommand,
      reply: HistoryReply,
      /** The answers that would have fitted there. */
      fitting: z.array(HistoryReply).readonly(),
      /** Whether these are all. */
      all: z.boolean(),
      /** A write of what was read that was reported as failed: the lines of its invocation and of that report. */
      failedWrite: z.strictObject({ invoked: z.int().min(1), reported: z.int().min(1) }).optional(),
      /** The keys of the part. */
      keys: z.array(z.string()).readonly(),
      /** The longest partial linearization: of each operation the line of its invocation. */
      order: z.array(z.int().min(1)).readonly(),
    })
    .nullable(),
});
export type HistoryReport = z.infer<typeof HistoryReport>;
export type Violation = NonNullable<HistoryReport['violation']>;
