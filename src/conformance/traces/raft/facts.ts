/** The facts in a line of a trace, whatever its format. */
import { z } from 'zod';
import { ActorId } from '../../../../spec/index.ts';
import { Index, Term } from '../../../../spec/raft/log.ts';
import { Append, Appended, RequestVote, Vote } from '../../../../spec/raft/message.ts';
import type { Change, Configuration } from './configuration.ts';

/** The state that a server reports. */
export const ReportedState = z.strictObject({
  role: z.enum(['follower', 'candidate', 'leader']),
  term: Term,
  /** The server that it has voted for in this term. */
  vote: ActorId.nullable(),
  /** The index of its last entry. */
  log: Index,
  /** The index of the last entry that it knows to be committed. */
  commit: Index,
});

export interface State extends Readonly<z.infer<typeof ReportedState>> {
  readonly configuration?: Configuration;
  /** Whether it may have learned its term from a message without a line. */
  readonly hasUntracedTerm?: boolean;
}

/** The messages of Figure 2, each with one recipient. A heartbeat is an `append` without entries; a snapshot is one with all entries up to its last. */
export const Message = z.discriminatedUnion('type', [
  RequestVote.extend({ to: ActorId }),
  Vote.extend({ to: ActorId, granted: z.boolean() }),
  // `entries` is their number; their terms are those in the sender's log.
  Append.extend({ to: ActorId, entries: z.int().min(0) }),
  // If it is successful, `index` is `prevIndex` plus the number of entries.
  Appended.extend({ to: ActorId }),
]);
export type Message = z.infer<typeof Message>;

/** One fact of a line. */
export type Fact =
  /** It starts, and may have entries to apply that are not in a snapshot. */
  | { readonly type: 'start'; readonly hasEntries: boolean }
  | { readonly type: 'state'; readonly state: State }
  /** `text` is the message as the trace has it. */
  | { readonly type: 'receive'; readonly message: Message; readonly text: string }
  | { readonly type: 'send'; readonly message: Message; readonly text: string }
  /** A leader appends an entry. */
  | { readonly type: 'append' }
  /** A leader appends one that changes the configuration. */
  | { readonly type: 'change'; readonly changes: readonly Change[] }
  /** A server switches to a configuration. */
  | { readonly type: 'configure'; readonly servers: readonly string[] };

/** A line: the facts of a server, in the order in which they became true. */
export interface Entry {
  readonly actor: string;
  /** Its name in the trace, if that adds to the facts. */
  readonly event?: string;
  readonly time?: number | undefined;
  readonly facts: readonly Fact[];
}
