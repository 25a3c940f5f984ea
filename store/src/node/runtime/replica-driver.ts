import { MAX_DECISIONS_PER_RESPONSE } from '../../../../spec/multi-paxos/full/catch-up.ts';
import type { LogMessage, LogReceive } from '../../../../spec/multi-paxos/message.ts';
import type { Clock } from '../contracts/interfaces.ts';
import type { MessageRouter } from './message-router.ts';
import type { HostedReplica } from './roles.ts';
import { StepInterrupted, type UserMachine } from './user-machine.ts';

interface ReplicaDriverParts {
  readonly replica: HostedReplica;
  readonly router: MessageRouter;
  readonly clock: Clock;
  readonly userMachine: UserMachine | undefined;
  /** How long a user's machine may run before the node attends to its network, disk and timers. */
  readonly turnMs: number;
  /** Returns whether a client still waits for the reply with this sequence number. */
  readonly isAwaited: (client: string, number: number) => boolean;
  /** Called when the replica has applied more of the log, with the duration of that step. */
  readonly onApplied: (durationMs: number) => void;
}

/**
 * Feeds events to the replica role of a node. The driver also parks (queues) each read until the replica has
 * applied the log up to the read's *index*: the slot, named by the leader, up to which the read must see all
 * writes.
 */
export class ReplicaDriver {
  private readonly parts: ReplicaDriverParts;
  /** The latest read of each client. A client has given up its earlier reads. */
  private readonly parkedReads = new Map<string, LogMessage>();
  /** The highest slot that the response to the last catch-up request can contain, if there was one. */
  private requestedUpTo = Number.POSITIVE_INFINITY;
  /** The events that wait for the next turn. */
  private readonly backlog: LogReceive[] = [];
  /** Whether the first event of the backlog has been handled in part. */
  private isInterrupted = false;
  private turnEndsAt = 0;

  constructor(parts: ReplicaDriverParts) {
    this.parts = parts;
  }

  /** Whether a user's machine has more work than fitted into the last turn. */
  get isApplying(): boolean {
    return this.backlog.length > 0;
  }

  /** Starts a turn, and continues with the work that the last turn has left. */
  beginTurn(): void {
    this.turnEndsAt = this.parts.clock.now() + this.parts.turnMs;
    this.handleBacklog();
  }

  /** Asks another node for the decisions that the replica is missing. */
  requestCatchUp(): void {
    const { replica, router } = this.parts;
    this.requestedUpTo = replica.state.applied + MAX_DECISIONS_PER_RESPONSE;
    router.route(replica.handle({ type: 'catch-up' }));
  }

  /** Tells the node's leader role how far the log is decided, without asking another node for anything. */
  announceProgress(): void {
    const { replica, router } = this.parts;
    router.route(replica.handle({ type: 'catch-up' }, ({ type }) => type !== 'ask'));
  }

  /**
   * Truncates the log. The snapshot that the role sends along is dropped, since most peers are not behind.
   */
  truncate(): void {
    const { replica, router } = this.parts;
    router.route(replica.handle({ type: 'truncate' }, ({ type }) => type !== 'snapshot'));
  }

  /** Handles a message, which may let the replica apply more of the log or execute a read. */
  handle(event: LogReceive): void {
    this.backlog.push(event);
    this.handleBacklog();
  }

  private readonly isTurnOver = (): boolean => this.parts.clock.now() > this.turnEndsAt;

  private handleBacklog(): void {
    const { userMachine } = this.parts;
    for (let event = this.backlog[0]; event && !(userMachine && this.isTurnOver()); event = this.backlog[0]) {
      userMachine?.beginStep(this.isTurnOver, /* isRepeated */ this.isInterrupted);
      try {
        this.step(event);
      } catch (error) {
        if (!(error instanceof StepInterrupted)) throw error;
        this.isInterrupted = true;
        return;
      }
      this.isInterrupted = false;
      this.backlog.shift();
    }
  }

  private step(event: LogReceive): void {
    const { replica, router, clock, onApplied } = this.parts;
    const { message } = event;
    const { applied } = replica.state;
    if (message.type === 'read-index') {
      // A client that has asked again would ignore the reply, and the query may be slow.
      if (!this.parts.isAwaited(message.client, message.number)) return;
      if (applied < message.index) {
        this.parkedReads.set(message.client, message);
        return;
      }
      this.parkedReads.delete(message.client);
    }
    const startedAt = clock.now();
    router.route(replica.handle(event));
    if (replica.state.applied === applied) return;

    // If the replica has reached `requestedUpTo` other than by counting votes (`accepted`), the response to
    // its catch-up request was as long as a response can be, so more decisions may be missing. Ask at once:
    // if the replica waited for its timer, the log could grow faster than the replica catches up.
    if (message.type !== 'accepted' && replica.state.applied >= this.requestedUpTo) this.requestCatchUp();
    // This event is still the first of the backlog. The reads have waited longer than the rest.
    const reads = [...this.parkedReads.values()];
    this.parkedReads.clear();
    this.backlog.splice(1, 0, ...reads.map((read) => ({ type: 'receive' as const, message: read })));
    onApplied(clock.now() - startedAt);
  }
}
