import { closeSync, fsyncSync, openSync, renameSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { syncFolder } from '../../sync-folder.ts';

/** Replaces a file atomically and durably. (`writeFileSync` of Node 20 ignores `flush` for a string.) */
export function replaceFile(file: string, text: string): void {
  const next = `${file}.new`;
  const opened = openSync(next, 'w', 0o600);
  try {
    writeSync(opened, text);
    fsyncSync(opened);
  } finally {
    closeSync(opened);
  }
  renameSync(next, file);
  syncFolder(dirname(file));
}
