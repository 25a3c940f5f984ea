import { IntArray } from '../containers/int-array.ts';
import { RowTable } from '../containers/row-table.ts';
import type { ReplayLog } from '../gateway/replay-log.ts';
import type { ActionEvent, Break, Crash, Envelope, LocalStep, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { ChannelPart } from './channel.ts';
import { TupleInterner } from './interner.ts';
import { type KnownOutcomes, Outcomes } from './outcomes.ts';
import type { SentHistory } from './sent-history.ts';
import { BREAK_EFFECT, CRASH_EFFECT, type Effect, SENDS_NOTHING, Transition } from './transition.ts';
import { DEFAULT_TUNING } from './tuning.ts';

export type { Transition };

/** The memoized transitions of one actor. A `RowTable` returns -1 for a missing key. */
interface ActorMemo<M> {
  /** The transition id, keyed by the ids of a local state and an event. */
  readonly transitionIds: RowTable;
  /**
   * Interns the actor's parts in actions as (local state, event, next local state). The next local state
   * belongs to the key because it also depends on the other actors of the action.
   */
  readonly actionParts: TupleInterner;
  /** The transition id, indexed by the id from `actionParts`. */
  readonly actionTransitions: IntArray;
  /** The effect of the actor's part in an action, indexed by event id. */
  readonly actionEffects: Effect<M>[];
}

/**
 * Called once for each transition that is enabled in a reachable state, including self-loops, which leave the
 * local state unchanged. Returns whether transition lists must include the transition even if it is a self-loop.
 */
type TransitionListener<S, M, E> = (transition: Transition<S, M, E>) => boolean;

/**
 * Tabulates the transitions of the actors. Each transition that is enabled in a reachable state gets an id.
 *
 * The methods that build a transition list store it in `lists` and return its offset. The lists omit
 * self-loops, unless the listener asks to keep them.
 */
export class Tabulation<S, M extends Envelope, E> extends Outcomes<S, M, E> {
  // The transitions are stored as columns, indexed by transition id, because there are too many to allocate
  // an object for each.
  /** The index of the actor that takes each transition. */
  readonly actorIndexes = new IntArray();
  /** The id of the local state after each transition. */
  readonly targetLocals = new IntArray();
  private readonly sourceLocals = new IntArray();
  private readonly eventIds = new IntArray();
  private readonly effects: Effect<M>[] = [];
  /**
   * All transition lists, concatenated. Each list is its length followed by its transition ids. Offset 0 holds the
   * empty list.
   */
  readonly lists = new IntArray();
  /**
   * The number of distinct pairs of local state and event for which each rule fired, keyed by the rule's
   * name. The crashes of the stubs of receive-only actors are not counted.
   */
  readonly firingCounts = new Map<string, number>();
  readonly replayLog: ReplayLog | null;
  private readonly memos: readonly ActorMemo<M>[];
  private readonly listener: TransitionListener<S, M, E>;
  /** 1 if transition lists include the transition, or else 0, indexed by transition id. */
  private readonly listed = new IntArray();
  /** A reusable buffer for lookups in `actionParts`. */
  private readonly actionKey = new Int32Array(3);

  constructor(
    system: System<S, M, E>,
    listener: TransitionListener<S, M, E>,
    replayLog: ReplayLog | null,
    tuning = DEFAULT_TUNING,
    forgetting?: { readonly history: SentHistory<M>; readonly previous: Tabulation<S, M, E> | undefined },
    known?: KnownOutcomes<S, M, E>,
  ) {
    super(system, tuning, forgetting?.history, forgetting?.previous, known);
    this.listener = listener;
    // Store the empty list at offset 0.
    this.lists.push(0);
    this.replayLog = replayLog;
    this.memos = system.actors.map(() => ({
      transitionIds: new RowTable(),
      actionParts: new TupleInterner(/* width */ 3),
      actionTransitions: new IntArray(),
      actionEffects: [],
    }));
  }

  /** Builds the object form of a transition from the columns. */
  transitionOf(id: number): Transition<S, M, E> {
    const actor = this.actorIndexes.data[id]!;
    const from = this.sourceLocals.data[id]!;
    const to = this.targetLocals.data[id]!;
    const event = this.eventIds.data[id]!;
    return new Transition(this, actor, from, to, event, this.effectOf(id));
  }

  changesLocal(id: number): boolean {
    return this.sourceLocals.data[id] !== this.targetLocals.data[id];
  }

  /** Returns whether a transition changes the actor's variables. */
  changesState(id: number): boolean {
    const actor = this.actorIndexes.data[id]!;
    return (
      this.stateIdOf(actor, this.sourceLocals.get(id)) !== this.stateIdOf(actor, this.targetLocals.get(id))
    );
  }

  effectOf(id: number): Effect<M> {
    return this.effects[id]!;
  }

  /**
   * Returns the canonical JSON of a transition's event. Sorting by this key orders steps independently of the
   * order in which they were discovered.
   */
  sortKeyOf(id: number): string {
    return this.events.textOf(this.eventIds.data[id]!);
  }

  /** Returns the messages that a transition sends on the unordered network, whether they are new or not. */
  messagesSentBy(id: number): M[] {
    const { messages, repeatedMessages = messages } = this.effectOf(id);
    return repeatedMessages.map((message) => this.messages.values[message]!);
  }

  /** Returns the messages that a transition sends and that the actor had not sent before. */
  newMessagesOf(id: number): M[] {
    const actor = this.actorIndexes.data[id]!;
    const { sent } = this.recordOf(actor, this.sourceLocals.data[id]!);
    const before = this.tableOf(actor).sentSets.members[sent]!;
    const added = this.effectOf(id).messages.filter((message) => !before.includes(message));
    return added.map((message) => this.messages.values[message]!);
  }

  /** Builds the transition list for the internal events of an actor. */
  buildInternalList(actor: number, localId: number): number {
    return this.buildEventList(actor, localId, this.internalEventsOf(actor, localId));
  }

  /**
   * Builds the transition list in which `actor` receives one of the messages of an outbox.
   * Messages that have no effect in this local state are marked as ignored in the part. A stub ignores all
   * messages.
   */
  buildDeliveryList(actor: number, localId: number, part: ChannelPart, outbox: number): number {
    const { stub } = this.tableOf(actor).actor;
    const transitions: number[] = [];
    for (const message of part.messagesIn(outbox)) {
      const countBefore = transitions.length;
      if (!stub) this.appendDeliveries(actor, localId, message, transitions);
      if (transitions.length === countBefore) part.ignore?.(localId, message);
    }
    return this.storeList(transitions);
  }

  /** Builds the transition list in which `actor` receives one of the messages with these ids. */
  buildLiveDeliveryList(actor: number, localId: number, messages: readonly number[]): number {
    const transitions: number[] = [];
    for (let index = 0; index < messages.length; index++)
      this.appendDeliveries(actor, localId, messages[index]!, transitions);
    return this.storeList(transitions);
  }

  /** Appends the listed transitions in which an actor receives the message with this id. */
  private appendDeliveries(actor: number, localId: number, message: number, transitions: number[]): void {
    const event = this.receiveEventIds.data[message]!;
    // An event with a choice has no transition of its own.
    const known = this.memoOf(actor).transitionIds.get(localId, event);
    if (known === -1) {
      for (const id of this.deliveriesFor(actor, localId, event)) if (this.isListed(id)) transitions.push(id);
    } else if (this.isListed(known)) transitions.push(known);
  }

  /** Builds the transition list in which `actor` receives one of these messages from a link, if it is ready. */
  buildLinkDeliveryList(actor: number, localId: number, messages: readonly M[]): number {
    const accepted = messages.filter((message) => this.accepts(actor, localId, message));
    return this.storeListed(
      accepted.flatMap((message) =>
        this.deliveriesFor(actor, localId, this.events.id({ type: 'receive', message })),
      ),
    );
  }

  /** Returns the transitions for a receive event: one for each way in which the actor can handle the message. */
  deliveriesFor(actor: number, localId: number, event: number): readonly number[] {
    const choiceEvents = this.choiceEventsOf(actor, localId, event);
    if (!choiceEvents) return [this.transitionFor(actor, localId, event)];
    return choiceEvents.map((choiceEvent) => this.transitionFor(actor, localId, choiceEvent));
  }

  /** Returns whether an actor is ready to receive a message from an ordered link. */
  accepts(actor: number, localId: number, message: M): boolean {
    return this.actors[actor]?.actor.accepts?.(this.localOf(actor, localId).state, message) ?? true;
  }

  /** Builds the transition list for the breaks or losses of a link, which count as steps of the sender. */
  buildBreakList(actor: number, localId: number, breaks: readonly Break[]): number {
    return this.storeListed(
      breaks.map((linkBreak) => {
        const event = this.events.id(linkBreak as E);
        const cached = this.memoOf(actor).transitionIds.get(localId, event);
        return cached === -1 ? this.addTransition(actor, localId, localId, event, BREAK_EFFECT) : cached;
      }),
    );
  }

  /**
   * Returns the transition id for an actor's part in an action. The action supplies the new `state`, so the
   * transition function is not called.
   *
   * @param isNew whether the caller knows that it has not asked for this transition before
   */
  actionTransition(actor: number, localId: number, state: number, event: number, isNew: boolean): number {
    const effect = this.memoOf(actor).actionEffects[event] ?? this.addActionEffect(actor, event);
    const to = this.localAfter(actor, localId, state, effect.messages);
    if (isNew) return this.addTransition(actor, localId, to, event, effect);
    const { actionParts, actionTransitions } = this.memoOf(actor);
    const { actionKey } = this;
    actionKey[0] = localId;
    actionKey[1] = event;
    actionKey[2] = to;
    const id = actionParts.id(actionKey);
    if (id === actionTransitions.length)
      actionTransitions.push(this.addTransition(actor, localId, to, event, effect));
    return actionTransitions.data[id]!;
  }

  private addActionEffect(actor: number, event: number): Effect<M> {
    const { name, actors, send = [] } = this.eventOf(event) as ActionEvent;
    const sender = this.nameOf(actor);
    const { messages, repeatedMessages, queued } =
      sender === actors[0] && send.length > 0
        ? this.internSends(sender, send as readonly M[])
        : SENDS_NOTHING;
    // A spread would give each effect a hidden class of its own, which slows down all code that reads effects.
    const effect = { rule: name, messages, repeatedMessages, queued, crash: false, action: true };
    this.memoOf(actor).actionEffects[event] = effect;
    return effect;
  }

  /** Builds the transition list in which an actor handles one of the given events. */
  buildEventList(actor: number, localId: number, events: readonly E[]): number {
    if (events.length === 0) return 0;
    const transitions: number[] = [];
    // Transition ids are consecutive, so the ids of new transitions ascend, and need no test for duplicates.
    let isAscending = true;
    let previous = -1;
    for (let index = 0; index < events.length; index++) {
      const id = this.transitionFor(actor, localId, this.events.id(events[index] as E));
      isAscending &&= id > previous;
      previous = id;
      if (this.isListed(id)) transitions.push(id);
    }
    return this.storeList(isAscending ? transitions : [...new Set(transitions)]);
  }

  /** Returns the transition id for an actor's part in the crash of its group. */
  crashTransition(actor: number, localId: number, event: Crash): number {
    const table = this.tableOf(actor);
    const eventId = this.events.id(event);
    const cached = this.memoOf(actor).transitionIds.get(localId, eventId);
    if (cached !== -1) return cached;
    const { name, restart } = table.actor;
    if (!restart) throw new SystemError(`${name} is in a crash group but has no restart function`);
    const onDisk = this.stateOnDisk(actor, localId, event);
    const state = table.states.id(restart(onDisk, event.choice), onDisk);
    const to = this.internComponents(table, state, this.recordOf(actor, localId).sent, /* unsynced */ -1);
    return this.addTransition(actor, localId, to, eventId, CRASH_EFFECT);
  }

  /** Builds the frozen `LocalStep` that properties, coverage goals and observers see. */
  buildLocalStep(
    actor: number,
    from: number,
    to: number,
    event: number,
    rule: string | null,
    queued: readonly M[] = [],
  ): LocalStep<S, M, E> {
    const { name, role } = this.tableOf(actor).actor;
    const before = this.localOf(actor, from);
    const after = this.localOf(actor, to);
    const step = { actor: name, role, event: this.eventOf(event), rule, before, after };
    return Object.freeze(queued.length > 0 ? { ...step, queued } : step);
  }

  private memoOf(actor: number): ActorMemo<M> {
    return this.memos[actor]!;
  }

  /** Returns the id of the transition for an event, and tabulates the transition if it is new. */
  transitionFor(actor: number, localId: number, event: number): number {
    const cached = this.memoOf(actor).transitionIds.get(localId, event);
    if (cached !== -1) return cached;
    const { state, effect } = this.outcomeFor(actor, localId, event);
    return this.addTransition(
      actor,
      localId,
      this.localAfter(actor, localId, state, effect.messages),
      event,
      effect,
    );
  }

  /** Appends a transition to the columns, notifies the listener, and returns the new id. */
  private addTransition(actor: number, from: number, to: number, event: number, effect: Effect<M>): number {
    const { rule } = effect;
    if (rule !== null && !this.tableOf(actor).actor.stub)
      this.firingCounts.set(rule, (this.firingCounts.get(rule) ?? 0) + 1);
    // `IntArray.push` returns the index of the new element.
    const id = this.actorIndexes.push(actor);
    this.sourceLocals.push(from);
    this.targetLocals.push(to);
    this.eventIds.push(event);
    this.effects.push(effect);
    if (!effect.action) this.memoOf(actor).transitionIds.add(from, event, id);
    const transition = new Transition(this, actor, from, to, event, effect);
    this.listed.push(this.listener(transition) || from !== to ? 1 : 0);
    return id;
  }

  /** Returns whether the lists include a transition: it changes the local state, or the listener kept it. */
  isListed(id: number): boolean {
    return this.listed.data[id] === 1;
  }

  /** Stores the listed transitions as a transition list, and returns its offset. There must be no duplicates. */
  private storeListed(transitions: readonly number[]): number {
    return this.storeList(transitions.filter((id) => this.isListed(id)));
  }

  /** Stores a transition list, and returns its offset. */
  private storeList(transitions: readonly number[]): number {
    if (transitions.length === 0) return 0;
    const offset = this.lists.push(transitions.length);
    for (const id of transitions) this.lists.push(id);
    return offset;
  }
}
