/**
 * Reads and writes identity.json, which records the cluster and node that own a data folder, and the format
 * of the data. Every version of Synod reads this file before anything else in the folder.
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { replaceFile } from '../../../../src/support/replace-file.ts';
import { toStorageError } from '../contracts/disk-error.ts';
import { NodeId, type OtherClusterExplainer, StorageError } from '../contracts/interfaces.ts';

const OLDEST_FORMAT = 2;
/** Format 3 only adds rows to format 2, so a folder is migrated by raising the number in identity.json. */
export const LATEST_FORMAT = 3;

export const Identity = z.object({ format: z.int(), cluster: z.string(), node: NodeId });
export type Identity = z.infer<typeof Identity>;
type Owner = Omit<Identity, 'format'> & { readonly explainOtherCluster?: OtherClusterExplainer };

export const identityPath = (folder: string): string => join(folder, 'identity.json');

/**
 * Reads and checks the identity of a folder. Returns null if the folder has no identity.json.
 *
 * @throws StorageError if the folder is unusable, or the file is damaged or names another owner or an unknown format
 */
export function readIdentity(folder: string, owner?: Owner): Identity | null {
  const path = identityPath(folder);
  try {
    statSync(path);
  } catch (error) {
    // An unusable folder must not be mistaken for a new one. `throwIfNoEntry` would also hide ENOTDIR.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw toStorageError(`${folder}: the data cannot be opened`, error as Error);
  }
  const identity = parseIdentity(readFileSync(path, 'utf8'), path);
  checkIdentity(identity, owner ?? identity, path);
  return identity;
}

export function writeIdentity(folder: string, { format, cluster, node }: Identity): void {
  replaceFile(identityPath(folder), `${JSON.stringify({ format, cluster, node })}\n`);
}

/**
 * Checks that stored data belongs to the expected cluster and node, and has a supported format.
 *
 * @param location the path to name in error messages
 * @throws StorageError if the data belongs to another owner, or has an unknown format
 */
export function checkIdentity({ format, cluster, node }: Identity, owner: Owner, location: string): void {
  if (format < OLDEST_FORMAT || format > LATEST_FORMAT)
    throw new StorageError(
      `${location}: format ${format}; this version of synod knows formats ${OLDEST_FORMAT} and ${LATEST_FORMAT}`,
    );
  if (cluster !== owner.cluster)
    throw new StorageError(
      owner.explainOtherCluster?.(cluster, location) ??
        `${location}: data of cluster ${cluster}; expected ${owner.cluster}`,
    );
  if (node !== owner.node)
    throw new StorageError(`${location}: data of node ${node}; expected ${owner.node}`);
}

function parseIdentity(text: string, path: string): Identity {
  try {
    return Identity.parse(JSON.parse(text));
  } catch {
    throw new StorageError(`${path}: damaged: expected a format, a cluster and a node`);
  }
}
