/**
 * The state and the context of each role of the log: in a file of its own, since the rules of a feature are spread
 * over the roles.
 */
import { z } from 'zod';
import { ActorId, Ballot } from '../ballot.ts';
import { Value } from '../proposal.ts';
import type { Rule } from '../role.ts';
import { Decided, Slot, SlotProposal } from './entry.ts';
import { type LogMessage, LogReceive } from './message.ts';
import { Change, type Membership } from './reconfiguration.ts';
import { Replicated } from './state-machine.ts';

/**
 * What an acceptor of the log remembers: a single promise for all slots, and in each slot the highest-numbered proposal
 * that it has accepted, if any (sorted by slot). All of it is durable, as in one instance.
 */
export const LogAcceptorState = z.strictObject({
  promised: Ballot.nullable(),
  accepted: z.array(SlotProposal).readonly(),
  /** The last truncated slot, up to which it accepts nothing any more; 0 if there is none. */
  truncated: z.int().min(0),
});
export type LogAcceptorState = z.infer<typeof LogAcceptorState>;

export interface LogAcceptorContext {
  readonly id: ActorId;
  /** The recipients of each vote: all replicas, or the distinguished ones. */
  readonly tells: readonly ActorId[];
  /** Whether refused requests get a nack. */
  readonly nacks: boolean;
}

export type LogAcceptorRule = Rule<LogAcceptorContext, LogAcceptorState, LogReceive, LogMessage>;

/** A pending read: its read index, and the acceptors that have confirmed it. */
export const Waiting = z.strictObject({
  query: z.string(),
  index: z.int().min(0),
  confirmed: z.array(ActorId).readonly(),
});

/**
 * By client: the number of its last read in this ballot, which is never accepted again, so that each read has its own
 * round; and the pending read, or null once it is confirmed.
 */
const Reads = z
  .record(ActorId, z.strictObject({ number: z.int().min(1), waiting: Waiting.nullable() }))
  .readonly();
export type Reads = z.infer<typeof Reads>;

/** The contents of a promise: the accepted proposals by slot, and the last truncated slot. */
export const Reported = z.strictObject({
  accepted: z.array(SlotProposal).readonly(),
  truncated: z.int().min(0),
});
export type Reported = z.infer<typeof Reported>;

/** The state of a leader or candidate. Only `ballot` is durable, as for a proposer of one instance. */
export const LeaderState = z.strictObject({
  /** The highest ballot that it has started. */
  ballot: Ballot.nullable(),
  /** The phase of that ballot: not in progress, collecting promises, or leading. */
  phase: z.enum(['idle', 'prepare', 'lead']),
  /** In the prepare phase: the first slot that it asks about; when leading, the first in which it has proposed nothing. */
  next: Slot,
  /** In the prepare phase: the acceptors that promised, each with what it reported. Else empty. */
  promises: z.record(ActorId, Reported).readonly(),
  /** When leading: the proposals reported to it that are yet to be proposed again, at most one a slot and in order. Else empty. */
  reported: z.array(SlotProposal).readonly(),
  /** When leading: its proposals in slots that are not known to be decided, in order. Else empty. */
  proposed: z.array(Decided).readonly(),
  /** The last slot up to which all are known to be decided. */
  chosenUpTo: z.int().min(0),
  /** The slots beyond the next one in which it knows that a value is chosen, in order. */
  chosen: z.array(Slot).readonly(),
  /** The changes of acceptors that it knows to be chosen, by slot. */
  changes: z.array(Change).readonly(),
  /** The slot of the last change that is in force in the window for which its ballot was begun; 0 if there is none. */
  covered: z.int().min(0),
  /** The promised round in the nack that pre-empted its ballot; 0 if there was none, or after a crash. */
  seenRound: z.int().min(0),
  /** The reads requested in this ballot. */
  reads: Reads,
  /** The highest ballot whose leader has sent it a heartbeat, if any. */
  following: Ballot.nullable(),
  /** Failed attempts to lead since it last led, or had a heartbeat; counted up to `backOff`. */
  attempts: z.int().min(0),
});
export type LeaderState = z.infer<typeof LeaderState>;

/** A time-out: there were no heartbeats for a while. The server begins a ballot of its own. */
export const TimeOut = z.strictObject({ type: z.literal('time-out') });
export type TimeOut = z.infer<typeof TimeOut>;

