import { IntArray } from '../containers/int-array.ts';
import { NumberSets } from '../containers/number-sets.ts';
import { canonical } from '../system/canonical.ts';
import { linksOf } from '../system/links.ts';
import type { Actor, Crash, Envelope, Local, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { Channel, type ChannelPart } from './channel.ts';
import { Interner, TupleInterner } from './interner.ts';
import { View } from './view.ts';

interface LocalRecord<S, M> {
  readonly local: Local<S, M>;
  readonly state: number;
  /** The number of the set. */
  readonly sent: number;
  /** The state before the last write, if a crash may undo it; else -1. */
  readonly unsynced: number;
}

interface ActorTable<S, M extends Envelope, E> {
  readonly actor: Actor<S, M, E>;
  readonly states: Interner<S>;
  readonly locals: LocalRecord<S, M>[];
  readonly sets: NumberSets;
  /** By set: the first local state that has it. */
  readonly firstWith: Map<number, number>;
  /** By state, set of messages sent, and `unsynced` + 1. */
  readonly localIds: TupleInterner;
  readonly views: View<S, M>[];
  /** By recipient. */
  readonly channels: readonly Channel[];
}

/** A renaming, and the numbers of its images: of messages, and by actor of states. */
export interface Images {
  readonly rename: <T>(value: T) => T;
  readonly messages: IntArray;
  readonly states: readonly IntArray[];
}

/** Interns the actors' local states, their messages and their events. */
export class LocalStates<S, M extends Envelope, E> {
  readonly actors: ActorTable<S, M, E>[];
  /** The number of local states, of all actors. */
  localStates = 0;
  /** Called for each part of a channel, once the channel has a message. */
  onOpen: ((recipient: number, part: ChannelPart) => void) | null = null;
  protected readonly messages = new Interner<M>();
  protected readonly events = new Interner<E | Receive<M> | Crash>();
  /** By message: the event of its receipt. */
  protected readonly receipts = new IntArray();
  private readonly tuple = new Int32Array(3);
  private readonly index: Map<string, number>;
  /** The names of the ordered links. */
  private readonly links: ReadonlySet<string>;

  constructor(system: System<S, M, E>) {
    this.links = new Set(linksOf(system).map(({ from, to }) => `${from}->${to}`));
    this.index = new Map(system.actors.map((actor, at) => [actor.name, at]));
    this.actors = system.actors.map((actor, sender) => ({
      actor,
      states: new Interner<S>(),
      locals: [],
      sets: new NumberSets(),
      firstWith: new Map(),
      localIds: new TupleInterner(3),
      views: [],
      channels: system.actors.map(() => new Channel(sender)),
    }));
  }

  actorNumber(name: string, place: string): number {
    const at = this.index.get(name);
    if (at === undefined)
      throw new SystemError(
        `${place}: no actor is named "${name}": expected one of ${[...this.index.keys()].join(', ')}`,
      );
    return at;
  }

  /** Adds a view, also of earlier local states. */
  addView(actor: number, of: (local: Local<S, M>) => unknown): View<S, M> {
    const table = this.tableOf(actor);
    const view = new View<S, M>(of);
    table.views.push(view);
    for (const { local } of table.locals) view.see(local);
    return view;
  }

  /** The number of a local state in which nothing has been sent. */
  initial(actor: number, state: S): number {
    const table = this.tableOf(actor);
    return this.local(table, table.states.id(state), 0, -1);
  }

  /** The number of any local state, reachable or not. */
  numberOf(actor: number, { state, sent }: Local<S, M>): number {
    const table = this.tableOf(actor);
    const messages = sent.map((message) => this.messageId(table.actor.name, message));
    const set = messages.reduce((known, message) => table.sets.with(known, message), 0);
    return this.local(table, table.states.id(state), set, -1);
  }

  /** Whether a crash may undo the last write. */
  losable(actor: number, local: number): boolean {
    return this.actors[actor]?.locals[local]?.unsynced !== -1;
  }

  /** The state that a crash leaves on the actor's disk. */
  keptIn(actor: number, local: number, { lost, lostBy }: Crash): S {
    const { state, unsynced } = this.recordOf(actor, local);
    const isLost = unsynced !== -1 && (lostBy?.includes(this.nameOf(actor)) ?? lost === true);
    return this.tableOf(actor).states.values[isLost ? unsynced : state] as S;
  }

  localsOf(actor: number): number {
    return this.tableOf(actor).locals.length;
  }

  localOf(actor: number, local: number): Local<S, M> {
    return this.recordOf(actor, local).local;
  }

  nameOf(actor: number): string {
    return this.tableOf(actor).actor.name;
  }

  eventNumber(event: E | Receive<M> | Crash): number {
    return this.events.id(event);
  }

  eventOf(number: number): E | Receive<M> | Crash {
    return this.events.values[number] as E | Receive<M> | Crash;
  }

  /** The image of a local state of `actor`, as a local state of `other`. */
  renamed(actor: number, local: number, other: number, { rename, messages, states }: Images): number {
    const from = this.tableOf(actor);
    const table = this.tableOf(other);
    const { state, sent: numbers, unsynced } = this.recordOf(actor, local);
    const message = (id: number) =>
      messages.once(id, () => this.messageId(table.actor.name, rename(this.messages.values[id] as M)));
    const stateImage = (id: number) =>
      (states[actor] as IntArray).once(id, () => table.states.id(rename(from.states.values[id] as S)));
    let sent = 0;
    for (const id of from.sets.members[numbers] as readonly number[])
      sent = table.sets.with(sent, message(id));
    return this.local(table, stateImage(state), sent, unsynced === -1 ? -1 : stateImage(unsynced));
  }

  /** Whether there is an ordered link. */
  protected isLinked(from: string, to: string): boolean {
    return this.links.size > 0 && this.links.has(`${from}->${to}`);
  }

  protected tableOf(actor: number): ActorTable<S, M, E> {
    return this.actors[actor] as ActorTable<S, M, E>;
  }

  protected recordOf(actor: number, local: number): LocalRecord<S, M> {
    return this.tableOf(actor).locals[local] as LocalRecord<S, M>;
  }

  protected messageId(sender: string, message: M): number {
    checkEnvelope(sender, message);
    const id = this.messages.id(message);
    if (id < this.receipts.length) return id;
    const place = `a message of ${sender}`;
    const { channels, locals } = this.tableOf(this.actorNumber(sender, place));
    for (const name of message.to) {
      const channel = channels[this.actorNumber(name, place)] as Channel;
      if (!this.isLinked(sender, name)) channel.add(id, locals.length);
    }
    this.receipts.push(this.events.id({ type: 'receive', message: this.messages.values[id] as M }));
    return id;
  }

  protected local(table: ActorTable<S, M, E>, state: number, sent: number, unsynced: number): number {
    const { tuple } = this;
    tuple[0] = state;
    tuple[1] = sent;
    tuple[2] = unsynced + 1;
    const id = table.localIds.id(tuple);
    if (id === table.locals.length) this.addLocal(table, state, sent, unsynced);
    return id;
  }

  private addLocal(table: ActorTable<S, M, E>, state: number, sent: number, unsynced: number): void {
    const first = table.firstWith.get(sent);
    if (first !== undefined)
      for (const { parts } of table.channels)
        for (const { outboxes } of parts) outboxes.push(outboxes.data[first] as number);
    // Its parts are frozen already.
    const local = Object.freeze({
      state: table.states.values[state] as S,
      sent:
        first === undefined
          ? this.addSent(table, sent)
          : (table.locals[first] as LocalRecord<S, M>).local.sent,
    });
    this.localStates += 1;
    table.locals.push({ local, state, sent, unsynced });
    for (const view of table.views) view.see(local);
  }

  /** Adds the outboxes of the first local state with a set of messages; returns these in canonical order. */
  private addSent(table: ActorTable<S, M, E>, sent: number): readonly M[] {
    const { values } = this.messages;
    const messages = table.sets.members[sent] as readonly number[];
    table.firstWith.set(sent, table.locals.length);
    table.channels.forEach((channel, recipient) => {
      const { parts } = channel;
      for (const part of parts) part.outboxes.push(part.outboxOf(messages));
      if (channel.opened === 0 && parts.every(({ outboxes }) => outboxes.get(table.locals.length) === 0))
        return;
      while (channel.opened < parts.length) this.onOpen?.(recipient, parts[channel.opened++] as ChannelPart);
    });
    const byText = [...messages].sort((a, b) => (this.messages.textOf(a) < this.messages.textOf(b) ? -1 : 1));
    return Object.freeze(byText.map((message) => values[message] as M));
  }
}

function checkEnvelope(sender: string, message: Envelope): void {
  const { from, to } = Object(message) as Partial<Envelope>;
  const problem =
    from !== sender
      ? `a message whose sender is ${from === undefined ? 'not given' : canonical(from)}`
      : !Array.isArray(to) || to.some((name, at) => at > 0 && name <= to[at - 1])
        ? 'a message whose recipients are not a sorted set'
        : undefined;
  if (problem) throw new SystemError(`${sender} sends ${problem}: ${canonical(message)}`);
}
