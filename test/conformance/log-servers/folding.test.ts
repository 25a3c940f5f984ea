import { expect, test } from 'vitest';
import type { Counterexample } from '../../../model-check/index.ts';
import { foldSteps } from '../../../src/report/run-shape.ts';

test.each([
  ['xabababy', 'xab(steps 4 to 7 repeat steps 2 to 3)y'],
  ['aaaaaa', 'a(steps 2 to 5 repeat step 1)a'],
  ['xababy', 'xababy'],
  ['', ''],
])('the steps "%s" are shown as "%s"', (letters, expected) => {
  const steps = [...letters].map((text, index) => ({ number: index + 1, text }));
  expect(
    foldSteps({ steps } as Counterexample)
      .map(({ text }) => text)
      .join(''),
  ).toBe(expected);
});

test('consecutive timers without an effect are folded', () => {
  const steps = ['s1', 's2', 's3', 's1', 's2'].map((actor, index) => ({
    number: index + 1,
    actor,
    event: { type: 'timer', name: 'flush' },
    changed: [],
    text: `${actor} fires its timer flush${actor === 's3' ? ', and decides "a1" in slot 0' : ''}`,
  }));
  expect(foldSteps({ steps } as unknown as Counterexample).map(({ text }) => text)).toEqual([
    '(steps 1 to 2) s1, s2 fire the timer flush',
    ...steps.slice(2).map(({ text }) => text),
  ]);
});
