/** The benchmark of the store shares its helpers with the tests, but runs outside of vitest. */
import { expect, test } from 'vitest';
import { root, start, temporaryFolder } from '../../../test/cli/run.ts';

test('npm run bench:cluster starts a cluster and reports a failover', async () => {
  const options = ['--failover', '--kills', '1'];
  // Another temporary folder hides the command that vitest has built.
  const command = ['env', `TMPDIR=${temporaryFolder()}`, 'npm', 'run', '-s', 'bench:cluster'] as const;
  const ended = await start([...command, '--', ...options], { cwd: root }).ended;
  expect(ended).toMatchObject({ status: 0, stdout: expect.stringContaining('The leader was killed') });
});
