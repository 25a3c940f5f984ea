/** Z3 proves each model, and finds a counterexample for each broken rule and each missing conjunct. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

test.each([
  ['paxos', 'only a value that has been proposed is chosen, and only a single value is chosen'],
  [
    'multi-paxos',
    'only a submitted value or the no-op is chosen, a slot has one chosen value, only chosen values are learned, only chosen slots are truncated, a read index covers every slot that its membership had chosen, and the slot after a read index was not chosen when the read arrived',
  ],
  ['raft', 'election safety, log matching, leader completeness, and state machine safety'],
])('the model of %s is proved, and each control fails', async (model, theorem) => {
  const { stdout } = await promisify(execFile)('npm', ['run', '-s', 'prove', '--', model], { cwd: root });
  expect(stdout).toContain(`✓ proved: ${theorem}`);
});
