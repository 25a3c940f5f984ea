import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { RowTable } from '../containers/row-table.ts';
import { bindForInterning } from '../gateway/gateway.ts';
import { isSameJson } from '../json/equality.ts';
import type { Actor, Envelope, Outcome, Receive, System } from '../system/system.ts';
import type { Interner } from './interner.ts';
import { LocalStates } from './local-states.ts';
import type { SentHistory } from './sent-history.ts';
import { type Effect, type InternedOutcome, SENDS_NOTHING } from './transition.ts';
import type { Tuning } from './tuning.ts';

/** The memoized outcomes of one actor. Both kinds of table return -1 for a missing key. */
interface OutcomeMemo<M, E> {
  /** The internal events, indexed by state. */
  readonly internalEvents: (readonly E[] | undefined)[];
  /** The index into `nextStates` and `effects`, keyed by the ids of a state and an event. */
  readonly outcomeIds: RowTable;
  readonly nextStates: IntArray;
  readonly effects: Effect<M>[];
  /** The effect of each rule if it sends nothing, which all such outcomes share. */
  readonly silentEffects: Map<string | null, Effect<M>>;
  /** Has an entry for the ids of a state and a message if `findIdleDeliveries` has found that it has an effect. */
  readonly probedEffects: PairTable;
}

/** The responses that a finished search has got from the actors. A later search need not call them again. */
export interface KnownOutcomes<S, M, E> {
  /** The states of each actor. The other fields use their ids. */
  readonly states: Interner<S>[];
  /** Indexed by actor and by state. */
  readonly internalEvents: readonly (readonly (readonly E[] | undefined)[])[];
  find(actor: number, state: number, event: E | Receive<M>): Outcome<S, M> | undefined;
}

/**
 * Memoizes the actors' transition functions. Each function is called at most once for each distinct pair of state
 * and event. `Tabulation` turns the outcomes into transitions, and explains the names of the parameters.
 */
export class Outcomes<S, M extends Envelope, E> extends LocalStates<S, M, E> {
  private readonly outcomeMemos: readonly OutcomeMemo<M, E>[];
  /** The transition function of each actor. */
  private readonly transitionFunctions: readonly Actor<S, M, E>['transition'][];
  private readonly known: KnownOutcomes<S, M, E> | undefined;

  /** @param previous the tables of the previous pass of a search that forgets dead messages */
  constructor(
    system: System<S, M, E>,
    tuning: Tuning,
    history?: SentHistory<M>,
    previous?: Outcomes<S, M, E>,
    known?: KnownOutcomes<S, M, E>,
  ) {
    super(system, tuning, history, previous, known?.states);
    this.known = known;
    this.transitionFunctions = system.actors.map((actor) => bindForInterning(actor, 'transition'));
    // An outcome depends only on a state and an event, so it stays valid from pass to pass.
    this.outcomeMemos =
      previous?.outcomeMemos ??
      system.actors.map(() => ({
        internalEvents: [],
        outcomeIds: new RowTable(),
        nextStates: new IntArray(),
        effects: [],
        silentEffects: new Map(),
        probedEffects: new PairTable(),
      }));
  }

  /**
   * Returns the responses so far. The result keeps no other table alive. It passes on values instead of ids of messages
   * and events, so that the order of the later search's steps does not depend on this search.
   */
  exportOutcomes(): KnownOutcomes<S, M, E> {
    const { outcomeMemos, events, messages } = this;
    const states = this.actors.map((table) => table.states);
    const find: KnownOutcomes<S, M, E>['find'] = (actor, state, event) => {
      const found = findOutcome(outcomeMemos[actor]!, state, events.id(event));
      if (!found) return undefined;
      const { rule, queued, choiceEvents, repeatedMessages = found.effect.messages } = found.effect;
      const unlinked = repeatedMessages.map((id) => messages.values[id]!);
      // A message that reaches some recipients over links, and others not, is in both lists.
      const send = [...unlinked.filter((message) => !queued.includes(message)), ...queued];
      const outcome = { rule, state: states[actor]!.values[found.state] as S, send };
      if (!choiceEvents) return outcome;
      return { ...outcome, choices: choiceEvents.map((id) => (events.values[id] as Receive<M>).choice) };
    };
    return { states, internalEvents: outcomeMemos.map((memo) => memo.internalEvents), find };
  }

