import { expect, test } from 'vitest';
import { describeGrowingFields } from '../../../src/conformance/programs/growing-fields.ts';
import { detectUnboundedGrowth } from '../../../src/conformance/programs/growth.ts';
import { createLocalState } from '../../../src/conformance/programs/local-state.ts';
import { countRepetitions } from '../../../src/conformance/programs/show.ts';

test.each<[string, (step: number) => unknown, string]>([
  [
    'a counter after a field that alternates',
    (step) => ({ isOdd: step % 2 === 1, metrics: { requests: step } }),
    'state.metrics.requests has 10 values, such as 8 and 9',
  ],
  [
    'a list',
    (step) => ({ seen: Array(step).fill('prepare') }),
    'state.seen gets new entries, and has up to 9',
  ],
  [
    'a table with new keys',
    (step) => ({ byId: { [step]: true } }),
    'state.byId gets new entries, and has up to 1',
  ],
  [
    'each of two counters',
    (step) => ({ reads: step, writes: 2 * step }),
    'state.reads has 10 values, such as 8 and 9; state.writes has 10 values, such as 16 and 18',
  ],
  [
    'the end of a long text',
    (step) => `${'x'.repeat(200)} handledRequests=${step}`,
    'state has 10 values, such as "...xxx handledRequests=8" and "...xxx handledRequests=9"',
  ],
])('growth is traced to %s', (_name, stateAt, expected) => {
  const states = Array.from({ length: 10 }, (_, step) => ({ state: stateAt(step) }));
  expect(describeGrowingFields(states)).toBe(expected);
});

test('a long run of equal inputs on the path to a finding is counted', () => {
  const path = ['restart', 'restart', ...Array(99).fill('time-out'), 'restart'];
  expect(countRepetitions(path)).toEqual(['restart', 'restart', 'time-out (99 times)', 'restart']);
});

test('the limit on the number of states names the field too', () => {
  const states = Array.from({ length: 20_001 }, (_, ticks) =>
    createLocalState('s1', { state: { term: ticks % 3, ticks } }, undefined),
  );
  const byKey = new Map(states.map((state, index) => [String(index), state]));
  expect(detectUnboundedGrowth(states[0]!, [], byKey, () => expect.unreachable())).toContain(
    '(state.ticks has 20001 values',
  );
});
