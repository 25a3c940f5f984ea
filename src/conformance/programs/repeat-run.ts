import type { Counterexample, CounterexampleStep } from '../../../model-check/index.ts';
import { eventToInput, type Input, inputKey, isBreak, type TransitionWithPath } from './local-state.ts';
import type { ExternalRole } from './role.ts';
import type { RepetitionResult } from './verdict.ts';
import { WELL_BEHAVED } from './well-behaved.ts';

/** A walk without a violation is repeated up to this many steps. */
export const MAX_REPEATED_STEPS = 1000;

export type RunStep = Pick<CounterexampleStep, 'actor' | 'rule'> & { readonly event: unknown };

/**
 * Gives each actor of a program exactly its inputs of a run. The checker may have reached the same local states by
 * other inputs. A response that differs becomes a finding of the program.
 *
 * @param keepsRecord whether the first response stays recorded, instead of being replaced by the finding
 * @returns the totals, and the number of the step whose response differs
 */
export function repeatRun(
  role: ExternalRole,
  steps: readonly RunStep[],
  keepsRecord = false,
): RepetitionResult & { readonly failedStep: number | undefined } {
  const transitions = role.actors.flatMap((actor) => listTransitionsOf(role, actor, steps));
  const recorded = transitions.map(({ transition, step }) => ({
    transition,
    step,
    result: transition.result,
  }));
  const isComplete = !role.isAbandoned && role.repeat(transitions);
  const failed = recorded.find(({ transition, result }) => transition.result !== result);
  if (failed && keepsRecord) failed.transition.result = failed.result;
  return {
    calls: new Set(transitions.map(({ transition }) => transition)).size,
    isComplete,
    failedStep: failed?.step,
  };
}

/** Repeats the calls of a run, and returns the length of the run up to the earliest that fails, with the finding. */
export function findFirstFailure(roles: readonly ExternalRole[], steps: readonly RunStep[]) {
  let failure: Pick<Counterexample, 'length' | 'facts'> | undefined;
  for (const role of roles) {
    // The test for purity would take a changed record for an impure actor.
    const { failedStep } = repeatRun(role, steps.slice(0, failure?.length), /* keepsRecord */ true);
    const finding = role.findings.at(-1);
    if (!failedStep || !finding) continue;
    failure = { length: failedStep, facts: finding.text };
    // Each further program that hangs would cost another timeout.
    if (finding.kind === 'hang') break;
  }
  return failure;
}

/** Returns the counterexample of a run whose last call a program has answered differently the second time. */
export function blameProgram(steps: Counterexample['steps'], facts: string): Counterexample {
  const { name: property, statement } = WELL_BEHAVED;
  return { property, statement, length: steps.length, isShortest: false, steps, facts };
}

/** Returns an actor's transitions in a run, up to the first crash that undoes a write. */
function listTransitionsOf(role: ExternalRole, actor: string, steps: readonly RunStep[]) {
  const transitions: (TransitionWithPath & { readonly step: number })[] = [];
  let localState = role.getInitialState(actor);
  let path: Input[] = [];
  for (const [index, step] of steps.entries()) {
    if (step.actor !== actor || isBreak(step)) continue;
    const input = eventToInput(step.event as never);
    const transition = localState.transitions.get(inputKey(input));
    if (transition?.result.kind !== 'valid' || Object(step.event).lost) break;
    transitions.push({ localState, transition, path, continuesPrevious: path.length > 0, step: index + 1 });
    localState = transition.result.nextState;
    path = [...path, input];
  }
  return transitions;
}
