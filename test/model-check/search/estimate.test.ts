import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { estimateTotalStates } from '../../../model-check/search/estimate.ts';
import { root } from '../../cli/run.ts';

/** Level sizes from complete searches: those used to calibrate the bounds, and a held-out set. */
const curves: Record<'calibrated' | 'heldOut', Record<string, number[]>> = JSON.parse(
  readFileSync(join(root, 'test/model-check/level-curves.json'), 'utf8'),
);

const sum = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

/** The estimate while each of the levels is expanded: the level's share of the run, and the bounds. */
function course(sizes: readonly number[]) {
  const total = sum(sizes);
  return sizes.map((size, at) => ({
    weight: size / total,
    bounds: estimateTotalStates(sizes.slice(0, at + 1)),
  }));
}

/** The factor by which the true total lies outside the bounds, or 1 if it lies within them. */
function miss(total: number, { least, most }: { least: number; most: number }): number {
  return Math.max(1, least / total, total / most);
}

function measured(set: Record<string, number[]>) {
  const all = Object.values(set).map((sizes) => ({ total: sum(sizes), course: course(sizes) }));
  const told = all.flatMap(({ total, course: steps }) =>
    steps.flatMap(({ weight, bounds }) => (bounds ? [{ weight, miss: miss(total, bounds) }] : [])),
  );
  const shown = sum(told.map(({ weight }) => weight));
  return {
    systems: all.length,
    shown: shown / all.length,
    // Allow 1%, because the bounds are that close together at the end.
    within: sum(told.filter((each) => each.miss < 1.01).map(({ weight }) => weight)) / shown,
    worst: Math.max(...told.map((each) => each.miss)),
  };
}

describe('the estimate of the number of states', () => {
  test.each(['calibrated', 'heldOut'] as const)(
    '%s: is usually right, and shown for half of a run',
    (set) => {
      const { shown, within, worst } = measured(curves[set]);
      expect(within).toBeGreaterThan(0.95);
      expect(worst).toBeLessThan(1.6);
      expect(shown).toBeGreaterThan(0.45);
    },
  );

  test('is as accurate as the documentation says', () => {
    const { systems, within, worst } = measured(curves.heldOut);
    const page = readFileSync(join(root, 'model-check/architecture.md'), 'utf8');
    expect(page).toContain(`On ${systems} recorded searches`);
    expect(page).toContain(`${(100 * within).toFixed(0)} % of the time`);
    expect(page).toContain(`a factor of ${worst.toFixed(2)}.`);
  });

  test('is withheld while there are too few levels, while they grow steadily, and when the range is too wide', () => {
    expect(estimateTotalStates([1, 3, 9, 20, 9, 3, 1])).toBeUndefined();
    expect(estimateTotalStates(Array.from({ length: 30 }, (_, at) => 3 ** at))).toBeUndefined();
    expect(estimateTotalStates(Array.from({ length: 30 }, () => 100))).toBeUndefined();
    expect(
      estimateTotalStates(Array.from({ length: 12 }, (_, at) => 2 ** (at - (at * at) / 60))),
    ).toBeUndefined();
  });

  test('brackets the total of a bell curve, and narrows towards the end', () => {
    const bell = Array.from({ length: 41 }, (_, at) => Math.round(1e6 * Math.exp(-(((at - 20) / 6) ** 2))));
    const widths = [24, 28, 34].map((levels) => {
      const { least, most } = estimateTotalStates(bell.slice(0, levels)) ?? { least: 0, most: 0 };
      expect(least).toBeLessThan(sum(bell));
      expect(most).toBeGreaterThan(sum(bell));
      return most / least;
    });
    expect(widths).toEqual([...widths].sort((a, b) => b - a));
  });
});
