import { expect, test } from 'vitest';
import type { Counterexample } from '../../../model-check/index.ts';
import { foldRepeats } from '../../../src/report/run-shape.ts';

test.each([
  ['xabababy', 'xab(steps 4 to 7 repeat steps 2 to 3)y'],
  ['aaaaaa', 'a(steps 2 to 5 repeat step 1)a'],
  ['xababy', 'xababy'],
  ['', ''],
])('the steps "%s" are shown as "%s"', (letters, expected) => {
  const steps = [...letters].map((text, index) => ({ number: index + 1, text }));
  expect(
    foldRepeats({ steps } as Counterexample)
      .map(({ text }) => text)
      .join(''),
  ).toBe(expected);
});
