import type { ActorId } from '../../../../spec/ballot.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';

/** A transition of one of a node's roles, reported before it is durable and before any message leaves. */
export interface Transition {
  readonly actor: ActorId;
  /** The name of the rule that fired. */
  readonly rule: string;
  readonly event: { readonly type: string };
  /** The actor's state after the transition. */
  readonly after: object;
  /** The messages that the rule produced, including any that the node will drop. */
  readonly send: readonly LogMessage[];
}

/** A callback for every transition in which a rule has fired. */
export type RoleTransitionListener = (transition: Transition) => void;
