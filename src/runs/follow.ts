import {
  canonical,
  type Envelope,
  initialState,
  initialStates,
  type Property,
  type ReferenceState,
  type ReferenceStep,
  type System,
  stepsFrom,
  violation,
} from '../../model-check/internal.ts';
import { withoutHalfPairs } from '../escape.ts';

/** The actor and the event of a step, as a report records them. */
export interface RecordedStep {
  readonly actor: string;
  readonly event: unknown;
}

/**
 * Takes recorded steps one after the other. Ends before the first that the system cannot take.
 *
 * @param initial the state to begin in, where there are several
 */
export function* follow<S, M extends Envelope, E>(
  system: System<S, M, E>,
  steps: readonly RecordedStep[],
  initial = initialState(system),
): Generator<ReferenceStep<S, M, E>, void> {
  let state: ReferenceState<S, M> = initial;
  for (const { actor, event } of steps) {
    const key = keyOf([actor, event]);
    const taken = stepsFrom(system, state).find(
      ({ steps: [first] }) => first && keyOf([first.actor, first.event]) === key,
    );
    if (!taken) return;
    yield taken;
    state = taken.next;
  }
}

/** The initial state that a report names by its actors' states; undefined if the system has no such state. */
export function recordedInitial<S, M extends Envelope, E>(
  system: System<S, M, E>,
  recorded: Readonly<Record<string, unknown>> | undefined,
): ReferenceState<S, M> | undefined {
  if (!recorded) return initialState(system);
  const statesOf = ({ actors }: ReferenceState<S, M>) =>
    Object.fromEntries(Object.entries(actors).map(([name, { state }]) => [name, state]));
  return initialStates(system).find((state) => keyOf(statesOf(state)) === keyOf(recorded));
}

/** A canonical string of a value, without lone surrogates, which a report cannot contain. */
export const keyOf = (value: unknown) => withoutHalfPairs(canonical(value));

/** The violation of a state or step property after a step (in the initial state, if `last` is undefined); undefined if there is none. */
export function wrongAfter<S, M extends Envelope, E>(
  property: Property<S, M, E>,
  state: ReferenceState<S, M>,
  last: ReferenceStep<S, M, E> | undefined,
): string | undefined {
  return (
    last?.steps.map((each) => property.step?.(each)).find((sentence) => sentence !== undefined) ??
    property.clauses?.map((clause) => violation(clause, state)).find((sentence) => sentence !== undefined)
  );
}
