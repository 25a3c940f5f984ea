import { z } from 'zod';
import { ActorId } from '../ballot.ts';
import { Value } from '../proposal.ts';
import type { Role, Rule } from '../role.ts';
import { Index, Log, Term } from './log.ts';
import { QueryId, type RaftMessage, RaftReceive } from './message.ts';

/** What a server holds (Figure 2, "State"); the persistent part is `term`, `vote`, `log` and `snapshot`. */
export const ServerState = z.strictObject({
  role: z.enum(['follower', 'candidate', 'leader']),
  /** The latest term it has seen. */
  term: Term,
  /** The candidate that has its vote in this term. */
  vote: ActorId.nullable(),
  log: Log,
  /** The highest index known to be committed. Entries up to it are applied at once. */
  commit: Index,
  /** For a candidate, the other servers that have voted for it. Else empty. */
  votes: z.array(ActorId).readonly(),
  /** For a leader, matchIndex: by follower, the highest index known to be replicated on it, if that is not committed yet. Else empty. */
  match: z.record(ActorId, Index).readonly(),
  /** The last index that its snapshot includes. Up to there, `log` stands for the state of the state machine. */
  snapshot: Index.optional(),
  /** While it asks for pre-votes: the others that have granted one. */
  preVotes: z.array(ActorId).readonly().optional(),
  /** For a leader with a pending query: its read index, and the other servers that have confirmed its term since. */
  read: z.strictObject({ query: QueryId, index: Index, confirmed: z.array(ActorId).readonly() }).optional(),
});
export type ServerState = z.infer<typeof ServerState>;

/** The election time-out: no message from a leader for a while. */
export const TimeOut = z.strictObject({ type: z.literal('time-out') });
/** A client's request. */
export const ClientCommand = z.strictObject({ type: z.literal('command'), command: Value });

export const ServerEvent = z.discriminatedUnion('type', [
  TimeOut,
  ClientCommand,
  RaftReceive,
  z.strictObject({ type: z.literal('change'), members: z.array(ActorId).min(2).readonly() }),
  z.strictObject({ type: z.literal('compact') }),
  z.strictObject({ type: z.literal('query'), query: QueryId }),
]);
export type ServerEvent = z.infer<typeof ServerEvent>;

export interface ServerContext {
  readonly id: ActorId;
  readonly others: readonly ActorId[];
  /** The initial members; by default, all servers. */
  readonly members?: readonly ActorId[] | undefined;
  readonly preVote?: boolean;
}

export type ServerRole = Role<ServerContext, ServerState, ServerEvent, RaftMessage>;
export type ServerRule = Rule<ServerContext, ServerState, ServerEvent, RaftMessage>;

/** "Each server always uses the latest configuration found in its log" (dissertation, section 4.1). */
export const membersOf = ({ id, others, members }: ServerContext, log: Log) =>
  log.findLast((entry) => entry.members)?.members ?? members ?? [id, ...others];

export const isMajorityOf = (members: readonly ActorId[], servers: readonly ActorId[]) =>
  2 * members.filter((member) => servers.includes(member)).length > members.length;

/** Whether a server and some others are a majority. One that is no member "does not count itself" (dissertation, section 4.2.2). */
export const isMajority = (context: ServerContext, { log }: ServerState, supporters: readonly ActorId[]) =>
  isMajorityOf(membersOf(context, log), [context.id, ...supporters]);

/** A set of servers with one more. */
export const including = (servers: readonly ActorId[], id: ActorId) => [...new Set([...servers, id])].sort();

/** The state as a follower, without the fields of other roles. */
export function asFollower({ preVotes: _, read: __, ...state }: ServerState): ServerState {
  return { ...state, role: 'follower', votes: [], match: {} };
}

/**
 * "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower" (Figure 2, "Rules for
 * Servers").
 */
export function inTerm(state: ServerState, term: number): ServerState {
  return term > state.term ? { ...asFollower(state), term, vote: null } : state;
}