/** A request from outside the system, handled like a received one. */
export const Request = z.strictObject({ type: z.literal('request'), value: Value });
export type Request = z.infer<typeof Request>;

/** The heartbeat timer. */
export const Beat = z.strictObject({ type: z.literal('beat') });
export type Beat = z.infer<typeof Beat>;

/** The retransmission timer: its requests may have been lost. */
export const Resend = z.strictObject({ type: z.literal('resend') });
export type Resend = z.infer<typeof Resend>;

export const LeaderEvent = z.discriminatedUnion('type', [TimeOut, Beat, Resend, Request, LogReceive]);
export type LeaderEvent = z.infer<typeof LeaderEvent>;

/** How leaders are elected. */
export interface Election {
  /** The other leaders, to which it sends heartbeats. */
  readonly peers: readonly ActorId[];
  /** The number of failed attempts that each double its time-out; further ones do not. */
  readonly backOff: number;
}

export interface LeaderContext extends Membership {
  readonly id: ActorId;
  /** The replicas that answer reads; none if all reads go through the log. */
  readonly replicas: readonly ActorId[];
  /** Absent if there are no heartbeats, and the runtime decides when it tries to lead. */
  readonly election?: Election | undefined;
  /** The paper's alpha: it proposes in slot i only when it knows that a value is chosen in each slot up to i - window. */
  readonly window: number;
}

export type LeaderRule = Rule<LeaderContext, LeaderState, LeaderEvent, LogMessage>;

/** A vote that a replica has received. */
const Vote = z.strictObject({ acceptor: ActorId, proposal: SlotProposal });
export type Vote = z.infer<typeof Vote>;

/**
 * The state of a replica: the votes for undecided slots, in a fixed order, and its log. The log is durable, and is written
 * atomically with the user's state and the sessions, since all describe the same slot.
 */
export const ReplicaState = z.strictObject({ votes: z.array(Vote).readonly(), ...Replicated.shape });
export type ReplicaState = z.infer<typeof ReplicaState>;

export interface ReplicaContext extends Pick<Membership, 'quorums' | 'changesAfter'> {
  readonly id: ActorId;
  /** The recipients of this replica's decisions: the other replicas and the leaders if it is a distinguished one, else nobody. */
  readonly announcesTo: readonly ActorId[];
  /** Whether it answers clients. */
  readonly replies: boolean;
  /** The other replicas, which may install its snapshots, and which it asks for missing slots. */
  readonly peers: readonly ActorId[];
  /** The acceptors that may truncate what it has truncated. */
  readonly acceptors: readonly ActorId[];
}

/** The truncation timer. */
export const Truncate = z.strictObject({ type: z.literal('truncate') });
export type Truncate = z.infer<typeof Truncate>;

/** The catch-up timer: others may know more of the log. */
export const CatchUp = z.strictObject({ type: z.literal('catch-up') });
export type CatchUp = z.infer<typeof CatchUp>;

export const ReplicaEvent = z.discriminatedUnion('type', [Truncate, CatchUp, LogReceive]);
export type ReplicaEvent = z.infer<typeof ReplicaEvent>;

export type ReplicaRule = Rule<ReplicaContext, ReplicaState, ReplicaEvent, LogMessage>;

/** A client's request: a command, which goes through the log, or a read-only query, which need not. */
const Asked = z.strictObject({ kind: z.enum(['command', 'query']), operation: z.string() });

/**
 * The state of a client: the number of its last request, and that request while it is pending. It has one at a time. The
 * number is durable: a reused one would be mistaken for a retry.
 */
export const ClientState = z.strictObject({ number: z.int().min(0), pending: Asked.nullable() });
export type ClientState = z.infer<typeof ClientState>;

/** The user of a client makes a request. */
export const Invoke = z.strictObject({ type: z.literal('invoke'), ...Asked.shape });
export type Invoke = z.infer<typeof Invoke>;

export const ClientEvent = z.discriminatedUnion('type', [Invoke, LogReceive]);
export type ClientEvent = z.infer<typeof ClientEvent>;

export interface ClientContext {
  readonly id: ActorId;
  /** All leaders, since it does not know which is active. */
  readonly leaders: readonly ActorId[];
}

export type ClientRule = Rule<ClientContext, ClientState, ClientEvent, LogMessage>;
