/** A sample of the galleries is computed again, by the script that writes them. */
import { expect, test } from 'vitest';
import { systems } from '../../src/systems/registry.ts';
import { budget, withoutSlow } from '../budget.ts';
import { root, start } from '../cli/run.ts';

test('the recorded entries of the galleries are what the checker finds today', async () => {
  const stride = budget({ ci: 12, night: 4 });
  // The entries of these two mutants have three million states together.
  const SLOW = ['accepting-is-no-promise', 'older-snapshot-installed'];
  const sample = systems
    .filter(({ name }) => ['paxos', 'multi-paxos', 'raft'].includes(name))
    .flatMap(({ mutants }) => mutants.filter((_, index) => index % stride === 0).map(({ name }) => name));
  const names = withoutSlow(sample, (name) => SLOW.includes(name));
  expect(names.length).toBeGreaterThanOrEqual(9);
  const ended = await start(['npm', 'run', '-s', 'gallery', '--', '--check', ...names], { cwd: root }).ended;
  expect(ended).toMatchObject({ status: 0, stderr: '' });
});
