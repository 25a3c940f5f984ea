/** What a report says about the mistakes of an independent port. */
import { expect, test } from 'vitest';
import { majorities } from '../../../spec/index.ts';
import { describeCause } from '../../../src/conformance/paxos/walks/cause.ts';
import type { Step } from '../../../src/conformance/paxos/walks/step.ts';
import { report, synod } from '../../cli/run.ts';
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

test('a cause in a random walk blames the restart that has lost a promise', python, async () => {
  const command = 'python3 examples/python/acceptor_forgets.py';
  const found = await report('paxos', '--acceptor', command, '--acceptors', '3', '--quick', '--walks', '300');
  const [cause] = found.guiltyAnswers?.answers ?? [];
  expect(found.largeRun).toBeDefined();
  expect(found.counterexample?.steps[(cause?.step ?? 0) - 1]).toMatchObject({
    actor: cause?.actor,
    rule: 'crash',
  });
  expect(cause?.text).toMatch(
    /has forgotten what it must keep on disk: .* because it has promised the higher ballot/,
  );
});

test('a cause shows the input of the guilty step, even if that input is about another slot', () => {
  const quorums = majorities(['a1']);
  const self = { role: 'leader', id: 'p1', acceptors: ['a1'], quorums, replicas: ['r1'], window: 1 } as const;
  const steps = [1, 2].map((slot): Step => {
    const message = { type: 'decision', from: 'r1', to: ['p1'], slot, value: 'x' } as const;
    return { actor: 'p1', event: { type: 'receive', message }, send: [] };
  });
  const cause = { step: steps[1] as Step, slot: 3, did: 'proposes', should: 'wait' };
  expect(describeCause(cause, steps, [self]).answers[0]?.lines).toEqual([
    expect.stringMatching(/^p1 receives decision.* 2\b/),
    'p1 then proposes.',
    'p1 should wait.',
  ]);
});

test('a report says that only a lemma is violated', async () => {
  const note = 'Only a lemma is violated. The checked requirements hold within these bounds.';
  expect((await synod('check', 'paxos', '--mutant', 'refusal-forgotten')).stdout).toContain(note);
  expect((await synod('check', 'paxos', '--mutant', 'own-value')).stdout).not.toContain('lemma');
});
