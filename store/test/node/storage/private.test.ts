import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForAll } from '../../../../test/cli/run.ts';
import { needsPosix } from '../../../../test/needs.ts';
import { isWorldReadable } from '../../../src/node/storage/permissions.ts';

const folder = folderForAll();

test('isReadByAll is true only for an existing world-readable file', needsPosix, () => {
  const file = join(folder, 'n1.json');
  expect(isWorldReadable(file)).toBe(false);
  writeFileSync(file, '');
  const seen = [0o600, 0o640, 0o644].map((mode) => {
    chmodSync(file, mode);
    return isWorldReadable(file);
  });
  expect(seen).toEqual([false, false, true]);
});
