/** Protects the files of other programs from a node whose `data` names the wrong folder. */
import { existsSync, lstatSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncFolder } from '../../sync-folder.ts';
import { StorageError } from '../node/interfaces.ts';

/** Exists until a new folder has its identity, so that an interrupted first start can be repeated. */
const CLAIM_FILE = 'synod-first-start';

/**
 * Reserves some names in a folder that has no identity yet. LevelDB would rewrite a database that it found there,
 * and the journal would overwrite its files.
 *
 * @throws StorageError if one of the names is in use
 */
export function claimFolder(folder: string, names: readonly string[]): void {
  const claim = join(folder, CLAIM_FILE);
  if (existsSync(claim)) return;
  const taken = names.map((name) => join(folder, name)).find(isInUse);
  if (taken !== undefined)
    throw new StorageError(
      `${taken} exists, but ${folder} has no identity.json: a first start needs a new or empty folder`,
    );
  writeFileSync(claim, '', { flag: 'wx', mode: 0o600 });
  syncFolder(folder);
}

/** Ends the claim, once the identity says whose files the folder has. */
export function releaseClaim(folder: string): void {
  rmSync(join(folder, CLAIM_FILE));
}

/** An empty folder is free: it may be the mount point of a volume. */
function isInUse(path: string): boolean {
  const status = lstatSync(path, { throwIfNoEntry: false });
  return status !== undefined && !(status.isDirectory() && readdirSync(path).length === 0);
}
