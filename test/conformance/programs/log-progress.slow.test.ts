/** Leaders and replicas of the log that are safe but make no progress. */
import { expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../spec/index.ts';
import { createLogSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { budget } from '../../budget.ts';
import { checked, ours } from './external.ts';
import { found, mistaken, reportOn } from './represents.ts';

const decisions = { replicas: 1, learning: 'distinguished', acceptors: 1 };

test.each([
  ['leader', 'never-proposes', {}, /p1 has run 3 ballots .* no value is chosen in slot 1/],
  ['leader', 'forgets-reports', {}, /p2 has run 3 ballots .* no value is chosen in slot 1/],
  ['leader', 'leaves-gaps', { slots: 2 }, /p2 has run 3 ballots .* no value is chosen in slot 1/],
  ['leader', 'never-retries', {}, /p1 has run 3 ballots/],
  ['replica', 'never-applies', { acceptors: 1 }, /r1 has not learned it/],
] as const)('a %s with the mistake %s violates makes-progress', async (role, mistake, bounds, facts) => {
  const report = await reportOn(role, mistaken(mistake), bounds);
  expect(found(report)).toBe('makes-progress');
  expect(report.counterexample?.facts).toMatch(facts);
});

test.each([...budget({ ci: [], night: [{ slots: 2 }] }), { slots: 2, ...decisions }])(
  'a correct leader makes progress: %o',
  async (bounds) => {
    expect(found(await reportOn('leader', mistaken('none'), bounds))).toBe('holds');
  },
);

test.each(['w', 'r'])(
  'the built-in leader holds with the clients %s and a reconfiguration',
  async (clients) => {
    const bounds = { acceptors: 1, leaders: 1, replicas: 1, slots: 2, window: 1, learning: 'distinguished' };
    const configuration = MultiPaxosConfiguration.parse({ ...bounds, clients, reconfigure: 'a2' });
    const report = await checked(createLogSetup(configuration), {
      leader: ours('none', 'stateless', configuration),
    });
    expect(report.foreign?.flatMap(({ findings }) => findings)).toEqual([]);
    expect(report.verdict).toBe('holds');
  },
);
