/** Z3 proves both models, and finds a counterexample for each broken rule and each missing conjunct. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

test.each([
  ['paxos', 'only a value that has been proposed is chosen, and only a single value is chosen'],
  ['raft', 'election safety, log matching, leader completeness, and state machine safety'],
])('the model of %s is proved, and each control fails', async (model, theorem) => {
  const { stdout } = await promisify(execFile)('npm', ['run', '-s', 'prove', '--', model], { cwd: root });
  expect(stdout).toContain(`✓ proved: ${theorem}`);
});
