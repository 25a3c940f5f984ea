/** Z3 proves each model and the code of its roles, and finds a counterexample for each control of a model. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

const prove = (...args: string[]) =>
  promisify(execFile)('npm', ['run', '-s', 'prove', '--', ...args], { cwd: root });

// The proof of single-decree Paxos runs as a transcript of docs/verified.md.
test.each([
  [
    'multi-paxos',
    'only chosen values are learned, a read index covers every slot that its membership had chosen, the slot after a read index was not chosen when the read arrived, only a submitted value or the no-op is chosen, a slot has one chosen value, and only chosen slots are truncated',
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
  // One of the two runs also tests the option that prints the intended failures.
  const printsControls = model === 'raft';
  const { stdout } = await prove(model, ...(printsControls ? ['--controls'] : []));
  expect(stdout).toContain(`✓ proved of the model: ${theorem}`);
  expect([...stdout.matchAll(/^✓ (\S+): \d+ claims proved/gm)].map(([, file]) => file)).toEqual(files);
  expect(stdout.includes('✓ proved of the code')).toBe(files.length > 0);
  expect(/\n {2}if .*plain and full roles are not mixed.*`changesAfter`.*\n$/.test(stdout)).toBe(
    files.length > 0,
  );
  expect(stdout).toMatch(/^The proof notices [1-9]\d+ deliberate mistakes/m);
  if (printsControls) expect(stdout).toContain('a server votes twice in a term\n  The proof fails in "vote"');
  else expect(stdout).not.toContain('The proof fails');
});

test.each([
  ['a relative', './spec/learner.ts'],
  ['an absolute', join(root, 'spec/learner.ts')],
])('one role is proved alone by %s path, and the output does not claim the theorem', async (_kind, file) => {
  const { stdout } = await prove(file);
  expect(stdout.split('\n')).toEqual([
    expect.stringMatching(/^✓ spec\/learner.ts: \d+ claims proved/),
    '',
    'Only this role is proved. The theorem needs: npm run prove -- paxos',
    '',
  ]);
});

test('a file without a role is refused with the list of the roles', async () => {
  await expect(prove('spec/ballot.ts')).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringContaining('\n  spec/multi-paxos/full/leader.ts\n'),
  });
});
