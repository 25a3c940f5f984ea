import { closeSync, fsyncSync, openSync } from 'node:fs';

/**
 * The error codes which mean that a folder cannot be synced at all. Windows and some network file systems do
 * not support syncing folders, and a folder without read permission cannot be opened. Like other databases,
 * Synod ignores these errors and relies on the file system.
 */
const SYNC_UNSUPPORTED_CODES = new Set(['EPERM', 'EACCES', 'EISDIR', 'EINVAL']);

/**
 * Syncs a folder, so that new and renamed files in it survive a power failure. Does nothing if the folder
 * cannot be synced at all.
 */
export function syncFolder(folder: string): void {
  try {
    const fd = openSync(folder, 'r');
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    if (!SYNC_UNSUPPORTED_CODES.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
