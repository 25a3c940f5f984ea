/** A lock file records the digest of Synod's code, so the digest must cover every source of a checkout. */
import { appendFileSync, cpSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { root, temporaryFolder } from './cli/run.ts';

test('a change in any folder of the sources changes the digest', async () => {
  const checkout = temporaryFolder();
  const files = [
    'src/version.ts',
    'src/support/json.ts',
    'spec/multi-paxos/plain/leader.ts',
    'model-check/reference/search.ts',
  ];
  for (const file of files) {
    mkdirSync(join(checkout, dirname(file)), { recursive: true });
    cpSync(join(root, file), join(checkout, file));
  }
  const { computeCodeDigest } = await import(join(checkout, 'src/version.ts'));
  for (const file of files) {
    const before = computeCodeDigest();
    expect(computeCodeDigest()).toBe(before);
    appendFileSync(join(checkout, file), '\n');
    expect(computeCodeDigest(), file).not.toBe(before);
  }
});
