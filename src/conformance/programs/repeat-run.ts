import type { CounterexampleStep } from '../../../model-check/index.ts';
import { eventToInput, type Input, inputKey, isBreak, type TransitionWithPath } from './local-state.ts';
import type { ExternalRole } from './role.ts';
import type { RepetitionResult } from './verdict.ts';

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
