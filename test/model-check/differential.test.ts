import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { byEngine, byOracleWithin } from './compare.ts';
import { Additions, build, extended, most, Spec } from './random-system.ts';

// In CI, later runs and larger systems reach hardly any further branch of the engine.
const runs = budget({ ci: 40, night: 500 });

describe('engine against the reference checker, on random systems', () => {
  test('they agree on states, transitions, diameter, calls, rules, and every shortest length', async () => {
    const states = budget({ ci: 256, night: 800 });
    let compared = 0;
    await fc.assert(
      fc.property(Spec, async (spec) => {
        const system = build(spec);
        const expected = byOracleWithin(system, most(spec, states));
        if (!expected) return;
        compared += 1;
        expect(await byEngine(system)).toEqual(expected);
      }),
      { numRuns: runs },
    );
    // The others have too many states for the reference checker.
    expect(compared).toBeGreaterThan(0.6 * runs);
  });

  test('they agree on actions, several initial states and ordered links', async () => {
    const states = budget({ ci: 340, night: 800 });
    await fc.assert(
      fc.property(Spec, Additions, async (spec, additions) => {
        const system = extended(build(spec), additions);
        const expected = byOracleWithin(system, most(spec, states));
        if (expected) expect(await byEngine(system)).toEqual(expected);
      }),
      { numRuns: budget({ ci: 20, night: 500 }) },
    );
  });
});
