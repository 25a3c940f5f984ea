/**
 * The published format of Paxos and Multi-Paxos traces. A trace is a JSON Lines file: a header that describes
 * the system, then one line for each recorded event of an actor. The store's nodes write this format, and
 * `synod trace check` reads it. See docs/traces.md.
 */
import { z } from 'zod';
import { ActorId, LogMessage, Message, QuorumSystem, Slot, Value } from '../../spec/index.ts';
import { quorumProblem } from '../../spec/quorum.ts';

export const TRACE_FORMAT = 'synod-trace/1';

const ActorList = z.array(ActorId).readonly();
const NonEmptyActorList = z.array(ActorId).min(1).readonly();
const RecipientsByActor = z.record(ActorId, ActorList).readonly();

/** The fields that the headers of both systems have. */
const commonHeaderFields = {
  format: z.literal(TRACE_FORMAT),
  /**
   * The actors of each node, keyed by the node's name. The actors of a node share a process, so their lines
   * are in order. By default, each actor is a node of its own.
   */
  nodes: z.record(z.string().min(1), ActorList).readonly().optional(),
  acceptors: NonEmptyActorList,
  /** The quorums of both phases. The default is majorities. */
  quorums: QuorumSystem.optional(),
  /** The actors to which acceptors send their votes. The default is all learners or replicas. */
  tells: ActorList.optional(),
  /** The actors to which each learner or replica sends its decisions. The default is nobody. */
  announcesTo: RecipientsByActor.default({}),
  /** Whether acceptors may send nacks. */
  nacks: z.boolean().default(true),
  /**
   * When an actor's durable state reaches the disk.
   *
   * - `each-step`: after each step.
   * - `told`: when a line says so with `persisted`. Messages that depend on the state may be sent only after
   *   that line, and a restart continues from the last such line.
   */
  writes: z.enum(['each-step', 'told']).default('each-step'),
};

/** The first line of a trace, which names the system and its actors. */
export const TraceHeader = z
  .discriminatedUnion(
    'system',
    [
      z.strictObject({
        ...commonHeaderFields,
        system: z.literal('paxos'),
        proposers: NonEmptyActorList,
        learners: ActorList.default([]),
      }),
      z.strictObject({
        ...commonHeaderFields,
        system: z.literal('multi-paxos'),
        leaders: NonEmptyActorList,
        replicas: ActorList.default([]),
        /** How far a leader may get ahead of the decided prefix of the log: alpha in "Paxos Made Simple". */
        window: z.int().min(1),
        /** The number of slots until a reconfiguration takes effect. Absent if the acceptors never change. */
        changesAfter: z.int().min(1).optional(),
        /** The initial acceptors. The default is all acceptors. */
        first: NonEmptyActorList.optional(),
        /**
         * The replicated state machine. `store` is that of Synod's nodes. `journal` is the checker's, whose
         * state is the string of all applied writes; it is unrelated to a node's journal on disk.
         */
        machine: z.enum(['key-value', 'journal', 'store']).default('key-value'),
        /**
         * Present if leaders are elected with heartbeats and timeouts. A leader doubles its waiting time
         * after each failed attempt to be elected, and `backOff` is the maximum number of doublings.
         */
        election: z.strictObject({ backOff: z.int().min(0) }).optional(),
        /** Whether replicas reply to clients. */
        replies: z.boolean().default(true),
      }),
    ],
    // The error message also lists raft, which is a valid system although its traces have a schema of their
    // own.
    { error: ({ code }) => (code === 'invalid_union' ? 'expected paxos, multi-paxos or raft' : undefined) },
  )
  .check(({ value, issues }) => {
    if (issues.length === 0) issues.push(...findHeaderIssues(value));
  });
export type TraceHeader = z.infer<typeof TraceHeader>;

/** Returns the learners of a Paxos trace, or the replicas of a Multi-Paxos trace. */
export function learnersOf(header: TraceHeader): readonly ActorId[] {
  return header.system === 'paxos' ? header.learners : header.replicas;
}

/** Returns the proposers of a Paxos trace, or the leaders of a Multi-Paxos trace. */
export function proposersOf(header: TraceHeader): readonly ActorId[] {
  return header.system === 'paxos' ? header.proposers : header.leaders;
}

/**
 * Checks that the fields of a header are consistent with one another, and returns any problems as Zod issues.
 */
