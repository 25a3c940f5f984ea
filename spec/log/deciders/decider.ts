import type { Actor, Fact, LocalStep, Permutation, Predicate } from '../../../model-check/index.ts';
import type { ActorId } from '../../ballot.ts';
import type { Value } from '../../proposal.ts';
import type { QuorumSystem } from '../../quorum.ts';
import type { Slot } from '../entry.ts';

/** The fields common to the messages of all deciders. */
export interface DeciderMessage {
  readonly type: string;
  readonly from: ActorId;
  readonly to: readonly ActorId[];
}
export type DeciderEvent = { readonly type: string };
export type DeciderActor = Actor<object, DeciderMessage, DeciderEvent>;
export type DeciderStep = LocalStep<object, DeciderMessage, DeciderEvent>;
export type DeciderFact<T> = Fact<object, DeciderMessage, T>;

/** A bounded protocol that decides the slots of a log, and informs replicas by decisions or votes. */
export interface Decider {
  /** Its description, for the `covers` of a report. */
  readonly covers: readonly string[];
  /** Its processes. */
  readonly actors: readonly DeciderActor[];
  /** The quorums whose votes are a decision. */
  readonly quorums: QuorumSystem;
  /** The values decided in a slot, derived from the messages sent: at most one in a correct run. */
  decided(slot: Slot): DeciderFact<readonly Value[]>;
  /** The states in which its bounds are exhausted, so that nothing more need be decided; none by default. */
  readonly exhausted?: Predicate<object, DeciderMessage>;
  /** Its symmetries. */
  readonly interchangeable: readonly Permutation[];
  /** The names of its rules, and the reason for each that cannot fire. */
  readonly rules: readonly string[];
  readonly idleRules: Readonly<Record<string, string>>;
  /** Describes a step of one of its processes, if not a crash. */
  tell(step: DeciderStep): string | undefined;
}

/** The state of a process that has stopped permanently. Its messages stay in the network. */
const DOWN = { down: true };

/** Whether a process has stopped permanently. */
export const isDown = (state: object): boolean => 'down' in state;

/** The same process, but it never recovers from a crash. */
export function mortal(actor: DeciderActor): DeciderActor {
  return {
    ...actor,
    transition: (state, event) =>
      isDown(state) ? { rule: null, state, send: [] } : actor.transition(state, event),
    internal: (state) => (isDown(state) ? [] : (actor.internal?.(state) ?? [])),
    restart: () => DOWN,
  };
}
