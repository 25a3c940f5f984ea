import { expect } from 'vitest';
import { checkDraft } from '../../model-check/check.ts';
import { searchSystem } from '../../model-check/internal.ts';
import type { Envelope, System } from '../../model-check/system/system.ts';
import { flaw, leastShortest, pathOf, statesOf } from './shortest.ts';

/**
 * Asks the engine for a counterexample of each violated property, and holds it against the reference one. Returns the length
 * of the longest, -1 if all properties hold.
 */
export async function compareCounterexamples<S, M extends Envelope, E>(system: System<S, M, E>) {
  let longest = -1;
  for (const property of system.properties) {
    const { verdict, counterexample, distinctStates } = await searchSystem(system, {
      properties: [property.name],
    });
    if (!counterexample) {
      // That it holds is for the differential test to compare.
      expect(verdict).toBe('holds');
      continue;
    }
    const least = leastShortest(system, property);
    const expected = least?.path ?? [];
    expect(verdict).toBe('violated');
    expect(counterexample.property).toBe(property.name);
    expect(counterexample.length).toBe(expected.length);
    expect(flaw(system, counterexample)).toBeUndefined();
    expect(pathOf(system, counterexample), 'not the first shortest run').toEqual(expected);
    expect(counterexample.initial).toEqual(system.initials && least && statesOf(least.initial));
    // The same one, wherever the run ends, and if the states have to be found again.
    const whole = await checkDraft(system, {
      properties: [property.name],
      enough: () => false,
      alwaysKeptStates: 0,
    });
    expect(whole.distinctStates).toBeGreaterThanOrEqual(distinctStates);
    expect(whole.counterexample).toEqual(counterexample);
    longest = Math.max(longest, expected.length);
  }
  return longest;
}
