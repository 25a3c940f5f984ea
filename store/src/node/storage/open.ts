/** Opens the data folder of a node, or creates it at the first start, and refuses data that is foreign or incomplete. */

import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { syncFolder } from '../../../../src/support/sync-folder.ts';
import { toStorageError } from '../contracts/disk-error.ts';
import { type NodeId, type OtherClusterExplainer, StorageError } from '../contracts/interfaces.ts';
import { claimFolder, releaseClaim } from './claim.ts';
import {
  addChecksum,
  HEAD_KEY,
  Head,
  type Level,
  openDatabase,
  SALT_PREFIX,
  verifyAndStripChecksum,
} from './database.ts';
import { checkIdentity, LATEST_FORMAT, readIdentity, writeIdentity } from './identity.ts';
import { Journal, type JournalRecord } from './journal.ts';
import { LevelStorage } from './level-storage.ts';
import { LastWriteMarker } from './marker.ts';
import { OUTVOTED_FILE } from './outvoted-marker.ts';
import { makePrivate } from './permissions.ts';

/** Only a node of a user's machine has this file. */
export const INITIAL_STATE_FILE = 'initial-state.json';
/** The files and folders that a node keeps in its data folder. */
export const NODE_FILES: readonly string[] = [
  'db',
  'identity.json',
  'journal-0',
  'journal-1',
  'last-write',
  'peers.json',
  INITIAL_STATE_FILE,
  OUTVOTED_FILE,
];
const DEFAULT_JOURNAL_BYTES = 8 * 1024 * 1024;

/** Where a node stores its data, and whose data it expects to find there. */
export interface StorageOptions {
  /** The data folder, which only this node may use. */
  readonly folder: string;
  readonly cluster: string;
  readonly explainOtherCluster?: OtherClusterExplainer;
  readonly node: NodeId;
  /** Whether this may be the node's first start, so that a folder without data is acceptable. */
  readonly firstStart: boolean;
  /** The name under which the user sets `firstStart`, for messages. The default is the flag of `synod node`. */
  readonly firstStartOption?: string;
  /** The size of each of the journal's two files, in bytes. */
  readonly capacity?: number;
}

/**
 * Opens the storage of a node.
 *
 * @throws StorageError if the data belongs to another node, has a newer format, is already open, is damaged
 *   or missing, or cannot be accessed
 */
export async function openStorage(options: StorageOptions): Promise<LevelStorage> {
  try {
    return await openAndVerify(options);
  } catch (error) {
    if (error instanceof StorageError || !(error instanceof Error && 'code' in error)) throw error;
    throw toStorageError(`${options.folder}: the data cannot be opened`, error);
  }
}

async function openAndVerify(options: StorageOptions): Promise<LevelStorage> {
  const { folder, firstStartOption = '--first-start' } = options;
  const identity = readIdentity(folder, options);
  if (!identity && !options.firstStart)
    throw new StorageError(
      `${folder} has no data of a node. If this node has never been started, use ${firstStartOption}. A node that has lost its data has lost its votes, and must not come back under the same name.`,
    );

  const firstCreatedFolder = await mkdir(folder, { recursive: true, mode: 0o700 });
  // `identity` is null at the first start. `claimFolder` throws if another program's files have these names.
  if (!identity) claimFolder(folder, [...NODE_FILES, 'identity.json.new', 'peers.json.new']);
  const db = await openDatabase(folder, /* createIfMissing */ !identity);

  let marker: LastWriteMarker | undefined;
  let journal: Journal | undefined;
  try {
    const head = await readOrCreateHead(db, options, /* mustExist */ identity !== null);
    journal = new Journal(
      folder,
      options.capacity ?? DEFAULT_JOURNAL_BYTES,
      head.salt,
      /* mustExist */ identity !== null,
    );
    if (!identity) {
      writeIdentity(folder, head);
      releaseClaim(folder);
    }
    marker = new LastWriteMarker(join(folder, 'last-write'));
    if (!identity) syncFolders(folder, firstCreatedFolder);

    const unflushedRecords = readUnflushedRecords(head, journal, options);
    const lastWrite = unflushedRecords.at(-1)?.write ?? head.write;
    if (lastWrite < marker.lastWriteAtOpen)
      throw new StorageError(
        `${folder}: data is damaged or missing: write ${marker.lastWriteAtOpen} was synced to disk, but the last write found is ${lastWrite}`,
      );
    if (identity && identity.format < LATEST_FORMAT) writeIdentity(folder, createIdentity(options));
    makePrivate(folder, NODE_FILES);
    return new LevelStorage(db, journal, marker, head, unflushedRecords);
  } catch (error) {
    await journal?.close();
    marker?.close();
    await db.close();
    throw error;
  }
}

/**
 * Returns the journal records that are newer than the database, in order.
 *
 * @throws StorageError if one of those records is missing
 */
function readUnflushedRecords(
  { write }: Head,
  journal: Journal,
  { folder }: StorageOptions,
): JournalRecord[] {
  const unflushedRecords: JournalRecord[] = [];
  for (const record of journal.readAllRecords()) if (record.write > write) unflushedRecords.push(record);
  unflushedRecords.sort((a, b) => a.write - b.write);
  const gapIndex = unflushedRecords.findIndex((record, index) => record.write !== write + 1 + index);
  if (gapIndex >= 0)
    throw new StorageError(
      `${folder}: write ${write + 1 + gapIndex} is damaged or missing: the journal continues with write ${unflushedRecords[gapIndex]?.write}`,
    );
  return unflushedRecords;
}

const createIdentity = ({ cluster, node }: StorageOptions) => ({ format: LATEST_FORMAT, cluster, node });

/** Returns the stored head row. At the first start, creates the head row and syncs it to disk. */
async function readOrCreateHead(db: Level, options: StorageOptions, mustExist: boolean): Promise<Head> {
  const text = await db.get(HEAD_KEY);
  if (text === undefined) {
    if (mustExist || (await db.keys({ limit: 1 }).all()).length > 0)
      throw new StorageError(
        `${options.folder}: its data is missing or damaged: there is no row "${HEAD_KEY}"`,
      );
    const head: Head = {
      ...createIdentity(options),
      write: 0,
      rows: 0,
      sum: 0,
      salt: `${SALT_PREFIX}${randomBytes(16).toString('hex')}`,
    };
    await db.put(HEAD_KEY, addChecksum(HEAD_KEY, JSON.stringify(head)), { sync: true });
    return head;
  }
  const head = Head.safeParse(JSON.parse(verifyAndStripChecksum(db.location, HEAD_KEY, text))).data;
  if (!head) throw new StorageError(`${db.location}: the row "${HEAD_KEY}" is in an unknown format`);
  checkIdentity(head, options, db.location);
  return head;
}

/**
 * Syncs a folder that has new files. If `mkdir` had to create folders, also syncs each of them and the parent
 * of the topmost one, `firstCreatedFolder`.
 */
function syncFolders(folder: string, firstCreatedFolder: string | undefined): void {
  const topFolder = firstCreatedFolder === undefined ? resolve(folder) : dirname(resolve(firstCreatedFolder));
  for (let current = resolve(folder); ; current = dirname(current)) {
    syncFolder(current);
    // The loop misses `topFolder` if the path has `..`, and on Windows, where `mkdir` returns a path with `\\?\`.
    if (current === topFolder || current === dirname(current)) return;
  }
}
