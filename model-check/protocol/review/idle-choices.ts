/** Warns of the alternatives of `choose` that are no step, where a designer is likely to take them for one. */

import { copyJson } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import { forEachAlternative } from '../parts/choices.ts';
import type { Subject, Trial } from './samples.ts';

/**
 * An alternative that changes nothing and sends nothing is not a step, as in TLA+, so a fair step must sooner or later
 * take one of its other alternatives. A design that models a failure by doing nothing would pass by accident.
 */
export function findForcedChoices({ properties, handlerTrials }: Subject): Warning[] {
  const isFair = ({ step }: Trial) =>
    step && properties.some(({ eventually }) => eventually?.fairness?.(step).length);
  return handlerTrials
    .filter((trial) => isFair(trial) && tryChoices(trial).effects.size === 2)
    .map(({ step }) => ({
      name: 'forced-choice',
      text: `fairness keeps "${step?.rule}" from always choosing an alternative that does nothing; if that alternative is a failure, let it change the state, and if it is only not enabled, leave it out of the options`,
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
 * Returns whether each alternative has an effect, and whether the first call of `choose` discards an effect.
 *
 * @param maxRuns must be at least 2, because the first run only finds out whether the handler chooses
 */
function tryChoices(
  { states, input, run }: Trial,
  maxRuns = Infinity,
): { effects: Set<boolean>; isDiscarded: boolean } {
  const effects = new Set<boolean>();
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
  const noteAlternative = (effect: boolean | undefined, _choice: unknown, indexes: readonly number[]) => {
    // There is no alternative if the first call of `choose` has no option.
    if (effect !== undefined || indexes.length > 0) alternativeCount++;
    if (effect !== undefined) effects.add(effect);
  };
  try {
    forEachAlternative(runOnce, noteAlternative, /* needsChoice */ false);
  } catch {
    // The sampled states need not occur together, so the handler may throw on them.
    return { effects, isDiscarded: false };
  }
  return { effects, isDiscarded: alternativeCount === 0 && hasEffect };
}
