/** Programs that are safe only because they do nothing, or stop early. `--quick` must be enough to notice that. */
import { expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../spec/index.ts';
import { createLogSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { synod, temporaryFile } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { checked, ours } from './external.ts';
import { found, mistaken, reportOn } from './represents.ts';

callAsFunctions('test/conformance/programs/represents.mjs');

const small = { acceptors: 1 };

test.each(['proposer', 'log-acceptor', 'leader', 'replica'] as const)(
  'a correct %s makes progress',
  async (role) => {
    const report = await reportOn(role, mistaken('none'), small);
    expect(found(report)).toBe('holds');
    expect(report.properties[1]).toMatchObject({ name: 'makes-progress', verdict: 'holds' });
  },
);

test.each([
  ['acceptor', 'withholds-promise', /no value is chosen/, /should send promise/],
  ['acceptor', 'withholds-accepted', /no value is chosen/, /should send accepted/],
  ['acceptor', 'only-round-1', /no value is chosen/, /should send promise/],
  ['proposer', 'withholds-prepare', /no value is chosen/, /should start a ballot/],
  ['proposer', 'withholds-accept', /no value is chosen/, /should propose/],
  ['proposer', 'only-round-1', /no value is chosen/, /should start a ballot/],
  ['learner', 'withholds-decision', /l1 does not learn/, /should send a decision/],
  ['learner', 'ignores-decisions', /l2 does not learn/, /should learn the announced value/],
  ['learner', 'never-reminds', /l2 does not learn/, /the rule remind in spec\/learner\.ts/],
  ['log-acceptor', 'withholds-promise', /no value is chosen in slot 1/, /should send promise/],
  ['leader', 'never-proposes', /no value is chosen in slot 1/, /should propose/],
  ['leader', 'forgets-reports', /no value is chosen in slot 1/, /should propose the reported value/],
  ['leader', 'leaves-gaps', /no value is chosen in slot/, /should propose no-op or a command/],
  ['leader', 'never-retries', /no value is chosen in slot/, /should start a ballot/],
  ['leader', 'one-command-a-ballot', /although p\d leads in the highest ballot/, /should propose/],
  ['leader', 'skips-slot', /although p\d leads in the highest ballot/, /should propose/],
  ['replica', 'never-applies', /r1 does not apply slot 1/, /should apply slot 1/],
  ['replica', 'withholds-ask', /does not apply slot/, /the rules ask and supply/],
] as const)('a %s with the mistake %s violates makes-progress', async (role, mistake, facts, cause) => {
  const report = await reportOn(role, mistaken(mistake), small);
  expect(report.counterexample).toMatchObject({
    property: 'makes-progress',
    facts: expect.stringMatching(facts),
  });
  expect(report.guiltyAnswers?.answers[0]?.text).toMatch(cause);
});

test('a replica without the rule remind is told that it stalls after a restart of the leader', async () => {
  const command = mistaken('never-reminds');
  const check = (...options: string[]) =>
    synod('check', 'multi-paxos', '--replica', command, '--acceptors', '1', '--quick', ...options);
  const { status, stdout } = await check();
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /leader p1 crashes and restarts\n.*the faults end.*a leader that has restarted.*the rule remind/s,
  );

  const saved = temporaryFile('stall.json', (await check('--json')).stdout);
  expect((await synod('replay', saved, '--replica', command)).status).toBe(1);
  expect((await synod('replay', saved, '--replica', mistaken('none'))).status).toBe(0);
});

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
