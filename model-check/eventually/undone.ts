/** Explains a liveness violation by the enabled steps that its run never takes. */
import { canonical } from '../system/canonical.ts';
import { actionOf, plainly } from '../system/describe-step.ts';
import type { LocalStep } from '../system/system.ts';

export interface Undone<S, M, E> {
  /** Enabled in the cycle, or at the end, and not due: they may be postponed forever. */
  readonly postponed: readonly LocalStep<S, M, E>[];
  /** Enabled there, never taken, and without effect. */
  readonly idle: readonly LocalStep<S, M, E>[];
}

/** An enabled step, and whether it would change the state. */
export interface Enabled<S, M, E> {
  readonly step: LocalStep<S, M, E>;
  readonly changes: boolean;
}

/** The maximum number of steps listed of each kind. */
const MOST = 4;

/**
 * @param taken the run
 * @param repeated the length of the cycle at its end
 * @param enabled in the states of the cycle, or in the last state
 */
export function undoneIn<S, M, E>(
  taken: readonly LocalStep<S, M, E>[],
  repeated: number,
  enabled: readonly Enabled<S, M, E>[],
): Undone<S, M, E> {
  const known = new Set(taken.slice(taken.length - repeated).map(stepKey));
  const fresh = (changing: boolean) => {
    const found = new Map<string, LocalStep<S, M, E>>();
    for (const { step, changes } of enabled)
      if (changes === changing && !isCrash(step) && !known.has(stepKey(step))) found.set(stepKey(step), step);
    for (const each of found.keys()) known.add(each);
    return [...found.values()];
  };
  const postponed = fresh(true);
  for (const step of taken) known.add(stepKey(step));
  return { postponed, idle: fresh(false) };
}

/** The identity of a step for fairness: the actor and the event, or the action, whatever its outcome. */
export function stepKey(step: LocalStep<unknown, unknown, unknown>): string {
  const action = actionOf(step);
  return canonical(action ? [action.name, action.actors] : [step.actor, step.event]);
}

export const isCrash = ({ event }: LocalStep<unknown, unknown, unknown>) =>
  (event as { type?: unknown }).type === 'crash';

/** The violation, in words. `repeated` is the length of the cycle. */
export function neverHappens<S, M, E>(
  repeated: number,
  { postponed, idle }: Undone<S, M, E>,
  tell: (step: LocalStep<S, M, E>) => string = plainly,
): string {
  const steps = repeated === 1 ? 'step repeats' : `${repeated} steps repeat`;
  const end =
    repeated === 0 ? 'nothing that would bring it about has to happen any more' : `the last ${steps} forever`;
  const listed = (what: string, of: readonly LocalStep<S, M, E>[]) => {
    const texts = [...new Set(of.map(tell))].sort();
    const more = texts.length > MOST ? [`${texts.length - MOST} more`] : [];
    return texts.length === 0 ? '' : `. ${what}: ${[...texts.slice(0, MOST), ...more].join('; ')}`;
  };
  const late = listed('May be postponed forever (not due, see isDue)', postponed);
  return `it has not happened, and ${end}${late}${listed('Without effect', idle)}`;
}
