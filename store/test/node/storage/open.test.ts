import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../test/cli/run.ts';
import { openStorage } from '../../../src/node/storage/open.ts';

/** A first start syncs a few files, and at most each folder up to the root. */
const MAX_SYNCS = 100;

// On Windows, no path that `mkdir` returns is spelled like a parent of the folder.
test('a first start ends if the first new folder is no parent of the data folder', async () => {
  // An endless loop would block the whole process, so this spy makes the loop fail.
  const sync = vi.spyOn(fs, 'fsyncSync').mockImplementation(() => {
    if (sync.mock.calls.length > MAX_SYNCS) throw new Error('the start does not end');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    sync.mockRestore();
    syncBuiltinESMExports();
  });
  const base = temporaryFolder();
  fs.mkdirSync(`${base}/old`);
  const folder = `${base}/old/new/../../data/n1`;
  const storage = await openStorage({
    folder,
    cluster: 'c',
    node: 'n1',
    firstStart: true,
    capacity: 1 << 16,
  });
  await storage.close();
  expect(fs.readdirSync(`${base}/data/n1`)).toContain('identity.json');
});