function findHeaderIssues(header: TraceHeader) {
  const { acceptors, quorums, tells: voteRecipients = [], announcesTo, nodes } = header;
  const learners = learnersOf(header);
  const allActors = [...acceptors, ...proposersOf(header), ...learners];
  const initialAcceptors = (header.system === 'multi-paxos' && header.first) || [];
  const actorsInNodes = nodes ? Object.values(nodes).flat() : allActors;

  const findMissing = (names: readonly ActorId[], allowed: readonly ActorId[]) =>
    names.find((name) => !allowed.includes(name));
  const findDuplicate = (names: readonly ActorId[]) =>
    names.find((name, index) => names.indexOf(name) !== index);
  /** Returns a list with one issue about the offending `input`, or an empty list if `input` is undefined. */
  const toIssues = (path: (string | number)[], input: unknown, message: string) =>
    input === undefined ? [] : [{ code: 'custom' as const, path, input, message }];

  const quorumIssue =
    quorums && quorumProblem(quorums, acceptors, /* mayBeDisjoint */ false, { suggestFlag: false });
  const referencedLearners = [...voteRecipients, ...Object.keys(announcesTo)];
  const misplacedActor = findMissing(allActors, actorsInNodes) ?? findMissing(actorsInNodes, allActors);
  return [
    ...toIssues([], findDuplicate(allActors), 'expected each actor to have a name of its own'),
    ...(quorumIssue
      ? toIssues(['quorums', ...quorumIssue.path], quorumIssue.input, quorumIssue.message)
      : []),
    ...toIssues(
      ['first'],
      findMissing(initialAcceptors, acceptors),
      `expected names among ${acceptors.join(', ')}`,
    ),
    ...toIssues(
      ['tells'],
      findMissing(referencedLearners, learners),
      `expected names among ${learners.join(', ') || 'the learners, but there are none'}`,
    ),
    ...toIssues(['nodes'], misplacedActor, 'expected each actor in one node, and no other names'),
    ...toIssues(['nodes'], nodes && findDuplicate(actorsInNodes), 'expected each actor in one node'),
  ];
}

/** Some or all fields of an actor's state, keyed by name. */
const StateFields = z.record(z.string(), z.json());

/** Creates the schema of a line after the header, given the schema of the system's messages. */
function createLineSchema<M extends z.ZodType<{ readonly type: string; readonly from: ActorId }>>(
  message: M,
) {
  const lineFields = {
    actor: ActorId,
    /**
     * A timestamp by which the lines of several files are merged. Within a file, only the order of the lines
     * counts.
     */
    time: z.number().optional(),
  };
  const sent = z.array(message).readonly();
  const stepFields = {
    ...lineFields,
    /** The messages that the step sent. If absent, the step may have sent whatever the role allows. */
    sent: sent.optional(),
    /** Some or all fields of the durable state that was on disk before the messages were sent. */
    persisted: StateFields.optional(),
    /** Some or all fields of the actor's state after the step. */
    state: StateFields.optional(),
  };

  return z.discriminatedUnion('event', [
    z.strictObject({ event: z.literal('received'), ...stepFields, message }),
    /** A proposer starts a ballot for a value, or a leader starts a ballot without a value. */
    z.strictObject({ event: z.literal('timed-out'), ...stepFields, value: Value.optional() }),
    /** A leader receives a command from a client that is not an actor of the trace. */
    z.strictObject({ event: z.literal('requested'), ...stepFields, value: Value }),
    /**
     * A leader sends a heartbeat (`heartbeat`) or repeats its requests (`resent`). A replica truncates its
     * log (`truncated`) or requests the decisions that it is missing (`asked`).
     */
    z.strictObject({ event: z.enum(['heartbeat', 'resent', 'truncated', 'asked']), ...stepFields }),
    /** The actor has sent these messages by now. Use this event to record sending separately from a step. */
    z.strictObject({ event: z.literal('sent'), ...lineFields, sent }),
    /** The actor's durable state is on disk by now. The line may list some or all of its fields. */
    z.strictObject({ event: z.literal('persisted'), ...lineFields, persisted: StateFields.optional() }),
    z.strictObject({ event: z.literal('crashed'), ...lineFields }),
    z.strictObject({ event: z.literal('restarted'), ...lineFields, state: StateFields.optional() }),
    /** The actor has learned by now that a value is chosen. A replica also names the slot. */
    z.strictObject({ event: z.literal('learned'), ...lineFields, value: Value, slot: Slot.optional() }),
    /** A replica has applied the log up to `slot` by now. `value` is the value chosen in that slot. */
    z.strictObject({ event: z.literal('applied'), ...lineFields, slot: Slot, value: Value.optional() }),
  ]);
}

// Every kind of message has the same schema for `to`, so it is taken from the first kind.
const optionalRecipients = { to: Message.options[0].shape.to.optional() };

/** Returns a copy of a message schema in which `to` is optional, because a trace may omit recipients. */
function withOptionalRecipients<M>({ options }: z.ZodType<M> & { readonly options: readonly z.ZodObject[] }) {
  const extended = options.map((option) => option.extend(optionalRecipients));
  return z.discriminatedUnion('type', extended as never) as z.ZodType<WithOptionalRecipients<M>>;
}

/** A message whose recipients may be missing. The conditional type applies `Omit` to each union member. */
export type WithOptionalRecipients<M> = M extends unknown
  ? Omit<M, 'to'> & { readonly to?: readonly ActorId[] | undefined }
  : never;

/** A line of a trace of single-decree Paxos. */
export const PaxosTraceLine = createLineSchema(withOptionalRecipients<Message>(Message));
/** A line of a trace of Multi-Paxos. `Log` in the name is the replicated log. */
export const LogTraceLine = createLineSchema(withOptionalRecipients<LogMessage>(LogMessage));

export type TraceMessage = WithOptionalRecipients<Message> | WithOptionalRecipients<LogMessage>;
export type TraceLine = z.infer<typeof PaxosTraceLine> | z.infer<typeof LogTraceLine>;
