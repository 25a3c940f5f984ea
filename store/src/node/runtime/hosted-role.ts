import type { ActorId } from '../../../../spec/ballot.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { durablePart, fire, type Role } from '../../../../spec/role.ts';
import { pushAll } from '../../../../src/support/collections.ts';
import type { RoleTransitionListener } from './observe.ts';

/**
 * One role of a node together with its current state.
 *
 * While a change of the durable part of the state is not yet on disk, the role's outgoing messages are held
 * back, including messages to the other roles of the same node. `StateWriter` releases them after the write.
 * Only messages for which `needsSync` returns false leave at once.
 */
export class HostedRole<
  C extends { readonly id: ActorId },
  S extends object,
  E extends { readonly type: string },
> {
  private readonly role: Role<C, S, E, LogMessage>;
  /** The fields of the state that must survive a crash. */
  private readonly durableFields: readonly (keyof S)[];
  /**
   * The actor's settings, such as its id and its peers. The context is replaced when the membership changes.
   */
  context: C;
  private readonly needsSync: (message: LogMessage) => boolean;
  private readonly observe: RoleTransitionListener;
  state: S;
  /** The number of transitions that have changed the durable fields. */
  private changeCount = 0;
  /** How many of those changes are on disk. */
  private syncedCount = 0;
  /** The messages that wait for the next write. */
  private held: LogMessage[] = [];
  /** The messages that wait for the write in progress. */
  private heldInWrite: readonly LogMessage[] = [];

  /**
   * @param needsSync returns whether the recipient may rely on a message even after a crash of this node.
   * Such a message waits for the disk; other messages leave at once.
   */
  constructor(
    role: Role<C, S, E, LogMessage>,
    context: C,
    state: S,
    observe: RoleTransitionListener,
    needsSync: (message: LogMessage) => boolean = () => true,
  ) {
    this.role = role;
    this.durableFields = Object.keys(role.durable.shape) as (keyof S)[];
    this.context = context;
    this.state = state;
    this.observe = observe;
    this.needsSync = needsSync;
  }

  get id(): ActorId {
    return this.context.id;
  }

  /**
   * Passes an event to the role, and returns the messages that may leave at once. Messages that `isUseful`
   * rejects are dropped, as if the network had lost them.
   */
  handle(event: E, isUseful?: (message: LogMessage) => boolean): readonly LogMessage[] {
    const before = this.state;
    const { rule, state, send: produced } = fire(this.role, this.context, before, event);
    // No rule has fired, so the role ignores the event.
    if (rule === null) return [];

    const send = isUseful ? produced.filter(isUseful) : produced;
    this.state = state;
    if (this.durableFields.some((field) => before[field] !== state[field])) this.changeCount++;
    this.observe({ actor: this.id, rule, event, after: state, send: produced });

    if (this.changeCount === this.syncedCount) return send;
    pushAll(this.held, send.filter(this.needsSync));
    return send.filter((message) => !this.needsSync(message));
  }

  /** The part of the state that must survive a crash. */
  get durableState(): Partial<S> {
    return durablePart(this.role, this.state);
  }

  /** Whether the durable part of the state has changes that are not on disk. */
  get isDirty(): boolean {
    return this.changeCount > this.syncedCount;
  }

  /** Whether any message is waiting for the next write. */
  get hasHeldMessages(): boolean {
    return this.held.length > 0;
  }

  /** Returns whether a message to an actor is waiting for the disk. */
  holdsMessageTo(actor: ActorId): boolean {
    return [...this.held, ...this.heldInWrite].some(({ to }) => to.includes(actor));
  }

  /**
   * Marks the start of a write of the current state. Returns a function to call when the write is on disk,
   * which returns the messages that were waiting for the write.
   */
  startWrite(): () => readonly LogMessage[] {
    const changesInWrite = this.changeCount;
    const { held } = this;
    this.held = [];
    this.heldInWrite = held;
    return () => {
      this.heldInWrite = [];
      this.syncedCount = changesInWrite;
      return held;
    };
  }
}
