import type { Actor, Fact, LocalStep, Permutation, Predicate } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import type { Value } from '../../proposal.ts';
import type { QuorumSystem } from '../../quorum.ts';
import type { Slot } from '../entry.ts';

/** The least that is known of every message here. */
export interface DeciderMessage {
  readonly type: string;
  readonly from: ActorId;
  readonly to: readonly ActorId[];
}
export type DeciderEvent = { readonly type: string };
export type DeciderActor = Actor<object, DeciderMessage, DeciderEvent>;
export type DeciderStep = LocalStep<object, DeciderMessage, DeciderEvent>;
export type DeciderFact<T> = Fact<object, DeciderMessage, T>;

/**
 * Something that decides what is in the slots of a log, within bounds, and informs replicas, by decisions or votes.
 */
export interface Decider {
  /** What it is, in words, for "holds". */
  readonly covers: readonly string[];
  /** The processes of which it consists. */
  readonly actors: readonly DeciderActor[];
  /** Whose votes are a decision. */
  readonly quorums: QuorumSystem;
  /** What is decided in a slot, read off the messages ever sent: one value at most, if all is well. */
  decided(slot: Slot): DeciderFact<readonly Value[]>;
  /** Where its bounds are used up, so that it may be that nothing more is decided; nowhere, if absent. */
  readonly exhausted?: Predicate<object, DeciderMessage>;
  /** The renamings of its processes that leave it as it is. */
  readonly interchangeable: readonly Permutation[];
  /** The names of its rules, and of those that cannot fire why not. */
  readonly rules: readonly string[];
  readonly idleRules: Readonly<Record<string, string>>;
  /** Describes a step of one of its processes, if not a crash. */
  tell(step: DeciderStep): string | undefined;
}

/** What is left of a process that has stopped permanently; what it sent stays sent. */
const DOWN = { down: true };

/** Whether a process has stopped permanently. */
export const isDown = (state: object): boolean => 'down' in state;

/** The same process, but a crash of it is never repaired. */
export function mortal(actor: DeciderActor): DeciderActor {
  return {
    ...actor,
    transition: (state, event) =>
      isDown(state) ? { rule: null, state, send: [] } : actor.transition(state, event),
    internal: (state) => (isDown(state) ? [] : (actor.internal?.(state) ?? [])),
    restart: () => DOWN,
  };
}
