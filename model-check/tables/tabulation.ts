import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { ReplayLog } from '../system/replay-log.ts';
import type { Crash, Envelope, LocalStep, Receive, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { ChannelPart } from './channel.ts';
import { TupleInterner } from './interner.ts';
import { LocalStates } from './local-states.ts';

/** A local transition, tabulated after one call of the transition function. */
export interface Transition<S, M, E> {
  readonly actor: number;
  readonly from: number;
  readonly to: number;
  readonly step: LocalStep<S, M, E>;
  readonly event: number;
  /** Whether it is an actor's part in the crash of its group, or in an action: no answer of its own to the event. */
  readonly crash: boolean;
  readonly action: boolean;
}

/** What a step does apart from changing the state. */
interface Effect<M> {
  readonly rule: string | null;
  /** Without duplicates, and without those that only ordered links carry. */
  readonly messages: readonly number[];
  /** Those that ordered links carry, in order. */
  readonly queued: readonly M[];
  readonly crash: boolean;
  readonly action: boolean;
}

/** The return value of a transition function, interned. */
interface Answer<M> extends Effect<M> {
  readonly state: number;
}

const NONE = [] as const;
const SILENT = { messages: NONE, queued: NONE, crash: false, action: false };
const BREAK = { ...SILENT, rule: 'break' };
const CRASH = { ...SILENT, rule: 'crash', crash: true };

/** The memoized transitions of one actor. */
interface Memo<M> {
  /** By state and event: the number of the answer. */
  readonly answerIds: PairTable;
  readonly answers: Answer<M>[];
  /** By local state and event: the transition. */
  readonly steps: PairTable;
  /** Parts in actions. By local state, event and next local state; and by the number of this: the transition. */
  readonly writes: TupleInterner;
  readonly writeSteps: IntArray;
}

/**
 * Called once for each local transition enabled in a reachable state, self-loops included. Returns whether to list it
 * even if it is a self-loop.
 */
export type Listener<S, M, E> = (transition: Transition<S, M, E>) => boolean;

/** Memoizes the transition functions: one call for each distinct (state, event) enabled in a reachable state. */
export class Tabulation<S, M extends Envelope, E> extends LocalStates<S, M, E> {
  /** By transition, in columns: there are too many for an object each. */
  readonly by = new IntArray();
  readonly to = new IntArray();
  private readonly from = new IntArray();
  private readonly on = new IntArray();
  private readonly effects: Effect<M>[] = [];
  /** Lists of transitions. At a list's offset are its length and its members. Offset 0 is the empty list. */
  readonly lists = new IntArray();
  /** By rule: the number of (local state, event) for which it fired, without the crashes of stubs. */
  readonly fired = new Map<string, number>();
  readonly replayLog: ReplayLog | null;
  private readonly memos: readonly Memo<M>[];
  private readonly listen: Listener<S, M, E>;
  /** By transition: 1 if it is listed. */
  private readonly listed = new IntArray();

  constructor(system: System<S, M, E>, listen: Listener<S, M, E>, replayLog: ReplayLog | null) {
    super(system);
    this.listen = listen;
    this.lists.push(0);
    this.replayLog = replayLog;
    this.memos = system.actors.map(() => ({
      answerIds: new PairTable(),
      answers: [],
      steps: new PairTable(),
      writes: new TupleInterner(3),
      writeSteps: new IntArray(),
    }));
  }

  transitionOf(id: number): Transition<S, M, E> {
    const actor = this.by.data[id] as number;
    const from = this.from.data[id] as number;
    const to = this.to.data[id] as number;
    const event = this.on.data[id] as number;
    const { rule, queued, crash, action } = this.effectOf(id);
    return { actor, from, to, step: this.stepOf(actor, from, to, event, rule, queued), event, crash, action };
  }

  effectOf(id: number): Effect<M> {
    return this.effects[id] as Effect<M>;
  }

  /** The canonical text of its event: it orders steps independently of the order of discovery. */
  keyOf(id: number): string {
    return this.events.textOf(this.on.data[id] as number);
  }

  /** The messages of a transition that were not sent before. */
  addedBy(id: number): M[] {
    const actor = this.by.data[id] as number;
    const { sent } = this.recordOf(actor, this.from.data[id] as number);
    const before = this.tableOf(actor).sets.members[sent] as readonly number[];
    const added = this.effectOf(id).messages.filter((message) => !before.includes(message));
    return added.map((message) => this.messages.values[message] as M);
  }

  internalList(actor: number, local: number): number {
    const { state } = this.localOf(actor, local);
    return this.eventList(actor, local, this.tableOf(actor).actor.internal?.(state) ?? []);
  }

  /** The steps by which `actor` receives a message of an outbox. */
  deliveryList(actor: number, local: number, part: ChannelPart, outbox: number): number {
    const { stub } = this.tableOf(actor).actor;
    const transitions: number[] = [];
    for (const message of part.messagesIn(outbox)) {
      const id = stub ? -1 : this.transitionOn(actor, local, this.receipts.data[message] as number);
      if (!stub && this.isListed(id)) transitions.push(id);
      else part.ignore?.(local, message);
    }
    return this.append(transitions);
  }

  /** The step by which `actor` receives a message from an ordered link, if it accepts it. */
  acceptanceList(actor: number, local: number, message: M): number {
    if (!this.accepts(actor, local, message)) return 0;
    return this.list([this.transitionOn(actor, local, this.events.id({ type: 'receive', message }))]);
  }

  accepts(actor: number, local: number, message: M): boolean {
    return this.actors[actor]?.actor.accepts?.(this.localOf(actor, local).state, message) ?? true;
  }

  /** The breaks of an ordered link, as steps of the sender. */
  breakList(actor: number, local: number, to: string, messages: number): number {
    return this.list(
      Array.from({ length: messages }, (_, at) => {
        const event = this.events.id({ type: 'break', to, lost: at + 1 } as E);
        const known = this.memoOf(actor).steps.get(local, event);
        return known === -1 ? this.record(actor, local, local, event, BREAK) : known;
      }),
    );
  }

  /** An actor's part in an action: the new state is not its own answer to the event. */
  write(actor: number, local: number, state: number, event: number, rule: string): number {
    const { writes, writeSteps } = this.memoOf(actor);
    const answer = { ...SILENT, rule, action: true, state };
    const to = this.after(actor, local, answer);
    const id = writes.id(Int32Array.of(local, event, to));
    if (id === writeSteps.length) writeSteps.push(this.record(actor, local, to, event, answer));
    return writeSteps.data[id] as number;
  }

  eventList(actor: number, local: number, events: readonly E[]): number {
    const transitions = events.map((event) => this.transitionOn(actor, local, this.events.id(event)));
    return this.list([...new Set(transitions)]);
  }

  /** An actor's part in the crash of its group. */
  crash(actor: number, local: number, event: Crash): number {
    const table = this.tableOf(actor);
    const eventId = this.events.id(event);
    const known = this.memoOf(actor).steps.get(local, eventId);
    if (known !== -1) return known;
    const { name, restart } = table.actor;
    if (!restart) throw new SystemError(`${name} crashes but has no restart`);
    const state = table.states.id(restart(this.keptIn(actor, local, event)));
    const to = this.local(table, state, this.recordOf(actor, local).sent, -1);
    return this.record(actor, local, to, eventId, CRASH);
  }

  /** The next local state, without tabulating an enabled step. */
  leadsTo(actor: number, local: number, event: number): number {
    return this.after(actor, local, this.answer(actor, local, event));
  }

  ruleOf(actor: number, local: number, event: number): string | null {
    return this.answer(actor, local, event).rule;
  }

  /** What it then sends over ordered links. */
  queuedOf(actor: number, local: number, event: number): readonly M[] {
    return this.answer(actor, local, event).queued;
  }

  stepOf(
    actor: number,
    from: number,
    to: number,
    event: number,
    rule: string | null,
    queued: readonly M[] = [],
  ): LocalStep<S, M, E> {
    const { name, role } = this.tableOf(actor).actor;
    const [before, after] = [this.localOf(actor, from), this.localOf(actor, to)];
    const step = { actor: name, role, event: this.eventOf(event), rule, before, after };
    return Object.freeze(queued.length > 0 ? { ...step, queued } : step);
  }

  private memoOf(actor: number): Memo<M> {
    return this.memos[actor] as Memo<M>;
  }

  private transitionOn(actor: number, local: number, event: number): number {
    const known = this.memoOf(actor).steps.get(local, event);
    if (known !== -1) return known;
    const answer = this.answer(actor, local, event);
    return this.record(actor, local, this.after(actor, local, answer), event, answer);
  }

  private after(actor: number, local: number, { state, messages }: Answer<M>): number {
    const table = this.tableOf(actor);
    const record = this.recordOf(actor, local);
    let { sent } = record;
    for (const message of messages) sent = table.sets.with(sent, message);
    const changed = state !== record.state;
    if (!changed && sent === record.sent) return local;
    const unsynced = !table.actor.writeBehind ? -1 : changed ? record.state : record.unsynced;
    return this.local(table, state, sent, unsynced);
  }

  /** Calls the transition function once for each distinct (state, event). */
  private answer(at: number, local: number, event: number): Answer<M> {
    const { answerIds, answers } = this.memoOf(at);
    const { state } = this.recordOf(at, local);
    const known = answerIds.get(state, event);
    if (known !== -1) return answers[known] as Answer<M>;
    const { actor, states } = this.tableOf(at);
    const outcome = actor.transition(states.values[state] as S, this.events.values[event] as E | Receive<M>);
    const sent = outcome.send.map((message) => this.messageId(actor.name, message));
    const isQueued = (to: string) => this.isLinked(actor.name, to);
    const messageOf = (id: number) => this.messages.values[id] as M;
    const answer = {
      rule: outcome.rule,
      messages: [...new Set(sent)].filter((id) => {
        const { to } = messageOf(id);
        return to.length === 0 || !to.every(isQueued);
      }),
      queued: sent.map(messageOf).filter(({ to }) => to.some(isQueued)),
      crash: false,
      action: false,
      state: outcome.state === states.values[state] ? state : states.id(outcome.state),
    };
    answerIds.set(state, event, answers.push(answer) - 1);
    return answer;
  }

  private record(actor: number, from: number, to: number, event: number, effect: Effect<M>): number {
    const { rule } = effect;
    if (rule !== null && !this.tableOf(actor).actor.stub)
      this.fired.set(rule, (this.fired.get(rule) ?? 0) + 1);
    const id = this.by.push(actor);
    this.from.push(from);
    this.to.push(to);
    this.on.push(event);
    this.effects.push(effect);
    this.memoOf(actor).steps.set(from, event, id);
    this.listed.push(this.listen(this.transitionOf(id)) || from !== to ? 1 : 0);
    return id;
  }

  /** Whether a step changes its actor, or is listed all the same. */
  isListed(id: number): boolean {
    return this.listed.data[id] === 1;
  }

  /** @param transitions without duplicates */
  private list(transitions: readonly number[]): number {
    return this.append(transitions.filter((id) => this.isListed(id)));
  }

  /** Returns the offset of the new list. */
  private append(transitions: readonly number[]): number {
    if (transitions.length === 0) return 0;
    const offset = this.lists.push(transitions.length);
    for (const id of transitions) this.lists.push(id);
    return offset;
  }
}
