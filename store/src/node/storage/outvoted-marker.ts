/** A file that exists while a node of a user's machine is outvoted (../embedded/majority.ts). */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../../../src/support/replace-file.ts';
import { toStorageError } from '../contracts/disk-error.ts';

export const OUTVOTED_FILE = 'differs-from-majority';

export const isMarkedOutvoted = (folder: string): boolean => existsSync(join(folder, OUTVOTED_FILE));

/** Records the verdict in the node's folder, for the next start and for a backup of the stopped node. */
export function markOutvoted(folder: string, isOutvoted: boolean): void {
  const file = join(folder, OUTVOTED_FILE);
  try {
    if (isOutvoted) replaceFile(file, 'The state of this node differs from that of a majority.\n');
    else rmSync(file, { force: true });
  } catch (error) {
    throw toStorageError(folder, error as Error);
  }
}
