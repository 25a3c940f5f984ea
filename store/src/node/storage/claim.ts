/**
 * Protects the files of other programs from a node whose `data` setting names the wrong folder. A folder that
 * belongs to a node has a file identity.json, which names that node.
 */
import { existsSync, lstatSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncFolder } from '../../../../src/support/sync-folder.ts';
import { StorageError } from '../contracts/interfaces.ts';

/**
 * A file that exists until a new folder has its identity.json, so that an interrupted first start can be
 * repeated: this file shows that the files already in the folder are the node's own.
 */
const CLAIM_FILE = 'synod-first-start';

/**
 * Reserves the given file names in a folder that has no identity.json yet. Without this check, LevelDB would
 * rewrite a database that it found there, and the journal would overwrite files that have its names. Does
 * nothing if an interrupted first start has already claimed the folder.
 *
 * @throws StorageError if one of the names is in use
 */
export function claimFolder(folder: string, names: readonly string[]): void {
  const claimPath = join(folder, CLAIM_FILE);
  if (existsSync(claimPath)) return;
  const usedPath = names.map((name) => join(folder, name)).find(isInUse);
  if (usedPath !== undefined)
    throw new StorageError(
      `${usedPath} exists, but ${folder} has no identity.json: a first start needs a new or empty folder`,
    );
  writeFileSync(claimPath, '', { flag: 'wx', mode: 0o600 });
  syncFolder(folder);
}

/** Removes the claim file. Call this once identity.json records which node owns the folder. */
export function releaseClaim(folder: string): void {
  rmSync(join(folder, CLAIM_FILE));
}

/**
 * Returns whether a path is taken. An empty folder counts as free, since it may be a volume's mount point.
 */
function isInUse(path: string): boolean {
  const status = lstatSync(path, { throwIfNoEntry: false });
  return status !== undefined && !(status.isDirectory() && readdirSync(path).length === 0);
}
