/** The state that an external Raft server reports. See docs/server-reference.md. */
import { z } from 'zod';

const Command = z.unknown().nonoptional({ error: 'expected any JSON value' });

const LogIndex = z
  .int()
  .min(0, { error: 'expected 0 or more: indices count from 1, so add 1 if the server counts from 0' });

const EntryTerm = z.int().min(1, {
  error:
    'expected 1 or more: leave out the placeholder entry, so that the log starts with the entry of index 1',
});

/** The fields that properties read. A state also has all other fields that the responses depend on. */
export const RaftServerState = z.looseObject({
  role: z.enum(['follower', 'candidate', 'leader'], { error: 'expected follower, candidate or leader' }),
  term: z.int().min(0),
  /** The entries from index 1 on, or the entries after the snapshot if there is one. */
  log: z.array(z.looseObject({ term: EntryTerm, command: Command })).readonly(),
  /** The index of the last entry that is known to be committed. */
  commit: LogIndex,
});
export type RaftServerState = z.infer<typeof RaftServerState>;

/** The last index and term that a snapshot replaces, and optionally all commands that it contains. */
export const ServerSnapshot = z.looseObject({
  index: LogIndex,
  term: z.int().min(0),
  commands: z.array(z.unknown()).optional(),
});
export type ServerSnapshot = z.infer<typeof ServerSnapshot>;

/** The reads that a server answers in a step, each with the slot or index up to which the server has applied its log. */
export const ReadAnswers = z.array(
  z.tuple([z.string(), z.int().min(-1).nullable()], {
    error: 'expected [id of the read, last applied slot]',
  }),
);
export type ReadAnswers = z.infer<typeof ReadAnswers>;

/** The optional capabilities that a server announces in its response to `hello`. */
export const SERVER_CAPABILITIES = [
  'timers',
  'failingCalls',
  'snapshots',
  'matchIndexes',
  'orderedLinks',
  'reads',
] as const;
export type ServerCapabilities = {
  readonly [Name in (typeof SERVER_CAPABILITIES)[number]]?: boolean | undefined;
};

const QuorumSizes = z.strictObject({ election: z.int().min(1), commit: z.int().min(1) });
/** How many servers elect a leader, and how many commit an entry. Both numbers include the leader. */
export type QuorumSizes = z.infer<typeof QuorumSizes>;

const BY_SERVER_COUNT = {
  error: 'expected the sizes by number of servers, such as {"4":{"election":3,"commit":2}}',
};

/** The sizes are listed for each number of servers, since a program responds to `hello` before it knows its cluster. */
export const AnnouncedQuorums = z
  .record(z.string().regex(/^[1-9]\d*$/, BY_SERVER_COUNT), QuorumSizes, BY_SERVER_COUNT)
  .superRefine((announced, context) => {
    for (const [key, { election, commit }] of Object.entries(announced)) {
      const refuse = (message: string) => context.addIssue({ code: 'custom', path: [key], message });
      const servers = Number(key);
      if (Math.max(election, commit) > servers) refuse(`expected quorums of at most ${servers} servers`);
      else if (2 * election <= servers)
        refuse('expected at least a majority for an election, or a term could have two leaders');
      else if (election + commit <= servers)
        refuse(
          `expected sizes that add up to more than ${servers}, or a leader could lack a committed entry`,
        );
    }
  });

const IndexByFollower = z.record(z.string(), z.int(), {
  error: 'expected an index for each follower, by name',
});

/** Returns the schema of a state. Without its capability, a field such as `timers` may hold anything. */
export function createServerStateSchema(capabilities: ServerCapabilities): z.ZodType {
  const { timers, failingCalls, snapshots, matchIndexes } = capabilities;
  const names = (what: string) => z.array(z.string(), { error: `expected a list of ${what}` });
  const state = RaftServerState.extend({
    ...(timers && { timers: names('the names of the timers that may fire') }),
    ...(failingCalls && { calls: names('the names of the pending calls') }),
    ...(snapshots && { snapshot: ServerSnapshot.nullable() }),
  });
  if (!matchIndexes) return state;
  return z.discriminatedUnion(
    'role',
    [
      state.extend({ role: z.literal('leader'), match: IndexByFollower, next: IndexByFollower }),
      state.extend({ role: z.enum(['follower', 'candidate']) }),
    ],
    { error: 'expected follower, candidate or leader' },
  );
}
