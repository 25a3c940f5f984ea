/**
 * The protocol between the checker and an implementation in another language: one JSON object on each line, a call on
 * its standard input, then its answer on its standard output. `docs/your-own-implementation.md` has examples.
 */
import { z } from 'zod';
import {
  Accept,
  Accepted,
  ActorId,
  Decision,
  Nack,
  Prepare,
  PromiseMessage,
  ProposerEvent,
  QuorumSystem,
} from '../../../spec/index.ts';
import {
  LogAccept,
  LogAccepted,
  LogAsk,
  LogConfirm,
  LogConfirmed,
  LogDecision,
  LogHeartbeat,
  LogNack,
  LogPrepare,
  LogPromise,
  LogReadIndex,
  LogReceive,
  LogReply,
  LogSnapshot,
  LogTruncated,
} from '../../../spec/log/message.ts';
import { Replicated } from '../../../spec/log/state-machine.ts';
import { Beat, CatchUp, Request, Resend, TimeOut, Truncate } from '../../../spec/log/states.ts';
import type { AnyMessage } from './local-state.ts';

/** Goes up with a change that breaks existing adapters. */
export const PROTOCOL = 1;

export const ExternalRoleName = z.enum([
  'acceptor',
  'proposer',
  'learner',
  'log-acceptor',
  'leader',
  'replica',
  /** A server of Raft, with messages of its own. */
  'server',
  /** Any actor of a user's own system. */
  'actor',
]);
export type ExternalRoleName = z.infer<typeof ExternalRoleName>;
/** The roles of our own systems. */
export const OurRoleName = ExternalRoleName.exclude(['server', 'actor']);
export type OurRoleName = z.infer<typeof OurRoleName>;

/** Whether the messages of a role are ours. Those of the others are their own, and properties read the states that they report. */
export const hasOurMessages = (role: ExternalRoleName): role is OurRoleName =>
  role !== 'server' && role !== 'actor';

const id = z.int().min(0);
const Actors = z.array(ActorId).readonly();
/** Any JSON value: the line has been parsed before. */
const Opaque = z.unknown().refine((value) => value !== undefined, { error: 'expected any JSON value' });

/** The number of slots until a change of the acceptors is in force; absent where they never change. */
const changes = { changesAfter: z.int().min(1).optional() };

/** The actor that the implementation plays, and what it knows of the others. */
export const Self = z.discriminatedUnion('role', [
  z.strictObject({
    role: z.literal('acceptor'),
    id: ActorId,
    /** The learners that receive its votes. */
    tells: Actors,
  }),
  z.strictObject({
    /** The acceptor of all instances of the log. */
    role: z.literal('log-acceptor'),
    id: ActorId,
    /** The replicas that receive its votes. */
    tells: Actors,
  }),
  z.strictObject({
    role: z.literal('proposer'),
    id: ActorId,
    acceptors: Actors,
    quorums: QuorumSystem,
  }),
  z.strictObject({
    role: z.literal('learner'),
    id: ActorId,
    quorums: QuorumSystem,
    /** The recipients of its decisions, if it is a distinguished learner. */
    announcesTo: Actors,
  }),
  z.strictObject({
    role: z.literal('leader'),
    id: ActorId,
    acceptors: Actors,
    quorums: QuorumSystem,
    /** The recipients of its reads. */
    replicas: Actors,
    /** The paper's alpha: it proposes in slot i only when it knows the chosen values of all slots up to i - window. */
    window: z.int().min(1),
    /** The other leaders, which receive its heartbeats; absent where there are none. */
    peers: Actors.optional(),
    ...changes,
  }),
  z.strictObject({
    role: z.literal('replica'),
    id: ActorId,
    /** The acceptors, which may truncate their logs after it has truncated its own. */
    acceptors: Actors,
    quorums: QuorumSystem,
    /** The other replicas, which may install its snapshots, and from which it requests missing decisions. */
    peers: Actors,
    /** The recipients of its decisions, if it is a distinguished replica. */
    announcesTo: Actors,
    /** Whether it replies to clients. */
    replies: z.boolean(),
    ...changes,
  }),
  z.strictObject({
    role: z.literal('server'),
    id: ActorId,
    /** All servers, itself included. */
    servers: Actors,
  }),
  z.strictObject({ role: z.literal('actor'), id: ActorId }),
]);
export type Self = z.infer<typeof Self>;

/** An internal step of an actor of a user's own system, or a message to it. Typed `never`, so that the type of `event` remains that of our roles. */
const OwnEvent: z.ZodType<never> = z.looseObject({}) as never;

/** The checker's calls. Those to a stateful implementation name neither state nor, but for `reset`, the actor. */
export const Call = z.discriminatedUnion('type', [
  z.strictObject({ id, type: z.literal('hello'), protocol: z.literal(PROTOCOL), role: ExternalRoleName }),
  z.strictObject({ id, type: z.literal('init'), self: Self }),
  z.strictObject({ id, type: z.literal('reset'), self: Self }),
  z.strictObject({
    id,
    type: z.literal('step'),
    self: Self.optional(),
    state: Opaque.optional(),
    event: z.union([ProposerEvent, TimeOut, Request, Beat, Resend, Truncate, CatchUp, LogReceive, OwnEvent]),
  }),
  z.strictObject({ id, type: z.literal('restart'), self: Self.optional(), state: Opaque.optional() }),
]);
type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;
/** A call before it has a number. */
export type Call = WithoutId<z.infer<typeof Call>>;

