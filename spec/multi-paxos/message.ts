/** The messages of Multi-Paxos. Each has a `type` and an envelope with its sender and recipients. */
import { z } from 'zod';
import { ActorId, Ballot } from '../ballot.ts';
import { envelope, Nack } from '../message.ts';
import { Value } from '../proposal.ts';
import { Slot, SlotProposal } from './entry.ts';
import { Change } from './reconfiguration.ts';
import { MachineState, Sessions } from './state-machine.ts';

/**
 * Phase 1a for infinitely many slots at once: a leader asks for promises in `ballot` for all slots from
 * `first` on.
 */
export const LogPrepare = z.strictObject({
  type: z.literal('prepare'),
  ...envelope,
  ballot: Ballot,
  first: Slot,
});

/**
 * Phase 1b: one promise for all slots. `accepted` reports the highest-numbered accepted proposal of each slot
 * from `first` on. The message is short, because only finitely many slots have an accepted proposal.
 */
export const LogPromise = z.strictObject({
  type: z.literal('promise'),
  ...envelope,
  ballot: Ballot,
  first: Slot,
  accepted: z.array(SlotProposal).readonly(),
  /**
   * The acceptor's last truncated slot, or 0. All slots up to it are decided, and their votes are discarded.
   */
  truncated: z.int().min(0),
});

/** Phase 2a in one slot. */
export const LogAccept = z.strictObject({
  type: z.literal('accept'),
  ...envelope,
  ballot: Ballot,
  slot: Slot,
  value: Value,
});

/** Phase 2b in one slot: a vote. */
export const LogAccepted = z.strictObject({
  type: z.literal('accepted'),
  ...envelope,
  ballot: Ballot,
  slot: Slot,
  value: Value,
});

/** Rejects a ballot. A nack names no slot, because a promise covers all slots. */
export const LogNack = Nack;

/**
 * A replica announces the value chosen in a slot to other replicas, and to leaders, whose windows then
 * advance.
 */
export const LogDecision = z.strictObject({
  type: z.literal('decision'),
  ...envelope,
  slot: Slot,
  value: Value,
});

/** A replica sends a client the result of the command or read with the sequence number `number`. */
export const LogReply = z.strictObject({
  type: z.literal('reply'),
  ...envelope,
  number: z.int().min(1),
  reply: z.string(),
});

/** A client sends a command to all leaders. `invoke` in full/client.ts says how the client retries. */
const LogRequest = z.strictObject({ type: z.literal('request'), ...envelope, value: Value });

/** A client sends a read-only query to all leaders. */
const LogRead = z.strictObject({
  type: z.literal('read'),
  ...envelope,
  number: z.int().min(1),
  query: z.string(),
});

/** The reconfigurations in the truncated slots; absent if there are none. */
const changes = { changes: z.array(Change).readonly().optional() };

/**
 * A replica has applied the slots up to `last`, so leaders need not propose in them. An acceptor gets this message only
 * from a replica that has truncated these slots, and truncates them too.
 */
export const LogTruncated = z.strictObject({
  type: z.literal('truncated'),
  ...envelope,
  last: Slot,
  ...changes,
});

/** The state after applying the slots up to `last`, for a replica that is behind. */
export const LogSnapshot = z.strictObject({
  type: z.literal('snapshot'),
  ...envelope,
  last: Slot,
  machine: MachineState,
  sessions: Sessions,
  ...changes,
});

/** A leader's heartbeat, which keeps the other servers from starting a ballot. */
export const LogHeartbeat = z.strictObject({ type: z.literal('heartbeat'), ...envelope, ballot: Ballot });

/** A catch-up request: a replica that has applied the log up to slot `after` asks for the later decisions. */
export const LogAsk = z.strictObject({ type: z.literal('ask'), ...envelope, after: z.int().min(0) });

/** The fields that identify a read. They act as a nonce, so that a confirmation counts for this read only. */
const read = { client: ActorId, number: z.int().min(1) };

/** A leader with a pending read asks the acceptors whether it has been deposed. */
export const LogConfirm = z.strictObject({
  type: z.literal('confirm'),
  ...envelope,
  ballot: Ballot,
  ...read,
});

/** An acceptor confirms that it has promised no ballot higher than `ballot`. */
export const LogConfirmed = z.strictObject({
  type: z.literal('confirmed'),
  ...envelope,
  ballot: Ballot,
  ...read,
});

/**
 * A confirmed leader forwards a read to the replicas. Any replica that has applied the log up to slot `index`
 * may serve it.
 */
export const LogReadIndex = z.strictObject({
  type: z.literal('read-index'),
  ...envelope,
  ...read,
  query: z.string(),
  index: z.int().min(0),
});

/** Every message of Multi-Paxos. */
export const LogMessage = z.discriminatedUnion('type', [
  LogPrepare,
  LogPromise,
  LogAccept,
  LogAccepted,
  LogNack,
  LogDecision,
  LogReply,
  LogRequest,
  LogRead,
  LogConfirm,
  LogConfirmed,
  LogReadIndex,
  LogTruncated,
  LogSnapshot,
  LogHeartbeat,
  LogAsk,
]);
export type LogMessage = z.infer<typeof LogMessage>;

/** The event of receiving a message. */
export const LogReceive = z.strictObject({ type: z.literal('receive'), message: LogMessage });
export type LogReceive = z.infer<typeof LogReceive>;
