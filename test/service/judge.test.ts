/** Compares the judge of a service's history with a search through all orders. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Operation } from '../../src/service/cluster.ts';
import { judge } from '../../src/service/judge.ts';
import type { Subject } from '../../src/service/options.ts';

/** `rare` seems to be a read, but resets the state 2. */
const NEXT: Record<string, (state: number) => number> = {
  add: (state) => (state + 1) % 3,
  double: (state) => (2 * state) % 3,
  read: (state) => state,
  rare: (state) => (state === 2 ? 0 : state),
};
const subject = {
  initialState: '0',
  reads: ['read', 'rare'],
  apply: (state: string, input: string) => ({
    state: `${NEXT[input]!(+state)}`,
    output: `${+(state === '0')}`,
  }),
} as unknown as Subject;

const arbitrary = fc.array(
  fc.record({
    input: fc.constantFrom(...Object.keys(NEXT)),
    start: fc.nat(9),
    length: fc.nat(4),
    output: fc.constantFrom('0', '1', null),
  }),
  { minLength: 3, maxLength: 6 },
);
const histories = (await fc.sample(arbitrary, { seed: 1, numRuns: 1500 })).map((drawn) =>
  drawn
    .map(({ input, start, length, output }, index) => ({
      client: `c${index}`,
      input,
      invoked: 20 * start + index + 1,
      returned: output === null ? null : 20 * (start + length) + index + 11,
      reply: { output },
    }))
    .sort((a, b) => a.invoked - b.invoked),
) as unknown as Operation[][];

function hasOrder(rest: readonly Operation[], state: string): boolean {
  if (rest.every(({ returned }) => returned === null)) return true;
  return rest.some((next) => {
    if (rest.some(({ returned }) => returned !== null && returned < next.invoked)) return false;
    const after = subject.apply(state, next.input, next.client);
    if (next.returned !== null && after.output !== next.reply!.output) return false;
    return hasOrder(
      rest.filter((other) => other !== next),
      after.state,
    );
  });
}

const countDifferences = (given: Subject) =>
  histories.filter((history) => (judge(given, history).verdict === 'linearizable') !== hasOrder(history, '0'))
    .length;

test('the judge agrees with all orders, even if an input is wrongly taken for a read', () => {
  const valid = histories.filter((history) => hasOrder(history, '0'));
  expect(Math.min(valid.length, histories.length - valid.length)).toBeGreaterThan(300);
  expect(countDifferences(subject)).toBe(0);
});

test('the comparison notices a judge with another model', () => {
  const apply: Subject['apply'] = (state, input, client) =>
    subject.apply(state, input.replace('rare', 'read'), client);
  expect(countDifferences({ ...subject, apply })).toBeGreaterThan(0);
});
