/** What a report says about the mistakes of an independent port. */
import { expect, test } from 'vitest';
import { synod } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { commandOf } from './port.ts';

const python = needsTool('python3');

async function printViolation(mistake: string, ...options: string[]) {
  const [role] = mistake.split('/');
  const { status, stdout } = await synod('check', 'paxos', `--${role}`, commandOf(mistake), ...options);
  expect(status, stdout).toBe(1);
  return stdout;
}

test('a cause has a line for each event, and says why the response is wrong', python, async () => {
  const report = await printViolation('learner/votes-by-value');
  expect(report).toContain(
    [
      '  Cause (step 14):',
      'l1 receives accepted (1.p1, v1) from a2.',
      'l1 receives accepted (1.p2, v1) from a1.',
      'l1 then learns v1.',
      'l1 should wait until a quorum of different acceptors has voted for that value in one ballot.\n',
    ].join('\n    '),
  );
  expect(report).not.toContain('unusual rounds');
  // The port reports its state as JSON in a string.
  expect(report).toContain('  l1.state.votes.v1: added, with the value ["a2"]\n');
});

test('a step shows a message that the program has sent before', python, async () => {
  expect(await printViolation('proposer/round-not-on-disk', '--crashes', '1', '--quick')).toMatch(
    /proposer p\d is asked to propose v\d, and sends prepare 1\.p\d again\n/,
  );
});

test('a cause says why its run has unusual rounds and names', python, async () => {
  const report = await printViolation('acceptor/ballots-as-text', '--acceptors', '1', '--quick');
  expect(report).toMatch(/ should .*\n {4}This run has unusual rounds, values and names, because /);
});
