/** A harmless mutant does harm outside the conditions that its text states. */
import { expect, test } from 'vitest';
import { report, temporaryFile } from '../cli/run.ts';

const EITHER = [['a1'], ['a2']];
const BOTH = [['a1', 'a2']];

test.each([
  ['paxos --mutant shared-ballots-addressed', 'agreement', EITHER, BOTH],
  ['multi-paxos --mutant change-at-once-of-one --reconfigure a1,a2,a3', 'agreement', BOTH, EITHER],
  ['multi-paxos --mutant read-confirmed-by-phase-1-quorum', 'reads-served', BOTH, EITHER],
])('with flexible quorums, %s violates %s', async (options, property, phase1, phase2) => {
  const quorums = temporaryFile('quorums.json', { phase1, phase2 });
  const args = `${options} --acceptors 2 --property ${property} --quorums`.split(' ');
  expect((await report(...args, quorums)).counterexample?.property).toBe(property);
});
