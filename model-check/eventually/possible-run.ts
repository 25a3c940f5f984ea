/**
 * Decides a `possibleRun` property: follows a script of step descriptions through the reference checker. The
 * script fixes nearly every step, so few states are visited, and the counterexample is the part that succeeded.
 */

import { canonicalText, isOfKindUnvalidated, type ReferenceState } from '../reference/state.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from '../reference/steps.ts';
import { describeRemarks, describeStep } from '../report/describe-step.ts';
import type { Counterexample, CounterexampleStep } from '../report/report.ts';
import type { Envelope, Property, System } from '../system/system.ts';

/** The number of enabled steps that a failure lists. */
const MAX_LISTED_STEPS = 12;

interface PartialRun<S, M> {
  readonly initial: ReferenceState<S, M>;
  readonly steps: readonly CounterexampleStep[];
  readonly state: ReferenceState<S, M>;
}

/** Returns undefined if the scripted run is possible, and otherwise how far it gets and why it fails there. */
export function findImpossibleStep<S, M extends Envelope, E>(
  declared: System<S, M, E>,
  { name, statement, possibleRun }: Property<S, M, E>,
): Counterexample | undefined {
  // The script itself bounds the search, so it may name the steps that the main search leaves out.
  const jointSteps = (declared.jointSteps ?? []).map((step) => ({
    ...step,
    events: step.allEvents ?? step.events,
  }));
  const system = { ...declared, jointSteps, stateConstraints: [] };
  const { steps: script, ends } = possibleRun as NonNullable<typeof possibleRun>;
  let runs: PartialRun<S, M>[] = initialStatesUnvalidated(system).map((state) => ({
    initial: state,
    steps: [],
    state,
  }));
  const fail = (facts: string): Counterexample => {
    const { initial, steps } = runs[0]!;
    const initialStates = Object.entries(initial.actors).map(([actor, { state }]) => [actor, state]);
    return {
      property: name,
      statement,
      ...(system.initials && { initial: Object.fromEntries(initialStates) }),
      length: steps.length,
      steps: [...steps],
      facts,
    };
  };

  for (const [index, expected] of script.entries()) {
    const extended = runs.flatMap(({ initial, steps, state }) =>
      stepsFromUnvalidated(system, state).map((step) => ({
        initial,
        steps: [...steps, describeStep(system, step, index + 1)],
        state: step.next,
      })),
    );
    const lastText = ({ steps }: PartialRun<S, M>) =>
      `${steps[index]?.text}${system.describeMessage ? describeRemarks(steps, index) : ''}`;
    const matching = extended.filter((run) => startsWithWords(lastText(run), expected));
    if (matching.length === 0) {
      const texts = [...new Set(extended.map(lastText))].sort();
      const overflow = texts.length > MAX_LISTED_STEPS ? [`${texts.length - MAX_LISTED_STEPS} more`] : [];
      const enabled = [...texts.slice(0, MAX_LISTED_STEPS), ...overflow].join('; ') || 'none';
      return fail(
        `step ${index + 1} of the script, "${expected}", is not possible. Possible steps: ${enabled}`,
      );
    }
    // Whether a later delivery is a duplicate depends on the steps so far, but not on their order.
    const keyOf = ({ state, steps }: PartialRun<S, M>) =>
      canonicalText([state, steps.map(({ text }) => text).sort()]);
    runs = [...new Map(matching.map((run) => [keyOf(run), run])).values()];
  }
  if (!ends || runs.some(({ state }) => isOfKindUnvalidated(ends, state))) return undefined;
  return fail('all steps of the script are possible, but the run does not end in the expected state');
}

/** Returns whether a text starts with a prefix that does not end in the middle of a word or a number. */
const startsWithWords = (text: string, prefix: string) =>
  text.startsWith(prefix) && !/^[\p{L}\p{N}_-]{2}$/u.test(text.slice(prefix.length - 1, prefix.length + 1));
