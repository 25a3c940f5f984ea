/** Leaders and replicas of the log that break nothing, and get nowhere. */
import { expect } from 'vitest';
import { atNight, testEach } from '../../budget.ts';
import { found, mistaken, reportOn } from './represents.ts';

const decisions = { replicas: 1, learning: 'distinguished', acceptors: 1 };

testEach([
  ...atNight([
    'leader',
    'never-proposes',
    {},
    /p1 has run 3 ballots .* no value is chosen in slot 1/,
  ] as const),
  ['leader', 'forgets-reports', {}, /p2 has run 3 ballots .* no value is chosen in slot 1/],
  ['leader', 'leaves-gaps', { slots: 2 }, /p2 has run 3 ballots .* no value is chosen in slot 1/],
  ...atNight(['leader', 'never-retries', {}, /p1 has run 3 ballots/] as const),
  ['replica', 'never-applies', { acceptors: 1 }, /r1 has not learned it/],
] as const)('a %s that %s', async (role, mistake, bounds, facts) => {
  const report = await reportOn(role, mistaken(mistake), bounds);
  expect(found(report)).toBe('makes-progress');
  expect(report.counterexample?.facts).toMatch(facts);
});

testEach([...atNight({ slots: 2 }), { slots: 2, ...decisions }])(
  'a leader that does all that makes progress: %o',
  async (bounds) => {
    expect(found(await reportOn('leader', mistaken('none'), bounds))).toBe('holds');
  },
);