  /** Returns the internal events that are enabled in a local state. */
  protected internalEventsOf(actorIndex: number, localId: number): readonly E[] {
    const { actor, states } = this.tableOf(actorIndex);
    const { internalEvents } = this.outcomeMemoOf(actorIndex);
    const state = this.stateIdOf(actorIndex, localId);
    // A list without gaps stays fast.
    while (internalEvents.length <= state) internalEvents.push(undefined);
    internalEvents[state] =
      this.known?.internalEvents[actorIndex]?.[state] ?? actor.internal?.(states.values[state] as S) ?? [];
    return internalEvents[state];
  }

  /**
   * Returns the events and rules of all ways to receive a message in a state, if none of them changes the state or
   * sends anything, and otherwise null. No run need contain the step, so nothing that it produces is interned.
   */
  findIdleDeliveries(
    actorIndex: number,
    state: number,
    message: number,
  ): { event: number; rule: string | null }[] | null {
    const { probedEffects } = this.outcomeMemoOf(actorIndex);
    const { actor, states } = this.tableOf(actorIndex);
    const variables = states.values[state] as S;
    if (probedEffects.get(state, message) !== -1) return null;

    const idle: { event: number; rule: string | null }[] = [];
    // The list grows during the loop if the actor has a choice.
    const events = [this.receiveEventIds.data[message]!];
    for (const event of events) {
      let outcome = findOutcome(this.outcomeMemoOf(actorIndex), state, event);
      if (!outcome) {
        const canProbe = actor.canProbe?.(variables, this.messages.values[message]!) ?? true;
        const probed = canProbe ? this.callTransition(actorIndex, state, event) : undefined;
        if (probed?.send.length === 0 && isSameJson(probed.state, variables))
          outcome = this.internOutcome(actorIndex, state, event, probed);
      }
      if (
        outcome?.state !== state ||
        outcome.effect.messages.length > 0 ||
        outcome.effect.queued.length > 0
      ) {
        probedEffects.set(state, message, 1);
        return null;
      }
      const { choiceEvents, rule } = outcome.effect;
      if (choiceEvents) events.push(...choiceEvents);
      else idle.push({ event, rule });
    }
    return idle;
  }

  /** Returns the events that replace a receive event if the actor has a choice, and otherwise undefined. */
  choiceEventsOf(actor: number, localId: number, event: number): readonly number[] | undefined {
    return this.outcomeFor(actor, localId, event).effect.choiceEvents;
  }

  /** Returns the id of the local state after an event, without recording an enabled transition. */
  nextLocal(actor: number, localId: number, event: number): number {
    const { state, effect } = this.outcomeFor(actor, localId, event);
    return this.localAfter(actor, localId, state, effect.messages);
  }

  /** Returns the id of the local state after a step that leads to `state` and sends `messages`. */
  protected localAfter(actor: number, localId: number, state: number, messages: readonly number[]): number {
    const table = this.tableOf(actor);
    const record = this.recordOf(actor, localId);
    let { sent } = record;
    for (const message of messages) sent = this.withMessage(table, sent, message);
    const changed = state !== record.state;
    if (!changed && sent === record.sent) return localId;
    // With `writeBehind`, a crash may undo the last write, so `unsynced` keeps the id of the state before
    // that write. For other actors it is -1. Only a step that changes the variables counts as a new write.
    const beforeLastWrite = changed ? record.state : record.unsynced;
    const unsynced = table.actor.writeBehind ? beforeLastWrite : -1;
    return this.internComponents(table, state, sent, unsynced);
  }

