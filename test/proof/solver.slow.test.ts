/** Z3 proves each model and the code of its roles, and finds a counterexample for each control of a model. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

// The proof of single-decree Paxos runs as a transcript of docs/verified.md.
test.each([
  [
    'multi-paxos',
    'only a submitted value or the no-op is chosen, a slot has one chosen value, only chosen values are learned, only chosen slots are truncated, a read index covers every slot that its membership had chosen, and the slot after a read index was not chosen when the read arrived',
    [
      'spec/multi-paxos/plain/acceptor.ts',
      'spec/multi-paxos/plain/leader.ts',
      'spec/multi-paxos/plain/replica.ts',
      'spec/multi-paxos/full/acceptor.ts',
      'spec/multi-paxos/full/leader.ts',
      'spec/multi-paxos/full/replica.ts',
    ],
  ],
  ['raft', 'election safety, log matching, leader completeness, and state machine safety', []],
])('%s is proved, and each control of its model fails', async (model, theorem, files) => {
  const { stdout } = await promisify(execFile)('npm', ['run', '-s', 'prove', '--', model], { cwd: root });
  expect(stdout).toContain(`✓ proved of the model: ${theorem}`);
  expect([...stdout.matchAll(/^✓ (\S+): \d+ claims proved/gm)].map(([, file]) => file)).toEqual(files);
  expect(stdout.includes('✓ proved of the code')).toBe(files.length > 0);
});
