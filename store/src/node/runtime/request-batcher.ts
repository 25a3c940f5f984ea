import { client } from '../../../../spec/multi-paxos/full/client.ts';
import type { ClientContext, ClientState } from '../../../../spec/multi-paxos/full/states.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { fire, restart } from '../../../../spec/role.ts';
import { MAX_JSON_CHARS_PER_BYTE } from '../../../../src/support/json.ts';
import type { Clock } from '../contracts/interfaces.ts';
import { type ClusterActors, clientOf } from './actors.ts';
import type { Liveness } from './liveness.ts';
import type { BatchFormat, BatchResult } from './request.ts';
import { backOff, type Settings } from './settings.ts';

type Kind = 'command' | 'query';

/** The commands that a user sends together. They take effect in order. */
interface Request<C, R, F> {
  readonly commands: readonly C[];
  /** The approximate size of the commands. */
  readonly bytes: number;
  /** The expected size of the replies that every replica keeps, which is 0 for a query. */
  readonly keptReplyBytes: number;
  /** The time after which the request may be refused, if it is still queued. */
  readonly deadline: number;
  readonly done: (result: BatchResult<R, F>) => void;
}

/** A client of the log (spec/multi-paxos/full/client.ts), which sends one batch of requests at a time. */
interface Session<C, R, F> {
  readonly kind: Kind;
  readonly context: ClientContext;
  state: ClientState;
  /** The requests in progress. The list is empty while the session is idle. */
  batch: readonly Request<C, R, F>[];
  /** The messages that carry the batch, kept so that they can be sent again. */
  sent: readonly LogMessage[];
  /** The memory that the batch in progress and its replies may take as JSON. */
  inFlightBytes: number;
  /** The time at which the batch was last sent, and how often it has been sent again. */
  sentAt: number;
  retryCount: number;
  /** The time since the batch was first sent, in which a millisecond counts less while the cluster is slow. */
  waitedMs: number;
}

/**
 * A reply with more characters than this should not stay in the replicas' memory, where the last reply to
 * each session is kept. `receive` displaces such a reply with an empty batch.
 */
const LONG_REPLY_CHARS = 2 ** 20;

/**
 * The size of the range of sequence numbers that each start of a node reserves for a session's batches.
 *
 * A node that starts from an older copy of its disk counts a start twice. If it repeated a sequence number, its command
 * would get the stored reply of another command. So each start begins at a random place in its range, and moves on to a
 * later range when it learns of a higher number, below which the replicas and the leader would ignore its requests.
 */
const SEQUENCE_NUMBERS_PER_START = 2 ** 32;

/** While the cluster is slow for a known reason, a batch may take this many times `settings.timeout`. */
const SLOW_TIMEOUT_FACTOR = 12;

interface BatcherParts<C, R, F> {
  readonly format: BatchFormat<C, R>;
  readonly actors: ClusterActors;
  readonly settings: Settings;
  readonly clock: Clock;
  readonly send: (messages: readonly LogMessage[]) => void;
  /** How often the node has started, including this start. */
  readonly starts: number;
  /** See `NodeEnvironment.nonce`. */
  readonly nonce: number;
  /** Returns the highest sequence number that a client of this node is known to have used. */
  readonly findUsedNumber: (client: string) => number;
  /** The size of the batches of one kind in progress at which further batches wait. */
  readonly inFlightBytes: number;
  /** Returns the reason to refuse a request whose turn has come, or undefined if there is no reason. */
  readonly findRefusal: (commands: readonly C[]) => F | undefined;
  /** Called with the approximate size of a batch and its replies, before the batch is encoded. */
  readonly onBatch?: (bytes: number) => void;
}

/**
 * Groups the requests of *users* into batches, and sends each batch to the log as one
 * command or one read.
 *
 * Replicas keep the last reply to each client of the log forever, in order to recognize repeated commands. So
 * users are not clients of the log themselves. They share a few clients with permanent names, here called
 * *sessions*. While all sessions are busy, requests are queued, up to a limit.
 *
 * `C` is the type of the service's commands, `R` that of its replies, and `F` that of its own refusals.
 */