/** The answer to `hello`: which kind of adapter this is, and what it can do. */
export const HelloAnswer = z.strictObject({
  id,
  protocol: z.literal(PROTOCOL, { error: `expected ${PROTOCOL}, the version spoken here` }),
  /** `stateless`: receives the state with each call. `stateful`: keeps it, and is reset. */
  kind: z.enum(['stateless', 'stateful'], { error: 'expected "stateless" or "stateful"' }),
  /** Whether it answers `restart`: without that its actors never crash. */
  restart: z.boolean().default(false),
  /** Whether a crash may also undo the last step, since its messages leave before its state is on disk. */
  writeBehind: z.boolean().default(false),
  /** Whether each `reset` needs a new process, since the program cannot reset itself. */
  freshProcess: z.boolean().default(false),
});
export type HelloAnswer = z.infer<typeof HelloAnswer>;

/** Sender and recipients may be left out: see `addressed`. */
const envelope = {
  from: ActorId.optional(),
  to: z.union([ActorId, z.array(ActorId)]).optional(),
};
const oneOf = (...messages: z.ZodObject[]): z.ZodType =>
  z.discriminatedUnion('type', messages.map((message) => message.extend(envelope)) as never);
const sentMessages = {
  acceptor: oneOf(PromiseMessage, Accepted, Nack),
  proposer: oneOf(Prepare, Accept, Decision),
  learner: oneOf(Decision),
  'log-acceptor': oneOf(LogPromise, LogAccepted, LogNack, LogConfirmed),
  leader: oneOf(LogPrepare, LogAccept, LogConfirm, LogReadIndex, LogHeartbeat),
  replica: oneOf(LogDecision, LogReply, LogTruncated, LogSnapshot, LogAsk),
  server: z.looseObject({ ...envelope, to: envelope.to.unwrap() }),
  actor: z.looseObject(envelope),
} as const;

/** The log of a replica, in each answer: the properties of replicas are about it. */
const log = Replicated.extend({ machine: z.string() });

/** The state of a Raft server: what properties read, and whatever else its answers depend on. */
export const RaftServerState = z.looseObject({
  role: z.enum(['follower', 'candidate', 'leader'], { error: 'expected follower, candidate or leader' }),
  term: z.int().min(0),
  log: z.array(z.looseObject({ term: z.int().min(0), command: Opaque })).readonly(),
  /** The number of entries known to be committed. */
  commit: z.int().min(0),
});
export type RaftServerState = z.infer<typeof RaftServerState>;

/** The schemas of a program's answers: to `init`, `reset` and `restart`, and to `step`. */
export function answerSchemas(role: ExternalRoleName, kind: HelloAnswer['kind']) {
  const state = role === 'server' ? RaftServerState : kind === 'stateless' ? Opaque : Opaque.optional();
  const start = z.strictObject({ id, state, ...(role === 'replica' && { log }) });
  return { start, step: start.extend({ send: z.array(sentMessages[role]).default([]) }) };
}

/** Any answer, as it is published. */
export const Answer = z.union([
  HelloAnswer,
  z.strictObject({
    id,
    state: Opaque.optional(),
    log: log.optional(),
    send: z.array(z.union(Object.values(sentMessages))).optional(),
  }),
]);

/** A message as an implementation sends it. Those of a user's own system are treated as ours: only sender and recipients matter. */
export type SentMessage = WithEnvelope<AnyMessage>;
type WithEnvelope<M> = M extends unknown
  ? Omit<M, 'from' | 'to'> & z.infer<z.ZodObject<typeof envelope>>
  : never;

/**
 * A message with its sender and the set of its recipients. By default, requests go to all acceptors, promises and nacks to the
 * sender of the request, votes to the learners of `tells`, decisions to those of `announcesTo`; in the log, messages to leaders or
 * replicas go to all others, or to the sender of the request; in a user's own system, answers go to the sender.
 *
 * @param received the message that is answered, if there is one
 * @throws Error saying what is wrong, if it is not a message of this actor to others
 */
export function addressed(
  message: SentMessage,
  self: Self,
  received: AnyMessage | undefined,
  everybody: readonly ActorId[],
): AnyMessage {
  if (message.from !== undefined && message.from !== self.id)
    throw new Error(`send: from: "${message.from}": expected "${self.id}", the called actor`);
  const named = typeof message.to === 'string' ? [message.to] : message.to;
  const to = [...new Set(named ?? defaultRecipients(message, self, received))].sort();
  const stranger = to.find((recipient) => !everybody.includes(recipient));
  if (stranger !== undefined)
    throw new Error(`send: to: "${stranger}": expected actors among ${everybody.join(', ')}`);
  return { ...message, from: self.id, to } as AnyMessage;
}

function defaultRecipients(
  message: SentMessage,
  self: Self,
  received: AnyMessage | undefined,
): readonly ActorId[] {
  const sender = received ? [received.from] : [];
  switch (self.role) {
    case 'proposer':
      return message.type === 'decision' ? [] : self.acceptors;
    case 'learner':
      return self.announcesTo;
    case 'leader':
      if (message.type === 'heartbeat') return self.peers ?? [];
      return message.type === 'read-index' ? self.replicas : self.acceptors;
    case 'replica':
      if (message.type === 'reply') throw new Error('send: to: nobody: expected the client that is answered');
      if (message.type === 'truncated') return [...self.acceptors, ...self.announcesTo];
      if (message.type === 'ask') return self.peers;
      if (received?.type === 'ask') return sender;
      return message.type === 'decision' ? self.announcesTo : self.peers;
    case 'server':
    case 'actor':
      if (!received) throw new Error('send: to: nobody: expected the actors that may receive it');
      return sender;
    default:
      return message.type === 'accepted' ? self.tells : sender;
  }
}
