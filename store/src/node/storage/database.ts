/** A node's LevelDB database: how it is opened, the keys of its rows, their checksums, and the head row. */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { z } from 'zod';
import { toStorageError } from '../contracts/disk-error.ts';
import { StorageError } from '../contracts/interfaces.ts';
import { lockFolder } from './folder-lock.ts';
import { Identity } from './identity.ts';

export type Level = ClassicLevel<string, string>;

/** @throws StorageError if the database in an existing data folder is in use or cannot be opened */
export async function openDatabase(folder: string, createIfMissing: boolean): Promise<Level> {
  const unlock = await lockFolder(folder);
  const db: Level = new ClassicLevel(join(folder, 'db'), { createIfMissing });
  await db.open().catch((error: Error & { cause?: Error }) => {
    unlock();
    throw toStorageError(folder, error.cause ?? error);
  });
  db.once('closed', unlock);
  return db;
}

/** The database key of the head row. */
export const HEAD_KEY = 'head';
/** The prefix of the database keys of all other rows. */
export const ROW_PREFIX = 'row/';
/**
 * Row checksums have 48 bits and are added modulo this number, so that sums are exact in a JavaScript number.
 */
export const CHECKSUM_MODULUS = 2 ** 48;
/** The number of hexadecimal digits of the checksum that precedes each stored value. */
export const CHECKSUM_DIGITS = 12;
/**
 * The prefix of a new salt, the random text that goes into the journal's checksums. The prefix shows that the
 * folder was created by a version in which nodes remember the data folders of their peers (see `id`).
 */
export const SALT_PREFIX = '1-';

/** The head row, which describes the rest of the database. */
export const Head = z.strictObject({
  ...Identity.shape,
  /** The number of the last journal record that has been flushed completely. */
  write: z.int().min(0),
  /** The number of rows, not counting the head row. */
  rows: z.int().min(0),
  /** The sum of the checksums of those rows. */
  sum: z.int().min(0),
  /** The salt for the journal's checksums. */
  salt: z.string(),
});
export type Head = z.infer<typeof Head>;

/** Returns the value preceded by its checksum. The checksum also covers the key. */
export function addChecksum(key: string, value: string): string {
  return hash('sha256', `${key}\0${value}`, 'hex').slice(0, CHECKSUM_DIGITS) + value;
}

export function verifyAndStripChecksum(databasePath: string, key: string, text: string): string {
  const value = text.slice(CHECKSUM_DIGITS);
  if (addChecksum(key, value) !== text)
    throw new StorageError(
      `${databasePath}: the row ${JSON.stringify(key)} is damaged: its checksum is wrong`,
    );
  return value;
}