  /**
   * Returns the outcome of an event, without recording an enabled transition. Calls the transition function only
   * if the pair of state and event is new.
   */
  outcomeFor(actorIndex: number, localId: number, event: number): InternedOutcome<M> {
    const state = this.stateIdOf(actorIndex, localId);
    return (
      findOutcome(this.outcomeMemoOf(actorIndex), state, event) ??
      this.internOutcome(actorIndex, state, event, this.callTransition(actorIndex, state, event))
    );
  }

  /** Calls the transition function. The outcome is valid only until the next call of the system. */
  private callTransition(actor: number, state: number, event: number): Outcome<S, M> {
    const transition = this.transitionFunctions[actor]!;
    const value = this.eventOf(event) as E | Receive<M>;
    return (
      this.known?.find(actor, state, value) ??
      transition(this.tableOf(actor).states.values[state] as S, value)
    );
  }

  private internOutcome(
    actorIndex: number,
    state: number,
    event: number,
    outcome: Outcome<S, M>,
  ): InternedOutcome<M> {
    const { outcomeIds, nextStates, effects } = this.outcomeMemoOf(actorIndex);
    const { states } = this.tableOf(actorIndex);
    const effect = this.internEffect(actorIndex, event, outcome);
    const before = states.values[state];
    const next = outcome.state === before ? state : states.id(outcome.state, before);
    effects.push(effect);
    outcomeIds.add(state, event, nextStates.push(next));
    return { state: next, effect };
  }

  private internEffect(actor: number, event: number, { rule, send, choices }: Outcome<S, M>): Effect<M> {
    const { silentEffects } = this.outcomeMemoOf(actor);
    const isSilent = send.length === 0 && !choices;
    const shared = isSilent && silentEffects.get(rule);
    if (shared) return shared;
    const { messages, repeatedMessages, queued } =
      send.length === 0 ? SENDS_NOTHING : this.internSends(this.nameOf(actor), send);
    const choiceEvents = choices && this.internChoiceEvents(event, choices);
    const effect = { rule, messages, repeatedMessages, queued, crash: false, action: false, choiceEvents };
    if (isSilent) silentEffects.set(rule, effect);
    return effect;
  }

  private internChoiceEvents(event: number, choices: NonNullable<Outcome<S, M>['choices']>): number[] {
    const received = this.eventOf(event) as Receive<M>;
    return [...new Set(choices.map((choice) => this.events.id({ ...received, choice })))];
  }

  protected internSends(
    sender: string,
    send: readonly M[],
  ): Pick<Effect<M>, 'messages' | 'repeatedMessages' | 'queued'> {
    const unlinked: number[] = [];
    const queued: M[] = [];
    const isQueued = (to: string) => this.isLinked(sender, to);
    for (const sent of send) {
      const id = this.internMessage(sender, sent);
      const message = this.messages.values[id]!;
      const isOnLink = message.to.some(isQueued);
      if (isOnLink) queued.push(message);
      // A message without recipients is kept, since facts and joint steps may read it.
      if (!isOnLink || !message.to.every(isQueued)) unlinked.push(id);
    }
    const messages = unlinked.length < 2 ? unlinked : [...new Set(unlinked)];
    return { messages, repeatedMessages: messages.length < unlinked.length ? unlinked : undefined, queued };
  }

  private outcomeMemoOf(actor: number): OutcomeMemo<M, E> {
    return this.outcomeMemos[actor]!;
  }
}

function findOutcome<M, E>(
  { outcomeIds, nextStates, effects }: OutcomeMemo<M, E>,
  state: number,
  event: number,
): InternedOutcome<M> | undefined {
  const id = outcomeIds.get(state, event);
  return id === -1 ? undefined : { state: nextStates.data[id]!, effect: effects[id]! };
}
