import type { Counterexample, CounterexampleStep } from '../report/report.ts';
import type { Envelope, LocalStep } from '../system/system.ts';

export type StepEvent<M, E> = LocalStep<unknown, M, E>['event'];

/** One choice that steers a run: an event of one actor. */
export interface Move<M, E> {
  readonly actor: string;
  readonly event: StepEvent<M, E>;
  /** For a delivery, the send that it delivers. */
  readonly send?: Send<M, E> | undefined;
  /** Whether the move has changed no state and sent nothing. */
  readonly isIdle: boolean;
}

/** One message of one move, on its way to one recipient. */
export interface Send<M, E> {
  readonly message: M;
  readonly to: string;
  readonly sentBy: Move<M, E>;
  /** The position among the messages that `sentBy` sends to this recipient. */
  readonly position: number;
}

export const typeOfEvent = (event: unknown): string => String(Object(event).type);

/**
 * A run whose steps the caller chooses one at a time. The run takes no further step once it has violated a property.
 * An actor may respond asynchronously, so the caller must await each step.
 */
export interface SteeredRun<S, M extends Envelope, E> {
  readonly actors: readonly { readonly name: string; readonly role: string }[];
  readonly moves: readonly Move<M, E>[];
  /** All sends, oldest first. */
  readonly sends: readonly Send<M, E>[];
  /** The sends whose delivery has not been tried yet, oldest first. A caller removes those that it wants to lose. */
  readonly undelivered: Set<Send<M, E>>;
  /** The properties that the last step has violated. */
  readonly violated: readonly { readonly name: string; readonly kind?: string | undefined }[];
  readonly reachedGoals: ReadonlySet<{ readonly name: string }>;
  readonly firedRules: ReadonlySet<string>;
  /** The number of steps. It exceeds the number of moves if the loss of a message on a link counts as a step. */
  readonly length: number;
  /** Whether the run has violated a property, or has left the system's constraints. */
  readonly isOver: boolean;
  stateOf(actor: string): S;
  /** Returns the events that an actor can start by itself: all but deliveries and losses on lossy links. */
  listOwnEvents(actor: string): StepEvent<M, E>[];
  /** Takes a step for one of `listOwnEvents`, and returns whether the step was enabled. */
  take(actor: string, event: StepEvent<M, E>): boolean | Promise<boolean>;
  /**
   * Delivers a message, and returns whether that was possible. The messages ahead of it on an ordered link are
   * lost if the link is lossy, and are otherwise delivered first.
   *
   * @param event a receive event whose `choice` is to be repeated
   */
  deliver(send: Send<M, E>, event?: StepEvent<M, E>): boolean | Promise<boolean>;
  describeSteps(count: number): CounterexampleStep[];
  /** Describes the whole run as a counterexample to one of the `violated` properties. */
  describeViolation(property: string): Counterexample;
}
