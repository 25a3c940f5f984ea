/** Warns of the alternatives of `choose` that are no step, where a designer is likely to take them for one. */

import { canonical, deepFreeze } from '../../json/canonical.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import { type Choice, forEachAlternative, runAlternative, runWithIndexes } from '../parts/choices.ts';
import { type Call, prepareCall, type Sample, type Trial } from './calls.ts';
import type { Subject } from './samples.ts';

/**
 * An alternative that changes nothing and sends nothing is not a step, as in TLA+, so a fair step must sooner or later
 * take one of its other alternatives. A design that models a failure by doing nothing would pass by accident. Such an
 * alternative writes a value that the state already has, or its option has no effect in any state. An option that a guard
 * rules out in only some states is no failure.
 */
export function findForcedChoices({ properties, handlerTrials }: Subject): Warning[] {
  const isFair = ({ step }: Trial) =>
    step && properties.some(({ eventually }) => eventually?.fairness?.(step).length);
  const trialsByRule = Map.groupBy(handlerTrials.filter(isFair), ({ step }) => step!.rule!);
  return [...trialsByRule]
    .filter(([, trials]) => {
      const results = trials.map(tryChoices);
      const effective = new Set(results.flatMap((result) => result.effective.flat()));
      const isNeverEffective = (names: string[]) => !names.some((name) => effective.has(name));
      return results.some(
        (result) =>
          result.effective.length > 0 && (result.hasIdleWrite || result.idle.some(isNeverEffective)),
      );
    })
    .map(([rule]) => ({
      name: 'forced-choice',
      subject: rule,
      text: `fairness keeps "${rule}" from always choosing an alternative that does nothing; if that alternative is a failure, let it change the state, and if it is only not enabled, leave it out of the options`,
    }));
}

/** An empty list of options undoes what the handler has done so far. */
export function findDiscardedEffects({ handlerTrials }: Subject): Warning[] {
  return handlerTrials.filter(discardsEffect).map(({ place }) => ({
    name: 'discarded-effect',
    text: `${place} changes a state or sends, and then calls choose with an empty list, which undoes that; test for the empty list first`,
  }));
}

/** Returns whether a handler has an effect, and its first call of `choose` then has no option. */
function discardsEffect(trial: Sample): boolean {
  if (trial.outcomes.length > 0) return false;
  const call = prepareCall(trial);
  let hadOption = false;
  const noteCall = () => {
    hadOption = true;
  };
  try {
    const { result } = runWithIndexes(() => runHandler(trial, call), [], noteCall, /* needsChoice */ false);
    return result === undefined && !hadOption && hasEffect(trial, call);
  } catch {
    // The sampled states need not occur together, so the handler may throw on them.
    return false;
  }
}

/**
 * Returns the options that are chosen in an alternative with an effect, those that are chosen in an alternative without
 * one, and whether such an alternative writes. Each option is given by its names.
 */
function tryChoices(trial: Trial): { effective: string[][]; idle: string[][]; hasIdleWrite: boolean } {
  const options = { effective: [] as string[][], idle: [] as string[][], hasIdleWrite: false };
  // A job that a guard rejects has other fields than it had when it was open, so its place among the options names it too.
  const stateText = canonical(trial.states);
  const hideStateParts = (value: unknown): unknown => {
    if (typeof value === 'object' && value !== null && stateText.includes(canonical(value))) return {};
    return Array.isArray(value) ? value.map(hideStateParts) : value;
  };
  const noteAlternative = (effect: boolean | undefined, choice: Choice, indexes: readonly number[]) => {
    if (effect === undefined) return;
    options.hasIdleWrite ||= !effect && writes(trial, choice);
    for (const [call, { value }] of choice.entries())
      options[effect ? 'effective' : 'idle'].push([
        canonical([call, value]),
        canonical([call, indexes[call], hideStateParts(value)]),
      ]);
  };
  try {
    forEachAlternative(() => runHandler(trial, prepareCall(trial)), noteAlternative, /* needsChoice */ true);
  } catch {
    // The alternatives before the exception still count.
  }
  return options;
}

const hasEffect = (trial: Trial, { states, sent }: Call) =>
  sent.length > 0 || !isSameJson(states, trial.states);

/** Runs a handler, and returns whether it has changed a state or has sent. */
function runHandler(trial: Trial, call: Call): boolean {
  trial.run(call);
  return hasEffect(trial, call);
}

/** Returns whether an alternative that runs on copies of the states throws on frozen ones. */
function writes(trial: Trial, choice: Choice): boolean {
  const call = prepareCall(trial);
  deepFreeze(call.states);
  try {
    runAlternative(choice, () => trial.run(call));
    return false;
  } catch {
    return true;
  }
}
