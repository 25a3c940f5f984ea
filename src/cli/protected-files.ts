/** Recognizes existing files that an output must not replace. */
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { constants, gunzipSync } from 'node:zlib';
import { InputError } from '../input-error.ts';

const HEAD_BYTES = 4096;
const GZIP_MAGIC = 0x1f8b;

/** The entries of a node's data folder (docs/node.md), including the temporary names that replace them. */
const NODE_ENTRY = /^(db|journal-[01]|last-write|(identity|peers)\.json(\.new)?)$/i;

/** Whether a path without symbolic links names one of the files in which a node keeps its data. */
export function isNodeData(target: string): boolean {
  return [target, dirname(target)].some(
    (path) => NODE_ENTRY.test(basename(path)) && hasNodeIdentity(dirname(path)),
  );
}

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
 * Refuses to replace a regular file, unless the file is empty or is an earlier output of the same kind.
 *
 * @param kind names the output in the message, such as "a Synod backup"
 * @param isSameKind receives the beginning of the file, decompressed if the file is gzipped
 */
export function refuseForeignFile(path: string, kind: string, isSameKind: (head: string) => boolean): void {
  const status = statSync(path, { throwIfNoEntry: false });
  if (!status?.isFile() || status.size === 0 || isSameKind(readHead(path))) return;
  throw new InputError(`${path} exists and is not ${kind}: choose another name, or delete the file first`);
}

/** Returns an empty string if the file cannot be read or decompressed. */
function readHead(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const buffer = Buffer.alloc(HEAD_BYTES);
    const head = buffer.subarray(0, readSync(file, buffer));
    const isGzipped = buffer.readUInt16BE() === GZIP_MAGIC;
    return (isGzipped ? gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head).toString();
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
