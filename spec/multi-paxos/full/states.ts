/**
 * The state, the events and the context of each full role, which extend those of the plain roles in
 * ../plain/. A context is the constant input of a role's rules, such as the actor's name and its peers.
 * These types have their own file because the rules of one feature, such as reads, span several roles.
 */
import { z } from 'zod';
import { ActorId, Ballot } from '../../ballot.ts';
import type { Rule } from '../../role.ts';
import { Decided, Slot, SlotProposal } from '../entry.ts';
import { type LogMessage, LogReceive } from '../message.ts';
import type { PlainAcceptorContext } from '../plain/acceptor.ts';
import { type PlainLeaderContext, Request, TimeOut } from '../plain/leader.ts';
import { CatchUp, type PlainReplicaContext, ReplicaState } from '../plain/replica.ts';
import { Change, type Membership } from '../reconfiguration.ts';

export { CatchUp, ReplicaState, Request, TimeOut };

/** What an acceptor remembers. All of it is durable, as in single-decree Paxos. */
export const LogAcceptorState = z.strictObject({
  /** A single promise for all slots. */
  promised: Ballot.nullable(),
  /** The highest-numbered accepted proposal of each slot that has one, sorted by slot. */
  accepted: z.array(SlotProposal).readonly(),
  /** The last truncated slot, or 0. The acceptor accepts no proposals in this slot or earlier ones. */
  truncated: z.int().min(0),
});
export type LogAcceptorState = z.infer<typeof LogAcceptorState>;

export type LogAcceptorContext = PlainAcceptorContext;

export type LogAcceptorRule = Rule<LogAcceptorContext, LogAcceptorState, LogReceive, LogMessage>;

/** A pending read: its read index, and the acceptors that have confirmed it. */
export const PendingLogRead = z.strictObject({
  query: z.string(),
  index: z.int().min(0),
  confirmed: z.array(ActorId).readonly(),
});

/**
 * The last read of each client in the current ballot, indexed by client. The leader never accepts the same
 * `number` again, so that each read has its own round of confirmations. `waiting` is null once the read is
 * confirmed.
 */
export const Reads = z
  .record(ActorId, z.strictObject({ number: z.int().min(1), waiting: PendingLogRead.nullable() }))
  .readonly();
export type Reads = z.infer<typeof Reads>;

/** The contents of a promise: the accepted proposals by slot, and the last truncated slot. */
export const Reported = z.strictObject({
  accepted: z.array(SlotProposal).readonly(),
  truncated: z.int().min(0),
});
export type Reported = z.infer<typeof Reported>;

/** The state of a leader or candidate. Only `ballot` is durable, as for a single-decree proposer. */
export const LeaderState = z.strictObject({
  /** The highest ballot that this leader has started. */
  ballot: Ballot.nullable(),
  /** The phase of that ballot: not in progress, collecting promises, or leading. */
  phase: z.enum(['idle', 'prepare', 'lead']),
  /**
   * In phase 1, the first slot that the prepare request covers. When leading, the next slot to propose in.
   */
  next: Slot,
  /** In phase 1, the report of each acceptor that has promised. Otherwise empty. */
  promises: z.record(ActorId, Reported).readonly(),
  /**
   * When leading, the reported proposals that have yet to be re-proposed, sorted, one per slot. Otherwise
   * empty.
   */
  reported: z.array(SlotProposal).readonly(),
  /**
   * When leading, the leader's proposals in slots not known to be decided, sorted by slot. Otherwise empty.
   */
  proposed: z.array(Decided).readonly(),
  /** The end of the decided prefix: the leader knows that all slots up to this one are decided. */
  chosenUpTo: z.int().min(0),
  /** The slots beyond `chosenUpTo + 1` that the leader knows to be decided, in ascending order. */
  chosen: z.array(Slot).readonly(),
  /** The changes of the acceptors that the leader knows to be chosen, sorted by slot. */
  changes: z.array(Change).readonly(),
  /**
   * The slot of the last change of the acceptors that the ballot's phase 1 covers, or 0. That is the last
   * change in force within the leader's window at the start of the ballot.
   */
  covered: z.int().min(0),
  /**
   * The promised round in the nack that preempted the leader's ballot; 0 if there was none, or after a crash.
   */
  seenRound: z.int().min(0),
  /** The reads requested in this ballot. */
  reads: Reads,
  /** The highest ballot from whose leader this server has received a heartbeat, if any. */
  following: Ballot.nullable(),
  /**
   * The failed attempts to become leader since this server last led or received a heartbeat, at most
   * `backOff`.
   */
  attempts: z.int().min(0),
});
export type LeaderState = z.infer<typeof LeaderState>;

