import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, start, temporaryFolder } from '../cli/run.ts';

test('CI fails a skipped test, unless the reason is on its list', async () => {
  const report = join(temporaryFolder(), 'report.json');
  const node = (...args: string[]) => start([process.execPath, ...args], { cwd: root }).ended;
  await node(
    'node_modules/vitest/vitest.mjs',
    'run',
    '--root=test/suite/skips',
    '--no-cache',
    '--reporter=json',
    `--outputFile=${report}`,
  );

  const { status, stdout, stderr } = await node('.ci/count-tests.mjs', report);
  expect({ status, stdout }).toEqual({ status: 1, stdout: '1 3 1\n' });
  expect(stderr.trimEnd().split('\n')).toEqual([
    'failed: has no reason: skipped, because no reason is given, or a hook has failed',
    'failed: a suite without its tool an inner suite row 1: skipped, because a tool is missing (no-such-program)',
    'failed: a suite without its tool an inner suite row 2: skipped, because a tool is missing (no-such-program)',
    'skipped: SYNOD_SHARED does not name the public data: 1',
  ]);
});
