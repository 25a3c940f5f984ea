import { StorageError, StorageUnavailable } from './interfaces.ts';

/** Matches the messages for a full disk. LevelDB passes on only the system's message, not its error code. */
const DISK_FULL = /\b(ENOSPC|EDQUOT)\b|no space left|quota exceeded/i;

/**
 * Converts an error of LevelDB or of the file system into a StorageError about `path`. The result is a
 * StorageUnavailable if the disk is full or the database is locked, because a later start may then succeed.
 */
export function toStorageError(path: string, error: Error & { readonly code?: unknown }): StorageError {
  if (error.code === 'LEVEL_LOCKED')
    return new StorageUnavailable(
      `${path}: another ${error.message.includes('already held by process') ? 'part of this process' : 'process'} has it open; each node needs its own data folder`,
    );
  const ErrorClass = DISK_FULL.test(error.message) ? StorageUnavailable : StorageError;
  return new ErrorClass(`${path}: ${error.message}`);
}
