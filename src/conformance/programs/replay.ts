import { type Counterexample, describeStep } from '../../../model-check/internal.ts';
import { findViolationAfterStep, followRecordedSteps } from '../../runs/follow.ts';
import type { OpaqueSystem } from './local-state.ts';
import { findFirstFailure } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

export interface Replay {
  readonly system: OpaqueSystem;
  /** The run as the programs take it now, if it still ends in a violation. */
  readonly replayed: Counterexample | undefined;
  /** The number of the first recorded step that could not be taken. */
  readonly impossibleStep?: number | undefined;
}

/**
 * Takes the recorded steps with the reference checker, and evaluates their property again. The programs must send
 * the messages that the run delivers, but may report other states than they did.
 */
export function replayOnPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  { property: name, steps: recorded }: Counterexample,
): Replay {
  for (const role of roles) role.prepareForWalks();
  const taken = [...followRecordedSteps(system, recorded)];
  if (taken.length < recorded.length)
    return { system, replayed: undefined, impossibleStep: taken.length + 1 };
  const property = system.properties.find((each) => each.name === name);
  const last = taken.at(-1);
  if (!property || !last) return { system, replayed: undefined };

  const steps = taken.map((step, index) => describeStep(system, step, index + 1));
  let facts = findViolationAfterStep(property, last.next, last);
  if (facts === undefined && name === WELL_BEHAVED_PROPERTY) {
    for (const role of roles) role.startNewProcess();
    facts = findFirstFailure(roles, steps)?.facts;
  }
  const { statement } = property;
  return {
    system,
    replayed:
      facts === undefined ? undefined : { property: name, statement, length: steps.length, steps, facts },
  };
}

/** Returns the first replay that confirms the violation, or else the replay that has got furthest. */
export async function replayOnAny<T>(
  candidates: readonly T[],
  replay: (candidate: T) => Promise<Replay>,
): Promise<Replay> {
  const failed: Replay[] = [];
  for (const candidate of candidates) {
    const result = await replay(candidate);
    if (result.replayed) return result;
    failed.push(result);
  }
  const reachOf = ({ impossibleStep = Number.MAX_SAFE_INTEGER }: Replay) => impossibleStep;
  return failed.reduce((best, next) => (reachOf(next) > reachOf(best) ? next : best));
}
