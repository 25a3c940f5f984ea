import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, start, temporaryFolder } from '../cli/run.ts';

test('CI fails a file that does not load, and a skipped test whose reason is not on its list', async () => {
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
  expect({ status, stdout }).toEqual({ status: 1, stdout: '1 4 1\n' });
  const lines = stderr.replaceAll('test/suite/skips/', '').trimEnd().split('\n');
  expect(lines.sort()).toEqual([
    'failed: broken.fixture.ts: this file does not load',
    'failed: skips.fixture.ts: a suite without its tool an inner suite row 1: skipped, because a tool is missing (no-such-program)',
    'failed: skips.fixture.ts: a suite without its tool an inner suite row 2: skipped, because a tool is missing (no-such-program)',
    'failed: skips.fixture.ts: has no reason: skipped, without an option from test/needs.ts, or because of `.only` or a failed hook',
    'skipped: SYNOD_SHARED does not name the public data: 1',
  ]);
});
