import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { syncFolder } from '../../src/support/sync-folder.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test('syncFolder ignores errors from platforms that cannot sync a folder, and throws other errors', () => {
  const sync = vi.spyOn(fs, 'fsyncSync');
  syncBuiltinESMExports();
  const failing = (code: string) => () => {
    throw Object.assign(new Error(code), { code });
  };
  syncFolder(tmpdir());
  // Windows, and a network file system.
  for (const code of ['EPERM', 'EINVAL']) {
    sync.mockImplementationOnce(failing(code));
    syncFolder(tmpdir());
  }
  sync.mockImplementationOnce(failing('EIO'));
  expect(() => syncFolder(tmpdir())).toThrow('EIO');
  expect(sync).toHaveBeenCalledTimes(4);
  expect(() => syncFolder('/no/such/folder')).toThrow('ENOENT');
});
