/** Correct programs pass, and a program is held to what it announces in `hello`. */
import { expect, test } from 'vitest';
import { synod, temporaryFile } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';
import { needsTool } from '../../needs.ts';
import { announcing, commandOf, editPort } from './port.ts';

const python = needsTool('python3');
const check = (role: string, command: string, ...options: string[]) =>
  synod('check', 'paxos', `--${role}`, command, '--quick', '--strict', '--walks', '20', ...options);

test('an acceptor with integer ballots passes, also with unusual names and rounds', python, async () => {
  const { status, stdout } = await check(
    'acceptor',
    `python3 '${fixturePath('programs/integer_ballots.py')}'`,
  );
  expect([status, stdout]).toEqual([0, expect.stringMatching(/\d+ calls with unusual rounds/)]);
  expect(stdout).not.toMatch(/differs|could not be led/);
});

test('a program that does not ask for the proposers does not get them', python, async () => {
  const command = editPort(
    'self.me, self.disk = me, {}',
    'self.me, self.disk = me, {}; assert "proposers" not in me',
  );
  expect((await check('acceptor', command, '--acceptors', '1')).status).toBe(0);
  expect((await check('acceptor', announcing({ needsProposers: true }, command))).status).toBe(2);
});

test('an acceptor that votes only in promised ballots passes, unless P1 is selected', async () => {
  const command = 'node test/conformance/programs/represents.mjs votes-only-if-promised';
  expect((await check('acceptor', command)).status).toBe(0);
  expect((await check('acceptor', command, '--property', 'P1')).stdout).toContain('✗ violated: P1');
});

test.each([
  ['ignores', 'if True: return\n        if False:', /p1 then sends prepare 2\.p1\./],
  ['fails on', 'if 1 / 0:', /p1 then gives no valid response\./],
])('a proposer that announces nacks and %s them is violated', python, async (_, edit, cause) => {
  const silent = editPort('if bug("proposer/nack-counts-as-promise"):', edit);
  const command = announcing({ features: ['nacks'] }, silent);
  const { status, stdout } = await check('proposer', command, '--acceptors', '1', '--json');
  expect(status).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    counterexample: { property: 'has-features', facts: expect.stringContaining('feature nacks') },
    guiltyAnswers: { answers: [{ text: expect.stringMatching(cause) }] },
  });
  const saved = temporaryFile('report.json', stdout);
  expect((await synod('replay', saved, '--proposer', command)).status).toBe(1);
  expect((await synod('replay', saved, '--proposer', silent)).status).toBe(0);
});

test('a working feature passes, and an unknown one is refused', python, async () => {
  const announce = (...features: string[]) =>
    check('proposer', announcing({ features }, commandOf('none')), '--acceptors', '1');
  expect((await announce('nacks', 'reads')).status).toBe(0);
  expect(await announce('nack')).toMatchObject({ status: 2, stderr: expect.stringContaining('features') });
});
