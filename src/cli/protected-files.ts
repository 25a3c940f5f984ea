/** Recognizes existing files that an output must not replace. */
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { constants, gunzipSync } from 'node:zlib';
import { InputError } from '../support/input-error.ts';

/** How much of a file is read to recognize its kind. */
const HEAD_BYTES = 4096;
const GZIP_MAGIC = 0x1f8b;

/** The names in a node's data folder (store/docs/design.md), including the `.new` files that are later renamed. */
const NODE_DATA_ENTRY = /^(db|journal-[01]|last-write|(identity|peers)\.json(\.new)?)$/i;

/**
 * Returns whether a path names one of a node's own files or folders in its data folder, or a file directly
 * inside such a folder (the database in `db/`). The caller must resolve symbolic links first.
 */
export function isNodeData(target: string): boolean {
  return [target, dirname(target)].some(
    (path) => NODE_DATA_ENTRY.test(basename(path)) && hasNodeIdentity(dirname(path)),
  );
}

/** Returns whether a folder is a node's data folder, judging by its `identity.json`. */
function hasNodeIdentity(folder: string): boolean {
  const path = join(folder, 'identity.json');
  try {
    if (!statSync(path).isFile()) return false;
    const identity: object = JSON.parse(readFileSync(path, 'utf8'));
    return ['format', 'cluster', 'node'].every((field) => field in identity);
  } catch {
    return false;
  }
}

/**
 * Throws an InputError if a path names a regular file that is neither empty nor an earlier output of this
 * kind.
 *
 * @param kind names the output in the message, such as "a Synod backup"
 * @param isSameKind receives the start of the file, decompressed if the file is gzipped
 */
export function assertSafeToOverwrite(
  path: string,
  kind: string,
  isSameKind: (head: string) => boolean,
): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile() || stats.size === 0 || isSameKind(readHead(path))) return;
  throw new InputError(`${path} exists and is not ${kind}: choose another name, or delete the file first`);
}

/** Reads the start of a file as text. Returns an empty string if the file cannot be read or decompressed. */
export function readHead(path: string): string {
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r');
    const buffer = Buffer.alloc(HEAD_BYTES);
    const head = buffer.subarray(0, readSync(fd, buffer));
    const isGzipped = buffer.readUInt16BE() === GZIP_MAGIC;
    // Z_SYNC_FLUSH makes zlib accept a truncated stream.
    return (isGzipped ? gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head).toString();
  } catch {
    return '';
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
