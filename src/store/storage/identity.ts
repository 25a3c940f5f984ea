/** The file that says whose data a folder has, and in which format. Every version reads it before anything else. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { NodeId, StorageError } from '../node/interfaces.ts';
import { replaceFile } from './replace-file.ts';

/** The format of a new folder. It is kept for as long as possible, so that a node can be rolled back. */
export const INITIAL_FORMAT = 2;
/** The format from the moment at which the log records a protocol. Earlier versions would misread its rows. */
export const LATEST_FORMAT = 3;

export const Identity = z.object({ format: z.int(), cluster: z.string(), node: NodeId });
export type Identity = z.infer<typeof Identity>;
type Owner = Omit<Identity, 'format'>;

const identityPath = (folder: string): string => join(folder, 'identity.json');

/**
 * Reads and checks the identity of a folder; null if the folder has none.
 *
 * @throws StorageError if the file is damaged, or names another owner or an unknown format
 */
export function readIdentity(folder: string, owner: Owner): Identity | null {
  const path = identityPath(folder);
  // Unlike existsSync, this does not take a folder that may not be read for an empty one.
  if (!statSync(path, { throwIfNoEntry: false })) return null;
  const identity = parseIdentity(readFileSync(path, 'utf8'), path);
  checkIdentity(identity, owner, path);
  return identity;
}

export function writeIdentity(folder: string, { format, cluster, node }: Identity): void {
  replaceFile(identityPath(folder), `${JSON.stringify({ format, cluster, node })}\n`);
}

/** @throws StorageError if data belongs to another owner, or has an unknown format */
export function checkIdentity({ format, cluster, node }: Identity, owner: Owner, where: string): void {
  if (format < INITIAL_FORMAT || format > LATEST_FORMAT)
    throw new StorageError(
      `${where}: format ${format}; this version of synod knows formats ${INITIAL_FORMAT} and ${LATEST_FORMAT}`,
    );
  if (cluster !== owner.cluster)
    throw new StorageError(`${where}: data of cluster ${cluster}; expected ${owner.cluster}`);
  if (node !== owner.node) throw new StorageError(`${where}: data of node ${node}; expected ${owner.node}`);
}

function parseIdentity(text: string, path: string): Identity {
  try {
    return Identity.parse(JSON.parse(text));
  } catch {
    throw new StorageError(`${path}: damaged: expected a format, a cluster and a node`);
  }
}