export class RequestBatcher<C, R, F> {
  private readonly parts: BatcherParts<C, R, F>;
  private readonly sessions: readonly Session<C, R, F>[];
  /** The requests that are not yet in a batch. A request that only reads goes into `query`. */
  private readonly queues = { command: [] as Request<C, R, F>[], query: [] as Request<C, R, F>[] };
  /** The totals of all unfinished requests, whether queued or in a batch. */
  private unfinished = { commands: 0, bytes: 0 };
  /** The time of the last reply of each kind. Queued requests do not time out while replies keep coming. */
  private readonly lastReplyAt = { command: Number.NEGATIVE_INFINITY, query: Number.NEGATIVE_INFINITY };
  /** Each session skips to this sequence number when it sends its next batch. */
  private lowestNumber = 0;
  private lastTickAt = Number.POSITIVE_INFINITY;

  constructor(parts: BatcherParts<C, R, F>) {
    const { actors, settings, starts } = parts;
    this.parts = parts;

    const indexes = Array.from({ length: settings.sessions }, (_, index) => index);
    const createSession = (kind: Kind, name: string): Session<C, R, F> => ({
      kind,
      context: { id: clientOf(actors.self, name), leaders: actors.leaders },
      // `number` is the last sequence number used, and `pending` the operation that awaits a reply.
      state: { number: this.firstNumberOf(starts), pending: null },
      batch: [],
      sent: [],
      inFlightBytes: 0,
      sentAt: 0,
      retryCount: 0,
      waitedMs: 0,
    });
    this.sessions = [
      ...indexes.map((index) => createSession('command', `w${index}`)),
      ...indexes.map((index) => createSession('query', `r${index}`)),
    ];
  }

  /** The number and the size of the commands that are queued or in progress. */
  get backlog(): { readonly commands: number; readonly bytes: number } {
    return this.unfinished;
  }

  /**
   * Queues one user's commands for execution in order. Calls `done` once, immediately if the queue is full.
   *
   * @param keptReplyBytes the expected size of the replies, if the commands write
   */
  execute(commands: readonly C[], done: (result: BatchResult<R, F>) => void, keptReplyBytes = 0): void {
    const bytes = this.parts.format.estimateCommandBytes(commands);
    const { queueCommands, queueBytes, timeout } = this.parts.settings;
    const queue = this.queues[commands.every(this.parts.format.isQuery) ? 'query' : 'command'];
    const now = this.parts.clock.now();
    if (
      // A queue whose first request is overdue grows faster than the cluster works.
      (queue[0]?.deadline ?? now) < now ||
      this.unfinished.commands + commands.length > queueCommands ||
      (this.unfinished.bytes > 0 && this.unfinished.bytes + bytes > queueBytes)
    ) {
      done({ refused: { kind: 'queue-full' } });
      return;
    }
    this.unfinished = {
      commands: this.unfinished.commands + commands.length,
      bytes: this.unfinished.bytes + bytes,
    };
    queue.push({ commands, bytes, keptReplyBytes, deadline: now + timeout, done });
  }

  /**
   * Queues a command of the node itself. The command goes to the front of the queue and ignores its limits,
   * so that an overload does not hold it up.
   */
  executeUrgently(command: C, done: (result: BatchResult<R, F>) => void): void {
    const bytes = this.parts.format.estimateCommandBytes([command]);
    this.unfinished = { commands: this.unfinished.commands + 1, bytes: this.unfinished.bytes + bytes };
    const queue = this.queues.command;
    // `tick` expects the deadlines in the queue to be in order.
    const deadline = queue[0]?.deadline ?? this.parts.clock.now() + this.parts.settings.timeout;
    queue.unshift({ commands: [command], bytes, keptReplyBytes: 0, deadline, done });
  }

  /**
   * Hands queued requests to idle sessions. A queue waits as long as it is shorter than some batch in
   * progress. The users of that batch will probably send new requests after their replies, and one large
   * batch costs the nodes less than several small ones.
   */
  sendBatches(): void {
    for (const session of this.sessions) {
      const queueLength = this.queues[session.kind].length;
      const canSend = session.state.pending === null && queueLength > 0 && this.hasRoom(session.kind);
      if (canSend && queueLength >= this.largestBatchSize(session.kind)) this.sendBatch(session);
    }
  }