/** The heartbeat timer. */
export const Beat = z.strictObject({ type: z.literal('beat') });
export type Beat = z.infer<typeof Beat>;

/** The retransmission timer: the leader's requests may have been lost. */
export const Resend = z.strictObject({ type: z.literal('resend') });
export type Resend = z.infer<typeof Resend>;

/** The events of the full leader: one of its timers, a request, or a message. */
export const LeaderEvent = z.discriminatedUnion('type', [TimeOut, Beat, Resend, Request, LogReceive]);
export type LeaderEvent = z.infer<typeof LeaderEvent>;

/** How leaders are elected. */
export interface Election {
  /** The other leaders, which receive this leader's heartbeats. */
  readonly peers: readonly ActorId[];
  /** The maximum number of times that failed attempts double the election time-out. */
  readonly backOff: number;
}

export interface LeaderContext extends PlainLeaderContext, Membership {
  /** The replicas that serve reads; empty if all reads go through the log. */
  readonly replicas: readonly ActorId[];
  /**
   * The election settings. If absent, there are no heartbeats, and the runtime decides when to start a
   * ballot.
   */
  readonly election?: Election | undefined;
}

export type LeaderRule = Rule<LeaderContext, LeaderState, LeaderEvent, LogMessage>;

/** A vote that a replica has received. The full replica keeps its votes sorted. */
export type Vote = ReplicaState['votes'][number];

export interface ReplicaContext extends PlainReplicaContext, Pick<Membership, 'changesAfter'> {
  /**
   * Whether any replica of the cluster truncates its log, or the acceptors change. By default, this is true once
   * this replica has truncated its log.
   */
  readonly snapshots?: boolean;
  /** The acceptors that this replica tells when it truncates its log, so that they can do the same. */
  readonly acceptors: readonly ActorId[];
}

/** The truncation timer. */
export const Truncate = z.strictObject({ type: z.literal('truncate') });
export type Truncate = z.infer<typeof Truncate>;

/** The events of the full replica: a prompt to truncate its log or to catch up, or a message. */
export const ReplicaEvent = z.discriminatedUnion('type', [Truncate, CatchUp, LogReceive]);
export type ReplicaEvent = z.infer<typeof ReplicaEvent>;

export type ReplicaRule = Rule<ReplicaContext, ReplicaState, ReplicaEvent, LogMessage>;

/** A client's request: a command, which goes through the log, or a read-only query, which need not. */
const Asked = z.strictObject({ kind: z.enum(['command', 'query']), operation: z.string() });

/**
 * The state of a client, which has one request pending at a time. The number is durable, because a reused number
 * would be mistaken for a retry.
 */
export const ClientState = z.strictObject({
  /** The sequence number of the client's last request. */
  number: z.int().min(0),
  /** That request while it is pending, or null. */
  pending: Asked.nullable(),
});
export type ClientState = z.infer<typeof ClientState>;

/** The application asks the client to send a request. */
const Invoke = z.strictObject({ type: z.literal('invoke'), ...Asked.shape });

/** The events of a client: a call from the application, or a message. */
export const ClientEvent = z.discriminatedUnion('type', [Invoke, LogReceive]);
export type ClientEvent = z.infer<typeof ClientEvent>;

export interface ClientContext {
  readonly id: ActorId;
  /** All leaders, since the client does not know which is active. */
  readonly leaders: readonly ActorId[];
}

export type ClientRule = Rule<ClientContext, ClientState, ClientEvent, LogMessage>;
