/** The forms in which the tables store transitions and pass them on. */
import type { LocalStep } from '../system/system.ts';

/** Everything that a transition does apart from changing the actor's variables. */
export interface Effect<M> {
  readonly rule: string | null;
  /** The ids of the sent messages, without duplicates. Messages that only ordered links carry are omitted. */
  readonly messages: readonly number[];
  /** The ids of `messages`, once for each send. Undefined if no message is sent twice. */
  readonly repeatedMessages?: readonly number[] | undefined;
  /** The messages that are sent over ordered links, in order. */
  readonly queued: readonly M[];
  /** Whether the transition is part of a crash. */
  readonly crash: boolean;
  /** Whether the transition is part of an action. */
  readonly action: boolean;
  /** The ids of the events that stand for the ways to handle a message, if the actor has a choice. */
  readonly choiceEvents?: readonly number[] | undefined;
}

/** The outcome of a transition function, with ids in place of the next state and the messages. */
export interface InternedOutcome<M> {
  readonly state: number;
  readonly effect: Effect<M>;
}

const NO_MESSAGES = [] as const;
export const SENDS_NOTHING = {
  messages: NO_MESSAGES,
  repeatedMessages: undefined,
  queued: NO_MESSAGES,
  crash: false,
  action: false,
};
export const BREAK_EFFECT = { ...SENDS_NOTHING, rule: 'break' };
export const CRASH_EFFECT = { ...SENDS_NOTHING, rule: 'crash', crash: true };

interface StepBuilder<S, M, E> {
  buildLocalStep(
    actor: number,
    from: number,
    to: number,
    event: number,
    rule: string | null,
    queued: readonly M[],
  ): LocalStep<S, M, E>;
}

/** A local step as the tables store it. Its `step` is built on demand, since most systems never read it. */
export class Transition<S, M, E> {
  /** The index of the actor. */
  readonly actor: number;
  /** The id of the local state before the step. */
  readonly from: number;
  /** The id of the local state after the step. */
  readonly to: number;
  /** The id of the event. */
  readonly event: number;
  /** Whether this is an actor's part in the crash of its group. The transition function is not called for it. */
  readonly crash: boolean;
  /** Whether this is an actor's part in an action. The transition function is not called for it. */
  readonly action: boolean;
  private readonly tables: StepBuilder<S, M, E>;
  private readonly effect: Effect<M>;
  private builtStep: LocalStep<S, M, E> | undefined;

  constructor(
    tables: StepBuilder<S, M, E>,
    actor: number,
    from: number,
    to: number,
    event: number,
    effect: Effect<M>,
  ) {
    this.tables = tables;
    this.actor = actor;
    this.from = from;
    this.to = to;
    this.event = event;
    this.effect = effect;
    this.crash = effect.crash;
    this.action = effect.action;
  }

  get step(): LocalStep<S, M, E> {
    const { rule, queued } = this.effect;
    this.builtStep ??= this.tables.buildLocalStep(this.actor, this.from, this.to, this.event, rule, queued);
    return this.builtStep;
  }
}
