import type { ActorId } from '../../../spec/ballot.ts';
import type { LogMessage } from '../../../spec/log/message.ts';
import { durablePart, fire, type Role } from '../../../spec/role.ts';
import type { Observe } from './observe.ts';

/**
 * A role of a node, with its state. Its messages are held back while a durable part of its state is not yet on disk, also those for the
 * node's own roles.
 */
export class Hosted<
  C extends { readonly id: ActorId },
  S extends object,
  E extends { readonly type: string },
> {
  private readonly role: Role<C, S, E, LogMessage>;
  /** The fields of its state that must survive a crash. */
  private readonly fields: readonly (keyof S)[];
  /** The context of the role, with the present nodes. */
  context: C;
  private readonly waits: (message: LogMessage) => boolean;
  private readonly observe: Observe | undefined;
  state: S;
  /** The number of changes of its durable part, and of those on disk. */
  private changes = 0;
  private synced = 0;
  private held: LogMessage[] = [];

  /**
   * @param waits whether the recipient of a message may rely on it after a crash of this node; other messages leave at once
   */
  constructor(
    role: Role<C, S, E, LogMessage>,
    context: C,
    state: S,
    observe?: Observe,
    waits: (message: LogMessage) => boolean = () => true,
  ) {
    this.role = role;
    this.fields = Object.keys(role.durable.shape) as (keyof S)[];
    this.context = context;
    this.state = state;
    this.observe = observe;
    this.waits = waits;
  }

  get id(): ActorId {
    return this.context.id;
  }

  /** Takes an event; returns the messages that may leave at once. Useless messages are dropped, as if they were lost. */
  take(event: E, isUseful?: (message: LogMessage) => boolean): readonly LogMessage[] {
    const before = this.state;
    const { rule, state, send: all } = fire(this.role, this.context, before, event);
    if (rule === null) return [];
    const send = isUseful ? all.filter(isUseful) : all;
    this.state = state;
    if (this.fields.some((field) => before[field] !== state[field])) this.changes++;
    this.observe?.({ actor: this.id, role: this.role.name, rule, event, before, after: state, send: all });
    if (this.changes === this.synced) return send;
    this.held.push(...send.filter(this.waits));
    return send.filter((message) => !this.waits(message));
  }

  /** The durable part of its state. */
  get durable(): Partial<S> {
    return durablePart(this.role, this.state);
  }

  /** Whether a durable part of its state is not on disk. */
  get dirty(): boolean {
    return this.changes > this.synced;
  }

  /** Whether a message waits for a write. */
  get urgent(): boolean {
    return this.held.length > 0;
  }

  /** Called before its state is written. Returns a function to call after that, which releases the waiting messages. */
  writing(): () => readonly LogMessage[] {
    const upTo = this.changes;
    const { held } = this;
    this.held = [];
    return () => {
      this.synced = upTo;
      return held;
    };
  }
}
