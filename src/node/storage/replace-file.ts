import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { syncFolder } from '../../support/sync-folder.ts';

/**
 * Replaces a file atomically and durably. The file is synced explicitly, because Node 20 ignores the `flush`
 * option of `writeFileSync` when the data is a string.
 */
export function replaceFile(file: string, text: string, temporaryPath = `${file}.new`): void {
  const descriptor = openSync(temporaryPath, 'w', 0o600);
  try {
    try {
      // Unlike `writeSync`, this continues after a short write, which a nearly full disk can cause.
      writeFileSync(descriptor, text);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    renameSync(temporaryPath, file);
  } catch (error) {
    rmSync(temporaryPath, { force: true });
    throw error;
  }
  syncFolder(dirname(file));
}