  private hasRoom(kind: Kind): boolean {
    const bytes = this.sessions.reduce((sum, each) => sum + (each.kind === kind ? each.inFlightBytes : 0), 0);
    return bytes < this.parts.inFlightBytes;
  }

  /** Returns the number of requests in the largest batch of this kind that is in progress. */
  private largestBatchSize(kind: Kind): number {
    return this.sessions.reduce(
      (largest, session) => (session.kind === kind ? Math.max(largest, session.batch.length) : largest),
      0,
    );
  }

  isAwaited(client: string, number: number): boolean {
    return this.sessions.some(
      ({ context, state }) => context.id === client && state.pending !== null && state.number === number,
    );
  }

  /** Completes the requests of the batch that a reply belongs to. Ignores a reply that no session awaits. */
  receive(message: LogMessage): void {
    if (message.type !== 'reply') return;
    const session = this.sessions.find(({ context }) => message.to.includes(context.id));
    // The client role's rule `return` fires only for the first reply to the pending operation.
    if (!session || this.fireClient(session, { type: 'receive', message }).rule !== 'return') return;

    const replies = this.parts.format.decodeReplies(message.reply);
    const { kind } = session;
    this.lastReplyAt[kind] = this.parts.clock.now();
    const batch = this.takeBatch(session);
    const unanswered: Request<C, R, F>[] = [];
    for (const [index, request] of batch.entries()) {
      const requestReplies = replies.splice(0, request.commands.length);
      // The replies to a read may be cut off at a size limit. A request that was cut off is queued again,
      // unless it came first: that request had the whole limit to itself, and would not get more next time.
      if (kind === 'query' && index > 0 && requestReplies.length < request.commands.length)
        unanswered.push(request);
      else this.release(request).done({ replies: requestReplies });
    }
    if (unanswered.length > 0) this.queues[kind] = [...unanswered, ...this.queues[kind]];

    // Replicas keep the last reply to each session. Send an empty batch, whose reply replaces the long reply.
    if (kind === 'command' && message.reply.length > LONG_REPLY_CHARS) this.invoke(session);
  }

  /** Refuses queued requests that have timed out, and resends or gives up batches that have no reply. */
  tick(now: number, liveness: Pick<Liveness, 'isClusterSlow' | 'mayBeLost'>): void {
    const { timeout, retry, heartbeat } = this.parts.settings;
    const elapsedMs = Math.max(0, now - this.lastTickAt);
    this.lastTickAt = now;
    const { isClusterSlow } = liveness;
    // After a long gap, the reply may be waiting in a socket or for a write to disk.
    const countedMs = isClusterSlow
      ? elapsedMs / SLOW_TIMEOUT_FACTOR
      : Math.min(elapsedMs, Math.max(2 * heartbeat, elapsedMs / SLOW_TIMEOUT_FACTOR));
    for (const kind of ['command', 'query'] as const) {
      if (isClusterSlow || this.lastReplyAt[kind] + timeout >= now) continue;
      while ((this.queues[kind][0]?.deadline ?? now) < now)
        this.release(this.queues[kind].shift() as Request<C, R, F>).done({ refused: { kind: 'no-leader' } });
    }
    for (const session of this.sessions) {
      if (session.state.pending === null) continue;
      const { sent, sentAt, retryCount } = session;
      session.waitedMs += countedMs;
      if (session.waitedMs > timeout) this.giveUp(session);
      else if (
        now >= sentAt + backOff(retry, retryCount) &&
        sent.some((message) => liveness.mayBeLost(message, sentAt))
      ) {
        session.retryCount++;
        this.resend(session);
      }
    }
  }

  /** Resends all batches that have no reply. The runtime calls this when the leader changes. */
  resendPending(): void {
    for (const session of this.sessions) if (session.state.pending !== null) this.resend(session);
  }

