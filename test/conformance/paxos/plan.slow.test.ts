/** The recommended command, on an independent port with switchable mistakes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../spec/index.ts';
import { planCheck } from '../../../src/conformance/paxos/plan.ts';
import { budget } from '../../budget.ts';
import { report, temporaryFolder } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';
import { needsTool } from '../../needs.ts';
import { commandOf, HARMLESS, MISTAKES, systemOf } from './port.ts';

const python = needsTool('python3');

function check(mistake: string, ...options: string[]) {
  const [role = ''] = mistake.split('/');
  return report(systemOf(role), `--${role.replace('log-', '')}`, commandOf(mistake), '--strict', ...options);
}

// large-runs.slow.test.ts tries every mistake without the searches, which take most of the time.
test.each(budget({ ci: ['log-acceptor/nothing-on-disk'], night: MISTAKES }))(
  '%s is violated, and the report names the cause',
  python,
  async (mistake) => {
    const { verdict, guiltyAnswers, counterexample } = await check(mistake);
    expect(verdict).toBe('violated');
    if (counterexample?.property !== 'well-behaved')
      expect(guiltyAnswers?.answers[0]).toMatchObject({
        role: mistake.split('/')[0],
        lines: expect.arrayContaining([expect.stringMatching(/^\w+ should /)]),
      });
  },
);

const correct = ['acceptor', 'proposer', 'learner', 'log-acceptor', 'leader', 'replica'].map(
  (role) => `${role}/none`,
);

test.each(budget({ ci: ['leader/begins-with-no-op'], night: [...correct, ...HARMLESS] }))(
  '%s holds',
  python,
  async (variation) => {
    const options = budget({ ci: ['--slots', '1', '--walks', '40'], night: [] });
    const { verdict, covers } = await check(variation, ...options);
    expect(verdict).toBe('holds');
    const unchecked = variation.startsWith('leader') ? [expect.stringMatching(/implement them: skips$/)] : [];
    expect(covers.slice(-1 - unchecked.length)).toEqual([
      expect.stringMatching(/^only sampled, in [\d,]+ random walks: 1 to 7 acceptors, rounds up to \d\d/),
      ...unchecked,
    ]);
  },
);

test.each([
  [{ election: 'asynchronous' }, 'peers'],
  [{ reconfigure: 'a2', replicas: 1 }, 'changesAfter'],
])('%j keeps the small searches, whose leaders have the field %s', (bounds, field) => {
  const listFurther = (given: object) =>
    planCheck(MultiPaxosConfiguration.parse(given), { leader: './leader' }).further;
  const further = listFurther(bounds);
  expect(further).toMatchObject(listFurther({}).map(({ configuration }) => ({ configuration })));
  const setups = further.flatMap(({ setup }) => [setup, ...setup.relabelledSetups(true)]);
  const leaders = setups.flatMap(({ selves }) => selves.filter(({ role }) => role === 'leader'));
  expect(new Set(leaders.map((self) => field in self))).toEqual(new Set([true]));
});

test('a bound keeps the crashes, and the random walk can be drawn and exported', python, async () => {
  const [diagram = '', vector = ''] = ['run.mmd', 'wrong.jsonl'].map((name) => join(temporaryFolder(), name));
  const outputs = ['--diagram', diagram, '--vector', vector];
  const found = await check('acceptor/empty-value-not-on-disk', '--acceptors', '2', ...outputs);
  expect(found).toMatchObject({
    configuration: { acceptors: 2 },
    counterexample: { property: 'reports-votes' },
  });
  expect(readFileSync(diagram, 'utf8')).toContain('participant a1');
  expect(JSON.parse(readFileSync(vector, 'utf8')).steps.at(-1).send[0].accepted.value).toBe('');
});

test('the check finds a mistake that only its random walks reach', python, async () => {
  const options = ['--acceptors', '2', '--walks', '100'];
  expect((await check('acceptor/none', ...options)).verdict).toBe('holds');
  expect((await check('acceptor/empty-value-not-on-disk', ...options)).verdict).toBe('violated');
});

test('with --crashes 0, no run has a crash', async () => {
  const acceptor = `node '${fixturePath('programs/memory-only-acceptor.mjs')}'`;
  const { verdict, covers } = await report(
    'paxos',
    '--acceptor',
    acceptor,
    '--acceptors',
    '1',
    '--crashes',
    '0',
    '--walks',
    '100',
  );
  expect(verdict).toBe('holds');
  expect(covers.filter((line) => line.includes('crash'))).toEqual([
    'no crashes',
    expect.stringMatching(/^also .*; no crashes; nacks$/),
  ]);
  expect(covers.slice(-3)).toEqual([
    expect.stringMatching(/^not checked: \d+ configurations of the default check, because you gave bounds/),
    expect.stringContaining(' random walks: 1 acceptor, '),
    'not checked, because the acceptor does not seem to implement them: nacks',
  ]);
});
