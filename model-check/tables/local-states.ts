import { IntArray } from '../containers/int-array.ts';
import { IntSetInterner } from '../containers/number-sets.ts';
import { canonical } from '../json/canonical.ts';
import { linksOf } from '../system/links.ts';
import type { Actor, Crash, Envelope, Local, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { Channel, type ChannelPart } from './channel.ts';
import { createStateInterner, Interner, TupleInterner } from './interner.ts';
import type { SentHistory } from './sent-history.ts';
import type { Tuning } from './tuning.ts';
import { ViewTable } from './view.ts';

/** One local state of an actor, and the ids of its components. */
interface LocalRecord<S, M> {
  readonly local: Local<S, M>;
  /** The messages in the set `sent`, sorted by canonical JSON. */
  readonly messages: readonly M[];
  /** The id of the actor's variables in `ActorTable.states`. */
  readonly state: number;
  /** The id of the set of sent messages in `ActorTable.sentSets`. */
  readonly sent: number;
  /** The id of the state before the last write if a crash may undo that write, or else -1. */
  readonly unsynced: number;
}

/** The interned states and local states of one actor. */
interface ActorTable<S, M extends Envelope, E> {
  readonly actor: Actor<S, M, E>;
  readonly index: number;
  /** The values of the actor's variables. */
  readonly states: Interner<S>;
  /** The local states, indexed by id. */
  readonly locals: LocalRecord<S, M>[];
  /** The id of the state, indexed by the id of the local state. */
  readonly stateIds: IntArray;
  /**
   * The sets of sent messages. Id 0 is the empty set. `with` returns the id of a set with one more message,
   * and `members` lists the message ids of each set.
   */
  readonly sentSets: IntSetInterner;
  /** The id of the first local state with each set of sent messages, keyed by the id of the set. */
  readonly firstLocalBySentSet: Map<number, number>;
  /** 1 plus the id of the first local state with each state, indexed by state. Many states have no other. */
  readonly firstLocalByState: IntArray;
  /** Interns all other local states as (`state`, `sent`, `unsynced` + 1). */
  readonly laterLocals: TupleInterner;
  /** The id of the local state, indexed by the id from `laterLocals`. */
  readonly laterLocalIds: IntArray;
  readonly views: ViewTable<S, M>[];
  /** The channels from this actor, indexed by recipient. */
  readonly channels: readonly Channel[];
}

/** A renaming of interchangeable names, for symmetry reduction, with caches of its results. */
export interface RenamingCache {
  readonly rename: <T>(value: T) => T;
  /** The id of the renamed message, indexed by the id of the original message. */
  readonly messages: IntArray;
  /** The id of the renamed state, indexed by the original actor and then by the id of the original state. */
  readonly states: readonly IntArray[];
}

/**
 * Interns the local states, messages and events of all actors, so that the search can work on integers. It
 * also keeps the views and the outboxes up to date as local states are added.
 *
 * `actor` is the index of an actor, and `localId` is the id of one of its local states. A *state* here is
 * only the actor's variables, without the sent messages. Each actor has its own ids for states and local
 * states, while the ids of messages and events are common to all actors.
 */
export class LocalStates<S, M extends Envelope, E> {
  readonly actors: ActorTable<S, M, E>[];
  /** The total number of local states of all actors. */
  totalLocalStates = 0;
  /** Called once for each part of a channel, but not before the channel has a message in some outbox. */
  onPartOpened: ((recipient: number, part: ChannelPart) => void) | null = null;
  readonly messages: Interner<M>;
  /** The index of the actor that sends a message, indexed by the id of the message. */
  readonly senders: IntArray;
  protected readonly events: Interner<E | Receive<M> | Crash>;
  /** The id of the event that receives a message, indexed by the id of the message. */
  readonly receiveEventIds: IntArray;
  /** Present if dead messages are forgotten. Local states then keep only some sent messages, and have no outboxes. */
  private readonly history: SentHistory<M> | undefined;
  /** A reusable buffer for lookups in `laterLocals`. */
  private readonly scratchTuple = new Int32Array(3);
  private readonly indexByName: Map<string, number>;
  /** The names of the ordered links, as `from->to`. */
  private readonly links: ReadonlySet<string>;

  /**
   * @param previous tables of the same actors, whose ids of states, messages and events stay valid
   * @param knownStates the states of an earlier search of the same actors, whose ids stay valid
   */
  constructor(
    system: System<S, M, E>,
    tuning: Tuning,
    history?: SentHistory<M>,
    previous?: LocalStates<S, M, E>,
    knownStates = previous?.actors.map(({ states }) => states),
  ) {
    this.history = history;
    if (!previous) history?.forgetMessageIds();
    this.messages = previous?.messages ?? new Interner();
    this.senders = previous?.senders ?? new IntArray();
    this.events = previous?.events ?? new Interner();
    this.receiveEventIds = previous?.receiveEventIds ?? new IntArray();
    this.links = new Set(linksOf(system).map(({ from, to }) => `${from}->${to}`));
    this.indexByName = new Map(system.actors.map((actor, index) => [actor.name, index]));
    this.actors = system.actors.map((actor, sender) => ({
      actor,
      index: sender,
      states: knownStates?.[sender] ?? createStateInterner<S>(),
      locals: [],
      stateIds: new IntArray(),
      sentSets: new IntSetInterner(),
      firstLocalBySentSet: new Map(),
      firstLocalByState: new IntArray(),
      laterLocals: new TupleInterner(/* width */ 3),
      laterLocalIds: new IntArray(),
      views: [],
      channels: history ? [] : system.actors.map(() => new Channel(sender, tuning)),
    }));
  }

  /**
   * Returns the index of the actor with this name.
   *
   * @throws SystemError that starts with `context` if there is no such actor
   */
  actorIndex(name: string, context: string): number {
    const index = this.indexByName.get(name);
    if (index === undefined)
      throw new SystemError(
        `${context}: no actor is named "${name}": expected one of ${[...this.indexByName.keys()].join(', ')}`,
      );
    return index;
  }

  /** Registers a view of an actor. The returned table covers all present and future local states. */
  addView(actor: number, computeView: (local: Local<S, M>, localId: number) => unknown): ViewTable<S, M> {
    const table = this.tableOf(actor);
    const view = new ViewTable<S, M>(computeView);
    table.views.push(view);
    for (const { local } of table.locals) view.add(local);
    return view;
  }

  /** Returns the id of the local state with these variables and no sent messages. */
  internInitial(actor: number, state: S): number {
    const table = this.tableOf(actor);
    return this.internComponents(table, table.states.id(state), /* sent */ 0, /* unsynced */ -1);
  }

  /** Interns any local state, reachable or not, and returns its id. */
  internLocal(actor: number, { state, sent }: Local<S, M>): number {
    const table = this.tableOf(actor);
    const messages = sent.map((message) => this.internMessage(table.actor.name, message));
    // Add the messages one by one to the empty set, whose id is 0.
    const set = messages.reduce((setId, message) => table.sentSets.with(setId, message), 0);
    return this.internComponents(table, table.states.id(state), set, /* unsynced */ -1);
  }

  /** Returns whether a crash may undo the actor's last write. */
  canLoseWrite(actor: number, localId: number): boolean {
    return this.actors[actor]?.locals[localId]?.unsynced !== -1;
  }

  /** Returns the state that is on the actor's disk after a crash, which may have lost the last write. */
  stateOnDisk(actor: number, localId: number, { lost, lostBy }: Crash): S {
    const { state, unsynced } = this.recordOf(actor, localId);
    // `lostBy` names the actors that lose their last write. An actor that crashes alone has only `lost`.
    const isLost = unsynced !== -1 && (lostBy?.includes(this.nameOf(actor)) ?? lost === true);
    return this.tableOf(actor).states.values[isLost ? unsynced : state] as S;
  }

  /** Returns the number of local states that an actor has so far. */
  localCount(actor: number): number {
    return this.tableOf(actor).locals.length;
  }

  localOf(actor: number, localId: number): Local<S, M> {
    return this.recordOf(actor, localId).local;
  }

  /** Returns the sent messages that a local state keeps, without counting as a read of them. */
  keptMessagesOf(actor: number, localId: number): readonly M[] {
    return this.recordOf(actor, localId).messages;
  }

  /** Returns the id of the actor's variables in a local state. */
  stateIdOf(actor: number, localId: number): number {
    return this.tableOf(actor).stateIds.data[localId]!;
  }

  /** Interns an actor's variables after a step from a local state. Most steps return the very same object. */
  internNextState(actor: number, localId: number, next: S): number {
    const { local, state } = this.recordOf(actor, localId);
    return next === local.state ? state : this.tableOf(actor).states.id(next, local.state);
  }

  nameOf(actor: number): string {
    return this.tableOf(actor).actor.name;
  }

  internEvent(event: E | Receive<M> | Crash): number {
    return this.events.id(event);
  }

  eventOf(id: number): E | Receive<M> | Crash {
    return this.events.values[id] as E | Receive<M> | Crash;
  }

  /** Renames a local state of `actor`, and returns the id of the result as a local state of `targetActor`. */
  renameLocal(actor: number, localId: number, targetActor: number, cache: RenamingCache): number {
    const target = this.tableOf(targetActor);
    const { state, sent: sentSetId, unsynced } = this.recordOf(actor, localId);
    const renameState = (id: number) => this.renameState(actor, id, targetActor, cache);
    let sent = 0;
    for (const id of this.tableOf(actor).sentSets.members[sentSetId]!)
      sent = this.withMessage(target, sent, this.renameMessage(id, targetActor, cache));
    return this.internComponents(
      target,
      renameState(state),
      sent,
      unsynced === -1 ? -1 : renameState(unsynced),
    );
  }

  /** Renames the variables of `actor`, and returns the id of the result as a state of `targetActor`. */
  renameState(actor: number, state: number, targetActor: number, { rename, states }: RenamingCache): number {
    return states[actor]!.getOrCompute(state, () =>
      this.tableOf(targetActor).states.id(rename(this.tableOf(actor).states.values[state] as S)),
    );
  }

  /** Renames a message, and returns the id of the result, which `targetSender` sends. */
  renameMessage(message: number, targetSender: number, { rename, messages }: RenamingCache): number {
    return messages.getOrCompute(message, () =>
      this.internMessage(this.nameOf(targetSender), rename(this.messages.values[message]!)),
    );
  }

  /** Returns whether there is an ordered link from one actor to another. */
  isLinked(from: string, to: string): boolean {
    return this.links.size > 0 && this.links.has(`${from}->${to}`);
  }

  /** Returns the id of an actor's set of sent messages after it has sent one more. */
  protected withMessage(table: ActorTable<S, M, E>, sent: number, message: number): number {
    const kept =
      this.history?.representativeOf(table.index, message, this.messages.values[message]!) ?? message;
    return kept === -1 ? sent : table.sentSets.with(sent, kept);
  }

  protected tableOf(actor: number): ActorTable<S, M, E> {
    return this.actors[actor]!;
  }

  protected recordOf(actor: number, localId: number): LocalRecord<S, M> {
    return this.tableOf(actor).locals[localId]!;
  }

  /**
   * Validates and interns a message. A new message is added to the channel to each recipient, except for the
   * recipients that an ordered link connects to the sender.
   */
  internMessage(sender: string, message: M): number {
    checkEnvelope(sender, message);
    const id = this.messages.id(message);
    // Each known message already has its receive event, and is in its channels.
    if (id < this.receiveEventIds.length) return id;

    const context = `a message of ${sender}`;
    const { channels, locals, index } = this.tableOf(this.actorIndex(sender, context));
    for (const name of message.to) {
      const channel = channels[this.actorIndex(name, context)];
      if (!this.isLinked(sender, name)) channel?.add(id, locals.length);
    }
    this.senders.push(index);
    this.receiveEventIds.push(this.events.id({ type: 'receive', message: this.messages.values[id]! }));
    return id;
  }

  /**
   * Returns the id of the local state with these components, and adds the local state if it is new. The
   * components are ids, as in `LocalRecord`.
   */
  protected internComponents(
    table: ActorTable<S, M, E>,
    state: number,
    sent: number,
    unsynced: number,
  ): number {
    const { locals, firstLocalByState, laterLocals, laterLocalIds } = table;
    const firstId = firstLocalByState.get(state) - 1;
    if (firstId === -1) firstLocalByState.put(state, locals.length + 1);
    else {
      const first = locals[firstId]!;
      if (first.sent === sent && first.unsynced === unsynced) return firstId;
      const { scratchTuple: tuple } = this;
      tuple[0] = state;
      tuple[1] = sent;
      tuple[2] = unsynced + 1;
      const index = laterLocals.id(tuple);
      if (index < laterLocalIds.length) return laterLocalIds.data[index]!;
      laterLocalIds.push(locals.length);
    }
    this.addLocal(table, state, sent, unsynced);
    return locals.length - 1;
  }

  private addLocal(table: ActorTable<S, M, E>, state: number, sent: number, unsynced: number): void {
    // Outboxes depend only on the set of sent messages, so copy them if an earlier local state has that set.
    const firstWithSameSet = table.firstLocalBySentSet.get(sent);
    if (firstWithSameSet !== undefined)
      for (const { parts } of table.channels)
        for (const { outboxes } of parts) outboxes.push(outboxes.data[firstWithSameSet]!);

    const messages =
      firstWithSameSet === undefined
        ? this.addSentSet(table, sent)
        : table.locals[firstWithSameSet]!.messages;
    const variables = table.states.values[state] as S;
    // A shallow freeze is enough, because the state and the messages are already frozen.
    const local =
      this.history?.createLocal(table.index, variables, messages) ??
      Object.freeze({ state: variables, sent: messages });
    this.totalLocalStates += 1;
    table.stateIds.push(state);
    table.locals.push({ local, messages, state, sent, unsynced });
    for (const view of table.views) view.add(local);
  }

  /**
   * Appends the outboxes for the first local state that has this set of sent messages, and *opens* the new
   * parts of each channel that is in use, which makes them step sources. Returns the messages, sorted by
   * canonical JSON.
   */
  private addSentSet(table: ActorTable<S, M, E>, sent: number): readonly M[] {
    const { values } = this.messages;
    const messages = table.sentSets.members[sent]!;
    table.firstLocalBySentSet.set(sent, table.locals.length);
    table.channels.forEach((channel, recipient) => {
      const { parts } = channel;
      for (const part of parts) part.outboxes.push(part.outboxOf(messages));
      // A channel is not in use until one of its outboxes has a message.
      if (
        channel.openedPartCount === 0 &&
        parts.every(({ outboxes }) => outboxes.get(table.locals.length) === 0)
      )
        return;
      while (channel.openedPartCount < parts.length)
        this.onPartOpened?.(recipient, parts[channel.openedPartCount++]!);
    });
    const byText = [...messages].sort((a, b) => (this.messages.textOf(a) < this.messages.textOf(b) ? -1 : 1));
    return Object.freeze(byText.map((message) => values[message]!));
  }
}

/** Throws a `SystemError` unless a message has the right sender and a sorted set of recipients. */
function checkEnvelope(sender: string, message: Envelope): void {
  const { from, to } = Object(message) as Partial<Envelope>;
  const problem =
    from !== sender
      ? `a message whose "from" is ${from === undefined ? 'missing' : canonical(from)}`
      : !Array.isArray(to) || to.some((name, index) => index > 0 && name <= to[index - 1])
        ? 'a message whose "to" is not a sorted list without duplicates'
        : undefined;
  if (problem) throw new SystemError(`${sender} sends ${problem}: ${canonical(message)}`);
}
