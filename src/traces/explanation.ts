/** The state of an actor of a trace, and the possible results of trying to explain one of its steps. */
import type { ActorId } from '../../spec/index.ts';
import type { TraceMessage } from '../systems/trace-format.ts';
import type { KeyedMessage } from './network.ts';
import type { AnyRoleState, Participant } from './participants.ts';

/** The immutable state of an actor and its disk at some point of a run. */
export interface ParticipantState {
  /** The state of the role, in memory. */
  readonly state: AnyRoleState;
  /** The durable fields of the state, as they are on disk. */
  readonly disk: AnyRoleState;
  /**
   * The steps that are not on disk yet, oldest first. Each has the durable fields after the step, and the
   * messages that are held back until these fields are written. The list is always empty unless the trace
   * logs writes.
   */
  readonly unwrittenSteps: readonly {
    readonly durable: AnyRoleState;
    readonly messages: readonly KeyedMessage[];
  }[];
  /** Whether the actor has crashed and not restarted yet. */
  readonly isDown: boolean;
}

/** The result for a step that the role can take. The step's line is then *explained*. */
export interface Explained {
  /** The state after the step. */
  readonly nextState: ParticipantState;
  /** The messages that the step releases into the network. */
  readonly releasedMessages: readonly KeyedMessage[];
}

/**
 * The result for a step that receives a message which has not been sent yet. A later line may still send it.
 */
export interface Waiting {
  readonly waitsFor: { readonly key: string; readonly message: TraceMessage };
}

/** The result for a step that is impossible, no matter what other actors do. The step's line is *refused*. */
export interface Refused {
  /** The reason, which the report prints after "problem:". The word "it" in this text means the actor. */
  readonly because: string;
  /** What the actor could have done, which the report prints under "allowed instead:". */
  readonly instead?: string;
}

/** The result of comparing a line, or a hidden step, with the actor's role. */
export type Explanation = Explained | Refused;

/** Returns the recipients of the message with this key, or undefined if it has not been sent. */
export type RecipientFinder = (key: string) => readonly ActorId[] | undefined;

/** Returns the initial state of an actor. */
export function createInitialParticipantState(participant: Participant): ParticipantState {
  return {
    state: participant.initial,
    disk: participant.durable(participant.initial),
    unwrittenSteps: [],
    isDown: false,
  };
}
