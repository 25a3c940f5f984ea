/**
 * The common form into which both formats of Raft traces (plain.ts and etcd.ts) are converted. Each line
 * becomes a list of *facts* about one server, such as "it receives this message" or "it is in this state".
 * These facts are unrelated to the facts that properties read.
 */
import { z } from 'zod';
import { ActorId } from '../../../spec/index.ts';
import { Index, Term } from '../../../spec/raft/log.ts';
import { Append, Appended, RequestVote, Vote } from '../../../spec/raft/message.ts';
import type { Configuration, VoterChange } from './configuration.ts';

/** The state that a server reports in a line of a trace. */
export const ReportedState = z.strictObject({
  role: z.enum(['follower', 'candidate', 'leader']),
  term: Term,
  /** The candidate for which the server has voted in this term. */
  vote: z.string({ error: "expected a server's name, or null for no vote" }).min(1).nullable(),
  /** The index of the server's last entry. */
  log: Index,
  /** The index of the last entry that the server knows to be committed. */
  commit: Index,
});

/** A reported state, with the additions that only etcd's traces have. */
export interface State extends Readonly<z.infer<typeof ReportedState>> {
  /** The servers whose votes count: one set, or the new and the old set during a joint reconfiguration. */
  readonly configuration?: Configuration;
  /** Whether the server may have learned its term from a message that the trace does not record. */
  readonly hasUntracedTerm?: boolean;
}

/**
 * The messages of Figure 2 of the Raft paper, each with one recipient. A heartbeat is an `append` without
 * entries. A snapshot is an `append` with all entries from the first to the snapshot's last. `appended` is
 * the response to an `append`.
 */
export const Message = z.discriminatedUnion('type', [
  RequestVote.extend({ to: ActorId }),
  Vote.extend({ to: ActorId, granted: z.boolean() }),
  // `entries` is only the number of entries. Their terms are taken from the sender's log.
  Append.extend({ to: ActorId, entries: z.int().min(0) }),
  // In a successful response, `index` is the request's `prevIndex` plus its number of entries.
  Appended.extend({ to: ActorId }),
]);
export type Message = z.infer<typeof Message>;

/** One fact of a line. */
export type Fact =
  /**
   * The server starts or restarts. `hasEntries` says whether its log might have entries after its snapshot.
   */
  | { readonly type: 'start'; readonly hasEntries: boolean }
  /** The server reports its state. */
  | { readonly type: 'state'; readonly state: State }
  /** The server receives or sends a message. `text` is the message's JSON, which identifies it. */
  | { readonly type: 'receive'; readonly message: Message; readonly text: string }
  | { readonly type: 'send'; readonly message: Message; readonly text: string }
  /** A leader appends an entry. */
  | { readonly type: 'append' }
  /** A leader appends an entry that changes the configuration. */
  | { readonly type: 'change'; readonly changes: readonly VoterChange[] }
  /** A server switches to a configuration. */
  | { readonly type: 'configure'; readonly servers: readonly string[] };

/** A line of a trace: facts about one server, in the order in which they held. */
export interface FactLine {
  readonly actor: string;
  /** The name of the event in the trace, if it says more than the facts do. */
  readonly event?: string;
  /** The time by which the lines of several files are merged. */
  readonly time?: number | undefined;
  readonly facts: readonly Fact[];
}