  /** Fails all unfinished requests, because the node is stopping. */
  stop(): void {
    for (const session of this.sessions) if (session.state.pending !== null) this.giveUp(session);
    for (const queue of Object.values(this.queues))
      for (const request of queue.splice(0)) this.release(request).done({ refused: { kind: 'stopping' } });
  }

  /**
   * Moves as many queued requests as fit, and at least one, into the session's batch, and sends the batch.
   */
  private sendBatch(session: Session<C, R, F>): void {
    const queue = this.queues[session.kind];
    const { batchCommands, batchBytes } = this.parts.settings;
    let commands = 0;
    let bytes = 0;
    let requestCount = 0;
    for (const request of queue) {
      commands += request.commands.length;
      bytes += request.bytes + request.keptReplyBytes;
      if (requestCount > 0 && (commands > batchCommands || bytes > batchBytes)) break;
      requestCount++;
    }

    // A reason to refuse may have arisen while the requests were queued.
    session.batch = queue.splice(0, requestCount).filter((request) => {
      const refused = this.parts.findRefusal(request.commands);
      if (refused) this.release(request).done({ refused });
      return !refused;
    });
    this.parts.onBatch?.(bytes);
    if (session.batch.length > 0) this.invoke(session);
  }

  private firstNumberOf(range: number): number {
    return Math.floor((range + this.parts.nonce / 2) * SEQUENCE_NUMBERS_PER_START);
  }

  /** Sends the session's batch as one operation with a new sequence number. */
  private invoke(session: Session<C, R, F>): void {
    const used = this.parts.findUsedNumber(session.context.id);
    if (this.sessions.every(({ state }) => state.number < used))
      this.lowestNumber = this.firstNumberOf(Math.floor(used / SEQUENCE_NUMBERS_PER_START) + 1);
    if (session.state.number < this.lowestNumber)
      session.state = { ...session.state, number: this.lowestNumber };
    const operation = this.parts.format.encodeCommands(session.batch.flatMap(({ commands }) => commands));
    session.sent = this.fireClient(session, { type: 'invoke', kind: session.kind, operation }).send;
    session.inFlightBytes = session.batch.reduce(
      (sum, { bytes, keptReplyBytes }) => sum + bytes + MAX_JSON_CHARS_PER_BYTE * keptReplyBytes,
      operation.length,
    );
    session.sentAt = this.parts.clock.now();
    this.parts.send(session.sent);
  }

  /** Resends a batch: a command unchanged, and a read with a new sequence number, like a restarted client. */
  private resend(session: Session<C, R, F>): void {
    if (session.kind === 'query') {
      // `restart` forgets the pending operation, and keeps the sequence number.
      session.state = restart(client, session.state);
      this.invoke(session);
    } else {
      session.sentAt = this.parts.clock.now();
      this.parts.send(session.sent);
    }
  }

  /** Fails a batch. A read has had no effect and is refused, but a command may still be decided. */
  private giveUp(session: Session<C, R, F>): void {
    session.state = restart(client, session.state);
    const result: BatchResult<R, F> =
      session.kind === 'query' ? { refused: { kind: 'no-leader' } } : { unknown: { kind: 'no-response' } };
    const requests = this.takeBatch(session).map((request) => this.release(request));
    for (const { done } of requests) done(result);
  }

  /** Removes the batch from a session, and returns the batch's requests. */
  private takeBatch(session: Session<C, R, F>): readonly Request<C, R, F>[] {
    const { batch } = session;
    session.batch = [];
    session.sent = [];
    session.inFlightBytes = 0;
    session.retryCount = 0;
    session.waitedMs = 0;
    return batch;
  }

  /** Subtracts a finished request from the totals, and returns the request. */
  private release(request: Request<C, R, F>): Request<C, R, F> {
    const { commands, bytes } = this.unfinished;
    this.unfinished = { commands: commands - request.commands.length, bytes: bytes - request.bytes };
    return request;
  }

  /** Passes an event to the session's client role, and stores the role's next state. */
  private fireClient(session: Session<C, R, F>, event: Parameters<(typeof client.rules)[string]>[2]) {
    const outcome = fire(client, session.context, session.state, event);
    session.state = outcome.state;
    return outcome;
  }
}
