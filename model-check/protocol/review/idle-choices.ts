/** Warns of the alternatives of `choose` that are no step, where a designer is likely to take them for one. */

import { canonical, deepFreeze } from '../../json/canonical.ts';
import { copyJson } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import { type Choice, forEachAlternative, runAlternative } from '../parts/choices.ts';
import type { Subject, Trial } from './samples.ts';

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
      const results = trials.map((trial) => tryChoices(trial));
      const effective = new Set(results.flatMap((result) => [...result.effective]));
      return results.some(
        (result) => result.effective.size > 0 && (result.hasIdleWrite || !result.idle.isSubsetOf(effective)),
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
  return handlerTrials
    .filter((trial) => tryChoices(trial, /* maxRuns */ 2).isDiscarded)
    .map(({ place }) => ({
      name: 'discarded-effect',
      text: `${place} changes a state or sends, and then calls choose with an empty list, which undoes that; test for the empty list first`,
    }));
}

/**
 * Returns the options that are chosen in an alternative with an effect, those that are chosen in an alternative without
 * one, whether such an alternative writes, and whether the first call of `choose` discards an effect.
 *
 * @param maxRuns must be at least 2, because the first run only finds out whether the handler chooses
 */
function tryChoices(
  trial: Trial,
  maxRuns = Infinity,
): { effective: Set<string>; idle: Set<string>; hasIdleWrite: boolean; isDiscarded: boolean } {
  const { states, input, run } = trial;
  const options = { effective: new Set<string>(), idle: new Set<string>(), hasIdleWrite: false };
  let alternativeCount = 0;
  let runCount = 0;
  let hasEffect = false;
  const runOnce = () => {
    if (++runCount > maxRuns) return undefined;
    const copies = copyJson([...states]);
    hasEffect = false;
    try {
      run(copies, copyJson(input), () => {
        hasEffect = true;
      });
    } finally {
      hasEffect ||= !isSameJson(copies, states);
    }
    return hasEffect;
  };
  const noteAlternative = (effect: boolean | undefined, choice: Choice, indexes: readonly number[]) => {
    // There is no alternative if the first call of `choose` has no option.
    if (effect !== undefined || indexes.length > 0) alternativeCount++;
    if (effect === undefined) return;
    options.hasIdleWrite ||= !effect && writes(trial, choice);
    for (const [call, { value }] of choice.entries())
      options[effect ? 'effective' : 'idle'].add(canonical([call, value]));
  };
  try {
    forEachAlternative(runOnce, noteAlternative, /* needsChoice */ true);
  } catch {
    // The sampled states need not occur together, so the handler may throw on them.
    return { ...options, isDiscarded: false };
  }
  return { ...options, isDiscarded: alternativeCount === 0 && hasEffect };
}

/** Returns whether an alternative that runs on copies of the states throws on frozen ones. */
function writes({ states, input, run }: Trial, choice: Choice): boolean {
  try {
    runAlternative(choice, () => run(deepFreeze(copyJson([...states])), copyJson(input), () => {}));
    return false;
  } catch {
    return true;
  }
}
