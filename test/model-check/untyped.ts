/** Types for the tests that write many small systems, and do not declare the states and messages of each. */
import {
  type Actor,
  type Behaviour,
  type Fact,
  type Local,
  type LocalStep,
  type Property,
  protocol,
  type ReferenceState,
} from '../../model-check/index.ts';
import type { SystemOptions } from '../../model-check/protocol/assemble.ts';
import type { Any, ProtocolActor } from '../../model-check/protocol/parts/types.ts';

export type { AnySystem } from '../../src/systems/registry.ts';
export type { Any, ProtocolActor, SystemOptions };

export type AnyActor = Actor<Any, Any, Any>;
export type AnyLocal = Local<Any, Any>;
export type AnyStep = LocalStep<Any, Any, Any>;
export type AnyState = ReferenceState<Any, Any>;
export type AnyProperty = Property<Any, Any, Any>;
export interface AnyFact extends Fact<Any, Any> {
  combine(views: readonly Any[]): unknown;
}
export interface AnyPredicate {
  readonly facts: readonly AnyFact[];
  holds(...values: Any[]): boolean;
}
export type IsDue = (step: AnyStep) => boolean;

export type AnyBehaviour = Behaviour<Any, Any>;
export type Handler = NonNullable<AnyBehaviour['steps']>[string];
export type MessageHandler = (self: Any, message: Any, send: Parameters<Handler>[1]) => void;
export type GatherHandler = (self: Any, messages: readonly Any[], send: Parameters<Handler>[1]) => void;
export type Holds = (...states: Any[]) => boolean | string;
export type Claim = SystemOptions['properties'][number];
export type Options = Partial<SystemOptions>;

/** Returns the functions of `protocol` without type inference, which protocol/types.slow.test.ts tests. */
export function untypedProtocol() {
  const functions = protocol<Any>();
  const actor: (name: string, behaviour: AnyBehaviour) => ProtocolActor = functions.actor;
  return { ...functions, actor };
}
export type Protocol = ReturnType<typeof untypedProtocol>;

/** The prototype of a class, for planting a fault in a method that may be private. */
export const prototypeOf = (owner: { prototype: object }) =>
  owner.prototype as Record<string, (...args: Any[]) => Any>;
