/** Turns a run that the checker has found into a link to the explorer, and such a link back into the run. */
import { canonical, OUT_OF_REACH } from '../../model-check/internal.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import type { AnySystem } from '../systems/registry.ts';
import type { RecordedStep } from './follow.ts';
import type { Cause, Claim, Link } from './link.ts';
import { decodeRun, encodeRun, type Moment, replay } from './stepping.ts';
import { findViolationOfRun, TOO_MANY_STATES } from './violation.ts';

/** The part of a link that describes a run. */
export type RunLink = Pick<Link, 'run' | 'claim' | 'causes'>;

export interface Violation extends Claim {
  readonly facts: string;
}

export interface LinkedRun {
  readonly run: readonly Moment[];
  readonly choiceIndices: readonly number[];
  /** The violation that the link claims for the end of the run. */
  readonly violation?: Violation | undefined;
  /** The causes that the link names for that violation. */
  readonly causes?: readonly Cause[] | undefined;
}

/**
 * Encodes a counterexample, or a run to a coverage goal.
 *
 * @throws Error if the explorer cannot take one of the steps
 */
export function linkToRun(
  system: AnySystem,
  { steps, property, repeated }: { readonly steps: readonly RecordedStep[] } & Claim,
): RunLink {
  const { run, choiceIndices } = replay(
    system,
    steps.map(({ actor, event }) => ({ actor, event: canonical(event) })),
  );
  const isViolation = system.properties.some(({ name }) => name === property);
  return { run: encodeRun(run, choiceIndices), claim: isViolation ? { property, repeated } : undefined };
}

/** The page is blocked while it explores these states. */
const MAX_LATER_STATES = 500;

/**
 * Replays the run of a link. Anybody can write a link, so the violation that it claims is evaluated again.
 *
 * @param replayed the run, if the caller has already taken its choices
 * @throws InputError if the system has no such run, or if the run does not violate the property
 */
export function followLink(
  system: AnySystem,
  { run: text = '', claim, causes }: RunLink,
  replayed?: Moment[],
): LinkedRun {
  const { run, choiceIndices } = decodeRun(system, text, replayed);
  if (!claim) return { run, choiceIndices };

  const property = system.properties.find(({ name }) => name === claim.property);
  const taken = {
    initialState: run[0]!.state,
    steps: run.flatMap(({ referenceStep }) => referenceStep ?? []),
    repeated: claim.repeated ?? 0,
  };
  const found = property && findViolationOfRun(system, property, taken, MAX_LATER_STATES);
  if (found === undefined)
    throw new InputError(`the run in this link does not violate ${previewValue(claim.property)}`);
  const facts =
    found === TOO_MANY_STATES
      ? `${OUT_OF_REACH} (according to the check that made this link; too many states can follow for the explorer to confirm that)`
      : found;
  return { run, choiceIndices, violation: { ...claim, facts }, causes };
}
