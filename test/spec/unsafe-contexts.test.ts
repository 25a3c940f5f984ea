import { expect, test, vi } from 'vitest';
import { fire, leader, majorities, proposer, step, transition } from '../../spec/index.ts';

const acceptors = ['a1', 'a2', 'a3', 'a4'];
const start = { type: 'start', value: 'Ann' } as const;
const halves = [acceptors.slice(0, 2), acceptors.slice(2)];

test.each([
  ['disjoint quorums', { phase1: halves, phase2: halves }],
  ['an empty quorum', { phase1: [[]], phase2: [acceptors] }],
])('transition and step refuse %s in every call, and fire does not', (_, quorums) => {
  const context = { id: 'p1', acceptors, quorums };
  for (const take of [transition, step, transition])
    expect(() => take(proposer, context, proposer.initial, start)).toThrow(
      /^quorums: .* expected every phase 1/,
    );
  expect(fire(proposer, context, proposer.initial, start).rule).toBe('1a');
});

test('a window above changesAfter is refused', () => {
  const context = { id: 'p1', acceptors, quorums: majorities(acceptors), replicas: [], changesAfter: 2 };
  const timeOut = (window: number) =>
    step(leader, { ...context, window }, leader.initial, { type: 'time-out' });
  expect(() => timeOut(3)).toThrow('window: 3: expected at most changesAfter');
  expect(timeOut(2).rule).toBe('1a');
});

test('a safe context may have further fields, and flexible quorums', () => {
  const quorums = { phase1: [acceptors], phase2: acceptors.map((name) => [name]) };
  const context = { id: 'p1', acceptors, quorums, logger: console };
  expect(transition(proposer, context, proposer.initial, start).rule).toBe('1a');
});

test('quorums of another form are left to the role', () => {
  const context = { id: 'p1', acceptors, quorums: { phase1: [acceptors] } as never };
  expect(transition(proposer, context, proposer.initial, start).rule).toBe('1a');
});

test('equal quorums are compared once, even if each call builds them anew', () => {
  const members = ['b1', 'b2', 'b3'];
  const comparisons = [0, 1].map(() => {
    const quorums = majorities(members);
    const spies = quorums.phase2.map((quorum) => vi.spyOn(quorum, 'includes'));
    transition(proposer, { id: 'p1', acceptors: members, quorums }, proposer.initial, start);
    return spies.flatMap(({ mock }) => mock.calls).length;
  });
  expect(comparisons.map((count) => count > 0)).toEqual([true, false]);
});
