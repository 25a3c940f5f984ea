import type { Action, Link } from '../../system/system.ts';
import type { ProtocolAction } from './action.ts';
import type { ProtocolConstraint, ProtocolGoal, ProtocolProperty } from './claims.ts';
import type { Restarts } from './crashes.ts';
import type { Any, AnyActor } from './types.ts';

/** The names of the actions and claims that were created for an actor, and whether some system uses each. */
export type Definitions = Map<
  string,
  { readonly kind: 'action' | 'property'; readonly actors: readonly string[]; isUsed: boolean }
>;

/** The validated parts of a protocol. */
export interface ProtocolParts {
  readonly actors: readonly AnyActor[];
  /** The actors that `protocol` has created since it assembled the previous system. */
  readonly createdActors: readonly AnyActor[];
  readonly actions: readonly (Action<Any> & Partial<ProtocolAction>)[];
  readonly properties: readonly ProtocolProperty[];
  readonly constraints: readonly ProtocolConstraint[];
  /** The properties, coverage goals and constraints. */
  readonly claims: readonly (ProtocolProperty | ProtocolGoal | ProtocolConstraint)[];
  readonly links: readonly Link[];
  /** Undefined if the system does not mention crashes. */
  readonly crashes: number | undefined;
  readonly restarts: Restarts;
  readonly initialCount: number;
  /** The actions and claims that were created for each actor, and the descriptions of those in this system. */
  readonly definitions: readonly Definitions[];
  readonly usedDefinitions: ReadonlySet<string>;
}
